// Asks each port of a running service for `/`, and for some of the pages and pictures behind it: with GET, inside its own network.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Deadline } from '../../../../drill/rto.ts';
import { outputOf } from '../../../../lab/engine/process.ts';
import { monotonic, seconds } from '../../../../support/clock.ts';
import { finding } from '../../../../support/errors.ts';
import { commandReason } from '../../../../support/program/command-reason.ts';
import { scaled } from '../../../../support/timeout-scale.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { databaseOf } from '../../../../databases/recognise.ts';
import type { Listener } from '../../../deploy/listening.ts';
import { portsOf, speaksOtherProtocol } from '../../expect/proposal.ts';
import type { SeenService } from './look-at-service.ts';
import type { Probes } from './probes.ts';
import type { Before } from './seen.ts';

export const PROGRAM = readFileSync(join(import.meta.dirname, 'ask-pages.py'), 'utf8');

export interface AskedPort {
  readonly port: number;
  /** Of `/`, after its redirects; null if the port does not answer in HTTP. */
  readonly status: number | null;
  /** By path, which only full texts may show. */
  readonly pages: Readonly<Record<string, number | null>>;
}

export interface Asking extends Pick<Probes, 'failsFrom'> {
  readonly startedAt: number;
  /** Returns what is known of the front page at a port; `silent` if the port spoke no HTTP. */
  readonly before: (port: number) => Before | 'silent';
  /** Returns until when the application behind a port may still be starting. */
  readonly deadline: (port: number) => Deadline | undefined;
  readonly withPages: boolean;
}

/** Of each port: how many pages and pictures, and in how many seconds. */
const CRAWL = { pages: 40, seconds: 1 };

/** Seconds since the start in which an application may still be starting, by what it answers. */
const PATIENCE = {
  unknown: { failure: 15, gateway: 45, silence: 0 },
  works: { failure: 60, gateway: 180, silence: 60 },
  fails: { failure: 0, gateway: 0, silence: 0 },
  silent: { failure: 0, gateway: 0, silence: 0 },
};

/** @throws DrillError `not-asked` if the container has ended meanwhile */
export async function askPages(
  { seen, container, listeners }: SeenService,
  asking: Asking,
): Promise<AskedPort[]> {
  const { service } = seen[0];
  const age = monotonic() - asking.startedAt;
  const wanted = listeners.filter(({ port }) => asking.failsFrom(port) !== undefined);
  const ports = listenersToAsk(service, wanted, container?.inspection.HostConfig.NetworkMode).map(
    ({ address, port }) => {
      const before = asking.before(port);
      const { failure, gateway, silence } = PATIENCE[before];
      // A first page may take long. A port of another protocol may never answer.
      const timeout =
        before === 'silent' ? 1 : before === 'works' || portsOf(service).includes(port) ? 20 : 3;
      const left = (usual: number): number => scaled(seconds(usual)) - age;
      const untilDeadline = (asking.deadline(port)?.at ?? 0) - monotonic();
      return {
        address,
        port,
        failsFrom: asking.failsFrom(port),
        timeout: scaled(seconds(timeout)),
        patience: {
          failure: left(failure),
          gateway: Math.max(left(gateway), untilDeadline),
          silence: before === 'works' ? Math.max(left(silence), untilDeadline) : left(silence),
        },
      };
    },
  );
  if (!container || ports.length === 0) return [];
  const { node, inspection } = container;
  const input = JSON.stringify({
    host: hostOf(service),
    ports,
    seconds: CRAWL.seconds,
    pages: asking.withPages ? CRAWL.pages : 0,
  });
  const network =
    inspection.HostConfig.NetworkMode === 'host' ? 'host' : (`container:${inspection.Id}` as const);
  const ended = await outputOf(
    await node.startTool({ argv: ['python3', '-I', '-c', PROGRAM], network, input }),
  );
  if (ended.exitCode !== 0)
    throw finding(commandReason('python3', ended.exitCode, ended.stderr), { code: 'not-asked' });
  return JSON.parse(ended.stdout) as AskedPort[];
}

/** More ports than this are a range for calls or games. */
const MOST_PORTS = 16;

/** Databases have checks of their own. In the network of another service or of the node, the ports may be anybody's. */
function listenersToAsk(service: ServiceFacts, listeners: readonly Listener[], network = ''): Listener[] {
  if (databaseOf(service) !== undefined || network.startsWith('container:')) return [];
  const own = listeners.filter(
    ({ port, isLocal }) =>
      !isLocal && !speaksOtherProtocol(port) && !(network === 'host' && OF_NODES.includes(port)),
  );
  return [...new Map(own.map((one) => [one.port, one])).values()]
    .sort((a, b) => a.port - b.port)
    .slice(0, MOST_PORTS);
}

/** Those of the engine and of Swarm. */
const OF_NODES: readonly number[] = [2375, 2376, 2377, 7946];

/** Returns the name under which a proxy offers the service, else `localhost`: applications refuse names that they don't know. */
function hostOf({ labels, environment }: ServiceFacts): string {
  const rules = Object.values(labels).flatMap((rule) => /\bHost\(\s*[`"]([\w.-]+)[`"]/.exec(rule)?.[1] ?? []);
  return rules[0] ?? /^[\w.-]+/.exec(environment['VIRTUAL_HOST'] ?? '')?.[0] ?? 'localhost';
}
