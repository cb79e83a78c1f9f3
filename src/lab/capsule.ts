// Starts and ends the engine of an embedded lab; capsule.sh is what runs in its namespaces.
import { spawn } from 'node:child_process';
import { mkdir, open, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { seconds } from '../support/clock.ts';
import { DrillError } from '../support/errors.ts';
import { formatSize } from '../support/size.ts';
import { waitUntil } from '../support/poll.ts';
import { runProgram } from '../support/program/command.ts';
import { lastLine } from '../support/program/command-reason.ts';
import { cgroupOf, removeLab } from './embedded-homes.ts';
import { connect, unreachableReason } from './engine/connect.ts';
import { limitLab } from './give-way.ts';
import { layersDirectory } from './unpacked/records.ts';

const CAPSULE = join(import.meta.dirname, 'capsule.sh');

export const NAMESPACES = ['mount', 'pid', 'net', 'ipc', 'uts'];
const UNSHARE = [...NAMESPACES.map((kind) => `--${kind}`), '--fork'];

/** @throws DrillError if this process may not create them */
export const tryNamespaces = (): Promise<unknown> => runProgram('unshare', [...UNSHARE, 'true']);

export type Capsule = Awaited<ReturnType<typeof startCapsule>>;

interface CapsuleOptions {
  /** Whether it outlives this process. Default false. */
  readonly keep?: boolean;
  /** Whether it runs at low priority, and with a memory limit. */
  readonly givesWay: boolean;
}

/** Starts an engine in its own namespaces, with the data root `data`. */
export async function startCapsule(
  home: string,
  rootfs: string,
  data: string,
  { keep = false, givesWay }: CapsuleOptions,
) {
  const socketDirectory = join(home, 'socket');
  await mkdir(socketDirectory, { recursive: true });
  const name = cgroupOf(home);
  const limits = givesWay ? limitLab(name) : undefined;
  const inside = [
    'unshare',
    ...UNSHARE,
    '--kill-child=KILL',
    'sh',
    CAPSULE,
    rootfs,
    data,
    socketDirectory,
    name,
    layersDirectory(),
    ...(givesWay ? ['give-way'] : []),
  ];
  const [file, args] = keep ? ['unshare', inside.slice(1)] : ['setpriv', ['--pdeathsig', 'KILL', ...inside]];
  // To a file, because a kept lab outlives this process.
  const log = join(home, 'engine.log');
  await using output = await open(log, 'a');
  const child = spawn(file, args, {
    stdio: ['ignore', output.fd, output.fd],
    // In its own process group, so that Ctrl-C only reaches this program, which then shuts the lab down.
    detached: true,
    // The engine has another root directory, where a temporary folder of this machine does not exist.
    env: { ...process.env, TMPDIR: undefined, DOCKER_TMPDIR: undefined },
  });
  const ended = new Promise<void>((done) => child.once('close', () => done()));
  child.once('error', () => undefined);
  child.unref();

  const host = `unix://${join(socketDirectory, 'docker.sock')}`;
  const engine = connect(host);
  /** The pid of the first process in its namespace: the only child of `unshare`. */
  const firstProcess = async (): Promise<number> =>
    Number((await readFile(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8')).trim());
  const capsule = {
    host,
    log,
    limits,
    process: child,
    /** Returns where this process finds the engine's root directory. */
    root: async (): Promise<string> => `/proc/${await firstProcess()}/root`,
    async kill(): Promise<void> {
      child.ref();
      if (child.exitCode === null && child.signalCode === null) child.kill('SIGKILL');
      await ended;
    },
  };
  const logText = (): Promise<string> => readFile(log, 'utf8').catch(() => '');
  try {
    await waitUntil(
      'the embedded engine',
      async () => {
        if (child.exitCode !== null || child.signalCode !== null)
          return { giveUp: `the engine exited (${lastLine(await logText()) ?? 'no output'})` };
        const reason = await unreachableReason(engine);
        return reason === undefined ? { done: true } : { notYet: reason };
      },
      // On a machine with a load of 20, an engine took more than 30 s.
      { limit: seconds(120) },
    );
  } catch (cause) {
    await capsule.kill();
    const output = await logText();
    await removeLab(home);
    const within = limits?.memoryBytes
      ? ` with its limit of ${formatSize(limits.memoryBytes)} of memory`
      : '';
    throw new DrillError(`the embedded lab (swarm-drill's own Docker engine) did not start${within}`, {
      code: 'no-engine',
      output,
      hint: "Look for the cause in the engine's output, which is shown with this error. Or start a Docker engine yourself, and pass its address with --engine.",
      cause,
    });
  }
  return capsule;
}
