// Requests to a service, as its users make them: to its published port, or inside its network.
import { outputOf } from '../../../lab/engine/process.ts';
import { seconds } from '../../../support/clock.ts';
import { DrillError } from '../../../support/errors.ts';
import { lastLine } from '../../../support/program/command-reason.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { listListeners } from '../../deploy/listening.ts';
import { readLives } from '../../deploy/lives.ts';
import type { ContainerInspection } from '../../../lab/engine/api.ts';
import { REPLIES } from './wording/replies.ts';

/** A port of a service. */
export interface Endpoint {
  readonly service: ServiceFacts;
  readonly port: number;
  /** Whether it is the published port on the node, or that of the container. */
  readonly isPublished: boolean;
}

export interface Page {
  readonly status: number;
  readonly body: string;
}

/** Reads path and headers, which may have a token, from its input. Prints the status, then the page. Accepts any certificate: it is for production's name. */
const GET = `
import http.client, json, ssl, sys
scheme, port, timeout, address = sys.argv[1:]
path, headers = json.load(sys.stdin.buffer)
if scheme == "https":
    client = http.client.HTTPSConnection(address, int(port), timeout=float(timeout), context=ssl._create_unverified_context())
else:
    client = http.client.HTTPConnection(address, int(port), timeout=float(timeout))
client.request("GET", path, headers={name: value.encode() for name, value in headers})
answer = client.getresponse()
print(answer.status, flush=True)
sys.stdout.buffer.write(answer.read(1 << 20))`;

const CONNECT = `
import socket, sys
socket.create_connection((sys.argv[3], int(sys.argv[1])), timeout=float(sys.argv[2])).close()`;

/** Runs the program in the network of the service's node, or of its container, with the timeout and the address as its last arguments. @throws DrillError `no-answer` */
async function runNextTo(
  swarm: Swarm,
  endpoint: Endpoint,
  argv: readonly string[],
  input = '',
): Promise<string> {
  const { node, id } = await swarm.taskContainer(endpoint.service.fullName);
  const network = endpoint.isPublished ? 'host' : (`container:${id}` as const);
  const address = endpoint.isPublished
    ? addressOfPort(await node.engine.containers.inspect(id), endpoint.port)
    : LOCAL;
  const ended = await outputOf(
    await node.startTool({
      argv: ['python3', '-c', ...argv, String(scaled(TIMEOUT)), address],
      network,
      input,
    }),
  );
  if (ended.exitCode === 0) return ended.stdout;
  const reason =
    lastLine(ended.stderr)?.replace(/^\w*(Error|Exception|timeout): (\[Errno -?\d+\] )?/, '') ??
    REPLIES.noAnswer;
  throw new DrillError(reason, { code: 'no-answer', blame: 'finding', node: node.name });
}

const TIMEOUT = seconds(10);
const LOCAL = '127.0.0.1';

/** On a real machine and with a runbook, a project may publish a port on one address only. */
function addressOfPort({ NetworkSettings }: ContainerInspection, port: number): string {
  const bindings = Object.values(NetworkSettings.Ports ?? {}).flatMap((all) => all ?? []);
  const { HostIp = '' } = bindings.find(({ HostPort }) => Number(HostPort) === port) ?? {};
  return ['', '0.0.0.0', '::'].includes(HostIp) ? LOCAL : HostIp;
}

interface Request {
  readonly scheme: string;
  readonly path: string;
  /** Each one line. They replace the usual ones, such as `Host`, which is the name of the service. */
  readonly headers?: Readonly<Record<string, string>>;
}

export async function get(
  swarm: Swarm,
  endpoint: Endpoint,
  { scheme, path, headers = {} }: Request,
): Promise<Page> {
  const { port, service } = endpoint;
  const own = Object.keys(headers).map((name) => name.toLowerCase());
  const usual = Object.entries({ Host: service.name, Connection: 'close' });
  const all = [...usual.filter(([name]) => !own.includes(name.toLowerCase())), ...Object.entries(headers)];
  const output = await runNextTo(swarm, endpoint, [GET, scheme, String(port)], JSON.stringify([path, all]));
  const end = output.indexOf('\n');
  return { status: Number(output.slice(0, end)), body: output.slice(end + 1) };
}

/** @throws DrillError `no-answer` unless something in the container listens, and can be reached at this port */
export async function connectTo(swarm: Swarm, endpoint: Endpoint): Promise<void> {
  const { service, port, isPublished } = endpoint;
  const { running } = await readLives(swarm, service.fullName);
  const published = isPublished
    ? service.ports.find((one) => one.published === port && one.protocol === 'tcp')
    : undefined;
  const own = published?.target ?? port;
  const listeners = running ? await listListeners(running) : [];
  // The engine's proxy accepts connections also for a container that does not listen.
  if (!listeners.some((one) => one.port === own && !(published && one.isLocal)))
    throw new DrillError(REPLIES.notListening(service.name, own), {
      code: 'no-answer',
      blame: 'finding',
    });
  await runNextTo(swarm, endpoint, [CONNECT, String(port)]);
}
