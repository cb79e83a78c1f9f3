// The manager on this host: its engine is stopped and started by commands that the operator can set.
import { once } from 'node:events';
import { access, constants, readFile, realpath } from 'node:fs/promises';
import { connect as connectTo } from 'node:net';
import { hostname, networkInterfaces } from 'node:os';
import { join } from 'node:path';
import { connect, unreachableReason } from '../../lab/engine/connect.ts';
import { runProgram } from '../../support/program/command.ts';
import type { Seconds } from '../../support/clock.ts';
import { DrillError, usage } from '../../support/errors.ts';
import { waitUntil } from '../../support/poll.ts';
import { SWARM } from '../file/node-key.ts';
import { hostNetwork } from './host-network.ts';
import { readLocalPath } from './host-path.ts';
import { localDataRoot } from './local-data-root.ts';
import { waitUntilAnswering, ANSWER_LIMIT, ENGINE_LIMIT, type Manager, STOP_ENGINE } from './manager.ts';
import { findEngineUnit, findOpenFileHolders } from './open-files.ts';
import { rememberDependants, startDependants } from './systemd-dependants.ts';
import { GREETING_LIMIT } from '../../lab/swarm/peers.ts';
import { systemReason } from '../../support/system-error.ts';

interface HostOptions {
  /** Its engine, e.g. `unix:///var/run/docker.sock`. */
  readonly engine: string;
  /** Run by `sh -c`; each returns when the engine has stopped or started. */
  readonly stopCommand?: string | undefined;
  readonly startCommand?: string | undefined;
  /** Default: where the engine reports it. */
  readonly dataRoot?: string | undefined;
  /** See `Manager.limit`. */
  readonly limit?: Seconds | undefined;
  /** Whether the engine may have to be stopped. Default true. */
  readonly stops?: boolean;
}

/** systemd refuses to start a unit that was started three times within a minute, as a backup, a restore and its rollback do. */
const START = 'systemctl reset-failed docker.socket docker; systemctl start docker';

/** @throws DrillError */
export async function openHostManager(options: HostOptions): Promise<Manager> {
  const { engine: address, stopCommand = STOP_ENGINE, startCommand = START } = options;
  const { limit = ENGINE_LIMIT, stops = true } = options;
  if (!address.startsWith('unix://'))
    throw usage(
      `expected a local Docker socket (unix://…), got "${address}"`,
      `Log in to the manager and run swarm-drill there, with --engine unix:///var/run/docker.sock. If the manager is a Docker-in-Docker container on the engine at ${address}, keep that address and add --node <container name>.`,
    );
  const engine = connect(address).withLimit(ANSWER_LIMIT);
  const path = await dataRootOf(options);
  if (stops && (options.stopCommand === undefined || options.startCommand === undefined))
    await requireDefaultUnit(path);
  /** A command may have stopped another engine than the one that answers here: it is started again all the same. */
  let hasRunStop = false;
  const manager: Manager = {
    name: 'this host',
    engine,
    root: localDataRoot(path),
    limit,
    startCommand,
    addresses: async () =>
      [
        hostname(),
        ...Object.values(networkInterfaces())
          .flat()
          .map((card) => card?.address ?? ''),
      ].filter(Boolean),
    network: hostNetwork,
    readPath: readLocalPath,
    async dial(address, port) {
      const socket = connectTo(port, address);
      socket.setTimeout(GREETING_LIMIT * 1000, () =>
        socket.destroy(new Error(`no answer within ${GREETING_LIMIT} s`)),
      );
      await once(socket, 'connect');
      socket.setTimeout(0);
      return socket;
    },
    async stop() {
      if (options.stopCommand === undefined) await rememberDependants();
      hasRunStop = true;
      const failed = await shell(stopCommand, '--stop-command', limit).then(
        () => undefined,
        (error: Error) => error,
      );
      if (failed !== undefined && (await unreachableReason(engine)) === undefined) throw failed;
      await waitUntil(
        'the engine to stop',
        async () => {
          if ((await unreachableReason(engine)) === undefined)
            return {
              notYet:
                'the engine still answers; if a systemd socket unit restarts the engine, stop that unit too',
            };
          const holders = await findOpenFileHolders(join(path, SWARM));
          return holders.length === 0
            ? { done: true }
            : { notYet: `${holders.join(', ')} has files of ${join(path, SWARM)} open` };
        },
        { limit },
      );
    },
    async start() {
      const answers = (await unreachableReason(engine)) === undefined;
      if (hasRunStop || !answers)
        await shell(startCommand, '--start-command', limit).catch((error: unknown) => {
          if (!answers) throw error;
        });
      hasRunStop = false;
      await waitUntilAnswering(manager);
      await startDependants();
    },
  };
  return manager;
}

/** The default commands stop and start docker.service, which may be another engine than the one that answers. @throws DrillError of usage */
async function requireDefaultUnit(dataRoot: string): Promise<void> {
  const unit = await findEngineUnit(dataRoot);
  if (unit === undefined || unit === 'docker.service') return;
  const ofUser = unit.startsWith('user@');
  throw usage(
    `swarm-drill has to restart the Docker engine, but the engine runs in the systemd unit ${unit} instead of docker.service`,
    ofUser
      ? `Pass --stop-command and --start-command with the commands that stop and start only this engine. Do not stop ${unit} itself: that would also stop all other services of that user.`
      : `Pass --stop-command 'systemctl stop ${unit}' --start-command 'systemctl start ${unit}'`,
  );
}

/** In its own process group: Ctrl-C must only reach this program, which then has to start the engine again. */
async function shell(command: string, option: string, limit: Seconds): Promise<void> {
  await runProgram('sh', ['-c', command], {
    timeout: limit * 1000,
    detached: true,
    hint: `Use ${option} to specify the command that ${option === '--stop-command' ? 'stops' : 'starts'} the Docker engine on this host. Without systemd, you need both --stop-command and --start-command.`,
  });
}

/** In this order: the option, what the engine reports, daemon.json, the engine's own default. */
async function dataRootOf({ engine, dataRoot }: HostOptions): Promise<string> {
  const path =
    dataRoot ??
    (await connect(engine)
      .withLimit(ANSWER_LIMIT)
      .info()
      .then(({ DockerRootDir }) => DockerRootDir)
      .catch(async () => {
        const settings = await readFile('/etc/docker/daemon.json', 'utf8').catch(() => '{}');
        return (JSON.parse(settings) as { 'data-root'?: string })['data-root'] ?? '/var/lib/docker';
      }));
  try {
    await access(path, constants.R_OK | constants.W_OK | constants.X_OK);
    return await realpath(path);
  } catch (cause) {
    const { code } = cause as NodeJS.ErrnoException;
    throw new DrillError(`cannot access the engine's data root ${path}: ${systemReason(cause)}`, {
      code: 'data-root',
      hint:
        code === 'EACCES' || code === 'EPERM'
          ? 'Run this as root.'
          : 'If Docker keeps its data in another directory, pass that directory with --data-root. If swarm-drill runs in a container, or Docker runs in a virtual machine, run swarm-drill directly on the Docker host instead.',
    });
  }
}
