// Connects to engines at an address or inside a container.
import type Docker from 'dockerode';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { createConnection } from 'node:net';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import { seconds } from '../../support/clock.ts';
import { reasonOf, usage } from '../../support/errors.ts';
import { configDirectory } from './contexts.ts';
import { type Engine, engineOver } from './engine.ts';
import { dialThrough } from './process.ts';
import { DialingAgent } from './dialing-agent.ts';
import { loadDockerode } from '../../support/libraries.cjs';

/** @throws DrillError `usage` */
export function clientAt(host: string): Docker {
  const url = URL.parse(host);
  const isSocket = url?.protocol === 'unix:' || url?.protocol === 'npipe:';
  if (isSocket && url.pathname.length > 1)
    return createClient({
      socketPath: url.protocol === 'unix:' ? decodeURIComponent(url.pathname) : host.slice('npipe://'.length),
    });
  if (url?.hostname && ['tcp:', 'http:', 'https:'].includes(url.protocol)) {
    const certificates = certificatesOf(url);
    if (certificates === undefined) return createClient({ host: url.hostname, port: url.port || 2375 });
    const tls = { protocol: 'https' as const, ...readCertificates(certificates) };
    return createClient({ host: url.hostname, port: url.port || 2376, ...tls });
  }
  throw usage(
    `the engine address "${host}" is incomplete or invalid`,
    'Set --engine or DOCKER_HOST to a full address, such as unix:///var/run/docker.sock or tcp://host:2375.',
  );
}

/** docker-modem fills in missing options from DOCKER_HOST, which may name another engine. */
function createClient(options: Docker.DockerOptions): Docker {
  const { DOCKER_HOST } = process.env;
  delete process.env['DOCKER_HOST'];
  try {
    return new (loadDockerode())(options);
  } finally {
    if (DOCKER_HOST !== undefined) process.env['DOCKER_HOST'] = DOCKER_HOST;
  }
}

/** @returns the directory with the engine's certificates; undefined without TLS */
function certificatesOf({ protocol, searchParams }: URL): string | undefined {
  const named = searchParams.get('certificates');
  if (named !== null || protocol === 'unix:' || protocol === 'npipe:') return named ?? undefined;
  return process.env['DOCKER_TLS_VERIFY'] ? process.env['DOCKER_CERT_PATH'] || configDirectory() : undefined;
}

const CERTIFICATE_FILES = { ca: 'ca.pem', cert: 'cert.pem', key: 'key.pem' } as const;

/** Reads certificates under the names that the Docker CLI uses. Without a CA, the system's CAs count; the client certificate is optional. */
function readCertificates(directory: string): { ca?: string; cert?: string; key?: string } {
  if (!existsSync(directory))
    throw usage(
      `the engine's certificate directory ${directory} does not exist`,
      'Set DOCKER_CERT_PATH to the directory that contains ca.pem, cert.pem and key.pem. If the engine address has `?certificates=<directory>`, correct the directory there instead.',
    );
  const entries = Object.entries(CERTIFICATE_FILES)
    .map(([name, file]) => [name, join(directory, file)] as const)
    .filter(([, path]) => existsSync(path));
  return Object.fromEntries(entries.map(([name, path]) => [name, readFileSync(path, 'utf8')]));
}

/** Environment variables with which other Docker clients reach the engine at `host`. */
export function engineEnvironment(host: string): Readonly<Record<string, string>> {
  const certificates = certificatesOf(new URL(host));
  return {
    DOCKER_HOST: host.split('?')[0] ?? host,
    DOCKER_TLS_VERIFY: certificates === undefined ? '' : '1',
    DOCKER_CERT_PATH: certificates ?? '',
  };
}

const SOCKET = '/run/docker.sock';

/**
 * Connects to the engine in a container with `docker system dial-stdio`, or directly to its socket if this machine sees the container's
 * files, which is faster.
 * @param root see `LabFacts`
 */
export function clientInside(outer: Engine, container: string, root?: string): Docker {
  const dialStdio = ['docker', '--host', `unix://${SOCKET}`, 'system', 'dial-stdio'];
  const dial = async (): Promise<Duplex> => {
    if (root !== undefined) {
      const { State } = await outer.containers.inspect(container);
      // Otherwise let the engine explain why it can't start a program there.
      if (State.Status === 'running') return connectTo(join(root, 'proc', String(State.Pid), 'root', SOCKET));
    }
    return dialThrough(outer, container, dialStdio);
  };
  const agent = new DialingAgent(dial);
  return createClient({ protocol: 'http', host: 'node', port: 80, agent } as Docker.DockerOptions);
}

async function connectTo(path: string): Promise<Duplex> {
  const socket = createConnection(path);
  await once(socket, 'connect').catch((cause: unknown) => {
    throw new Error('it does not listen', { cause });
  });
  return socket;
}

/**
 * Returns the engine at `unix://…`, `npipe://…` or `tcp://…`, without connecting yet. TLS follows DOCKER_TLS_VERIFY and DOCKER_CERT_PATH.
 * @throws DrillError `usage` for any other form
 */
export const connect = (host: string): Engine => engineOver(clientAt(host));

/** Returns the engine inside a container of `outer`. @param root see `LabFacts` */
export const connectInside = (outer: Engine, container: string, root?: string): Engine =>
  engineOver(clientInside(outer, container, root));

const PING_LIMIT = seconds(3);

/** A busy engine may take this long to answer a ping. */
const GONE_AFTER = seconds(30);

/** Returns why the engine is gone; undefined if it answers in time. */
export const reasonGone = (engine: Engine): Promise<string | undefined> =>
  unreachableReason(engine, GONE_AFTER);

/** Pings an engine. @returns why it does not answer; undefined if it does */
export const unreachableReason = (engine: Engine, limit = PING_LIMIT): Promise<string | undefined> =>
  engine
    .withLimit(limit)
    .ping()
    .then(() => undefined, reasonOf);
