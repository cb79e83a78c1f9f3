// Opens the manager that the `swarm` commands work on, this host or a container, and locks it: one command at a time.
import { Option } from 'commander';
import { usage } from '../../../support/errors.ts';
import type { Seconds } from '../../../support/clock.ts';
import { withLock } from '../../../support/lock.mjs';
import { Scope } from '../../../support/scope.ts';
import { currentSignal, reportWait } from '../../../support/trace.ts';
import type { Manager } from '../../../swarm-backup/engine/manager.ts';
import { parseMinutes } from '../options.ts';

export interface ManagerOptions {
  readonly node?: string;
  readonly engine?: string;
  readonly dataRoot?: string;
  readonly stopCommand?: string;
  readonly startCommand?: string;
  readonly engineLimit?: Seconds;
}

/** @param why when the engine is stopped, if that is not always; @param limit what the limit is for */
export const managerOptions = ({
  why = '',
  limit,
}: {
  readonly why?: string;
  readonly limit: string;
}): Option[] => [
  new Option(
    '--stop-command <command>',
    `stops the engine${why} (default: systemctl stop docker.socket docker)`,
  ),
  new Option(
    '--start-command <command>',
    `starts the engine${why} (default: systemctl start docker, after resetting its start limit)`,
  ),
  new Option('--engine-limit <minutes>', limit).argParser(parseMinutes),
  new Option('--data-root <directory>', "the engine's data root (default: as the engine reports it)"),
  new Option(
    '--node <container>',
    'use a container as the manager instead of this host, e.g. one that `run --keep` left',
  ),
  new Option(
    '--engine <host>',
    'Docker engine on this host, unix://…; with --node, the engine that runs the container (default: same as the docker CLI)',
  ),
];

/** @throws DrillError of usage when the options contradict each other */
export async function withManager<T>(
  options: ManagerOptions & { readonly stops?: boolean },
  body: (manager: Manager) => Promise<T>,
): Promise<T> {
  const { node, dataRoot, stopCommand, startCommand, engineLimit: limit, stops = true } = options;
  if (node !== undefined && (stopCommand ?? startCommand) !== undefined)
    throw usage(
      '--node cannot be combined with --stop-command or --start-command',
      'If the manager is a real host, omit --node, and run swarm-drill on that host. If the manager is a Docker-in-Docker container, omit --stop-command and --start-command: swarm-drill stops and starts the container itself.',
    );
  // Loaded only now, because they load the Docker client.
  const { findEngine } = await import('../../../lab/engine/endpoint.ts');
  const { openContainerManager: containerNode } = await import('../../../swarm-backup/engine/container.ts');
  const { openHostManager: thisHost } = await import('../../../swarm-backup/engine/host.ts');
  const { addressOfContext, currentContext, DEFAULT_ENGINE, namedEngine } =
    await import('../../../lab/engine/contexts.ts');
  // As the docker CLI chooses, also while that engine is stopped: another one that answers may have a swarm that must not be replaced.
  const chosen = namedEngine(options.engine) ?? currentContext();
  const found = chosen === undefined && node !== undefined ? (await findEngine()).host : undefined;
  const named = chosen ?? found ?? DEFAULT_ENGINE;
  // Not an endpoint: these commands need the engine of this host, which one behind ssh is not.
  const engine = addressOfContext(named) ?? named;
  const scope = new Scope();
  try {
    const manager =
      node === undefined
        ? await thisHost({ engine, dataRoot, limit, stops, stopCommand, startCommand })
        : await containerNode({ engine, node, scope, limit, dataRoot });
    // An engine of this host can be named in several ways, its data root only in one.
    const machine = node === undefined ? 'host' : `${engine}/${manager.name}`;
    return await withLock(`/swarm-file/${machine}/${manager.root.path}`, () => body(manager), {
      waiting: () => reportWait(`another swarm-drill command on ${manager.name}`),
      signal: currentSignal(),
    });
  } finally {
    for (const error of await scope.close()) console.error(`swarm-drill: ${error.message}`);
  }
}
