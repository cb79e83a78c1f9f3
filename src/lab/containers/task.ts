// The running container of a service, for methods that run programs of the server's image in it.
import { randomUUID } from 'node:crypto';
import { text } from 'node:stream/consumers';
import type { Readable } from 'node:stream';
import { isNotFound } from '../engine/errors.ts';
import { retryUnstarted } from '../engine/process.ts';
import { sendInput, type ExecOptions, type ContainerProcess } from '../engine/start-process.ts';
import { seconds, type Seconds } from '../../support/clock.ts';
import { commandReason } from '../../support/program/command-reason.ts';
import { DrillError, finding, reasonOf } from '../../support/errors.ts';
import { waitUntil, type Answer } from '../../support/poll.ts';
import { withSignal } from '../../support/trace.ts';
import type { Node } from '../swarm/node/node.ts';
import type { Swarm } from '../swarm/swarm.ts';
import { scaled } from '../../support/timeout-scale.ts';

export interface ServiceRef {
  readonly swarm: Swarm;
  /** Full name: stacks prefix names. */
  readonly service: string;
}

export interface ServiceTask {
  readonly node: Node;
  /** Id of its container. */
  readonly id: string;
  readonly service: string;
  /** Its project, if `docker compose` has started it. */
  readonly project?: string;
}

/** Finds the service's running container. @throws DrillError `not-running`: the code that backup methods document, and a finding */
export async function findTask({ swarm, service }: ServiceRef): Promise<ServiceTask> {
  const container = await swarm.taskContainer(service).catch((cause: unknown) => {
    if (cause instanceof DrillError && cause.code === 'no-task')
      throw finding(reasonOf(cause), {
        code: 'not-running',
        hint:
          cause.hint ??
          `To see why, run \`docker service ps ${service}\` on a manager node, or \`docker compose ps --all\` for a Compose project.`,
        cause,
      });
    throw cause;
  });
  return { ...container, service };
}

export interface TaskExecOptions<T> extends ExecOptions {
  /** Consumes its standard output. Default: returns it as text. */
  readonly read?: (stdout: Readable) => Promise<T>;
  readonly code: string;
  /** Matches the standard error of a failure that can't come from the end of the container: then no time is spent on looking for it. */
  readonly ownFailure?: RegExp;
}

/** As `runInTask`; tries again if the engine did not start it, unless its input or output is a stream. */
export const execInTask = <T = string>(
  task: ServiceTask,
  argv: readonly string[],
  options: TaskExecOptions<T>,
): ReturnType<typeof runInTask<T>> =>
  options.read
    ? runInTask(task, argv, options)
    : retryUnstarted(() => runInTask(task, argv, options), options.input);

/**
 * Runs a program in the service's container to its end. When that is interrupted, kills the program there, too.
 * @throws DrillError with `code` and the program's output when it fails; `interrupted` when the container ended first; what broke
 * `input`, or what `read` throws
 */
async function runInTask<T>(
  task: ServiceTask,
  argv: readonly string[],
  { read, input, code, ownFailure, env = [], ...options }: TaskExecOptions<T>,
): Promise<{ readonly output: T; readonly stderr: string }> {
  const program = argv[0] ?? '';
  const mark = `SWARM_DRILL_PROGRAM=${randomUUID()}`;
  let running: ContainerProcess | undefined;
  try {
    const marked = { ...options, env: [...env, mark] };
    running = await task.node.engine.containers.startProcess(task.id, argv, marked);
    const taking = (read ?? text) as (stdout: Readable) => Promise<T>;
    const [output] = await Promise.all([taking(running.io), sendInput(running, input)]);
    const exitCode = await running.exitCode();
    if (exitCode === 0) return { output, stderr: running.stderr() };
    throw finding(commandReason(program, exitCode, running.stderr()), {
      code,
      command: argv.join(' '),
      node: task.node.name,
      exitCode,
      output: running.stderr(),
    });
  } catch (cause) {
    const isOwn = cause instanceof DrillError && cause.code === code && ownFailure?.test(cause.output ?? '');
    if (isOwn || !(await killAndSeeIfEnded(task, mark))) throw cause;
    throw finding(`${program}: interrupted, the container of ${task.service} ended`, {
      code: 'interrupted',
      node: task.node.name,
      output: running?.stderr() ?? '',
      cause,
    });
  } finally {
    running?.io.destroy();
  }
}

const CLEAN_UP_LIMIT = seconds(30);

/** Kills what is left of a program that failed, also when the drill is being stopped. Returns whether its container ended, too. */
const killAndSeeIfEnded = (task: ServiceTask, mark: string): Promise<boolean> =>
  withSignal(AbortSignal.timeout(scaled(CLEAN_UP_LIMIT) * 1000), async () => {
    await killMarked(task, mark);
    return hasEnded(task);
  });

/** Kills every process with `$0` in its environment. With -F, BusyBox's grep would stop at the first null byte. */
export const KILL_MARKED = 'grep -ls "$0" /proc/[0-9]*/environ | cut -d / -f 3 | xargs -r kill';

/** The engine has no call to end a program that was started in a container. */
async function killMarked({ node }: ServiceTask, mark: string): Promise<void> {
  // Best effort: a process may end first, and a cleanup failure must not mask the result.
  await node.exec(['sh', '-c', KILL_MARKED, mark]).catch(() => undefined);
}

/** The engine notices the end of a container a moment after the end of the programs in it. */
const NOTICE_LIMIT = seconds(1);

/** Returns whether the container has ended; false when the engine does not answer. */
const hasEnded = ({ node, id, service }: ServiceTask): Promise<boolean> =>
  waitUntil(
    `the status of the container of ${service}`,
    async () => {
      const runs = await node.engine.containers.inspect(id).then(
        ({ State }) => State.Running,
        (error: unknown) => !isNotFound(error),
      );
      return runs
        ? { notYet: 'a command in it did not succeed, so the drill checks whether it has exited' }
        : { done: true };
    },
    { limit: NOTICE_LIMIT },
  ).catch(() => false);

/** Returns the last 25 lines of its log. */
export const readServerLog = ({ node, id }: Pick<ServiceTask, 'node' | 'id'>): Promise<string> =>
  node.engine.containers.logs(id, { tail: 25 });

/** Waits until the server is ready. @throws DrillError with `code`, a finding with the end of its log, on a timeout or when `ask` gives up */
export async function waitForServer<T>(
  server: Pick<ServiceTask, 'node' | 'id'>,
  what: string,
  ask: () => Promise<Answer<T>>,
  { limit, code }: { readonly limit: Seconds; readonly code: string },
): Promise<T> {
  try {
    return await waitUntil(what, ask, { limit, blame: 'finding', isStillStarting: () => true });
  } catch (error) {
    if (!(error instanceof DrillError) || !error.code.startsWith('wait-')) throw error;
    throw finding(error.message, {
      code,
      node: server.node.name,
      output: await readServerLog(server),
      hint: error.hint,
      cause: error.cause,
    });
  }
}
