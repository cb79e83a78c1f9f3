// Starts programs in containers, as the main process or with `docker exec`, and sends their input.
import type Docker from 'dockerode';
import { Writable, type Duplex, type Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { commandName } from '../../support/program/command-reason.ts';
import { labFailure } from '../../support/errors.ts';
import { waitUntil, pollEvery } from '../../support/poll.ts';
import { currentSignal } from '../../support/trace.ts';
import { CHECK_ENGINE_LOG, NOT_STARTED } from './errors.ts';
import { FrameStream } from './frames.ts';
import { sendRequest } from './request.ts';

/** A process in a container. */
export interface ContainerProcess {
  /** Write its input, read its output. Input that it no longer reads is dropped, see `stdinClosed`. */
  readonly io: Duplex;
  /** The same as a socket: writes fail if the process no longer reads. */
  asSocket(): Duplex;
  /** Standard error so far; at most the last 64 KiB. */
  stderr(): string;
  /** The exit code. Read `io` to its end first. @throws DrillError `exec-not-started` if the engine did not start it */
  exitCode(): Promise<number>;
  /** Whether it stopped reading before the end of its input. */
  stdinClosed(): boolean;
  hasEnded(): Promise<boolean>;
  /** Closes the connection after the process has ended; the engine would keep waiting for someone to read the input. */
  abort(): void;
}

export interface ExecOptions {
  readonly user?: string;
  readonly env?: readonly string[];
  /** Standard input, closed at its end. */
  readonly input?: string | Buffer | Readable;
}

/** See `Engine.containers`. */
export async function startAttached(
  docker: Docker,
  id: string,
  input?: ExecOptions['input'],
): Promise<ContainerProcess> {
  const container = docker.getContainer(id);
  const raw = await container.attach({ stream: true, hijack: true, stdin: true, stdout: true, stderr: true });
  const io = new FrameStream(raw as Duplex);
  const exit = await nextExit(docker, id);
  let hasEnded = false;
  exit.code.then(
    () => (hasEnded = true),
    () => undefined,
  );
  try {
    await container.start();
  } catch (error) {
    exit.forget();
    io.destroy();
    throw error;
  }
  const started = processOn(io, { hasEnded: async () => hasEnded, exitCode: () => exit.code });
  // Readers of the output get its error.
  sendInput(started, input).catch(() => undefined);
  return started;
}

const processOn = (
  io: FrameStream,
  end: Pick<ContainerProcess, 'hasEnded' | 'exitCode'>,
): ContainerProcess => ({
  ...end,
  io,
  stderr: () => io.stderr,
  stdinClosed: () => io.stdinClosed,
  asSocket: () => io.asSocket(),
  abort: () => io.abort(),
});

/**
 * Requests the next exit code of a container, and returns once the engine is waiting for it. A later request would fail if the container
 * removed itself, or else wait forever.
 */
async function nextExit(docker: Docker, id: string): Promise<{ code: Promise<number>; forget: () => void }> {
  const query = { condition: 'next-exit' };
  const path = `/containers/${id}/wait`;
  const waiting = await sendRequest<Readable>(docker, { method: 'POST', path, query, isStream: true });
  const code = text(waiting).then((json) => {
    const answer = JSON.parse(json) as { StatusCode: number; Error?: { Message: string } | null };
    if (answer.Error?.Message) throw new Error(answer.Error.Message);
    return answer.StatusCode;
  });
  code.catch(() => undefined);
  return { code, forget: () => waiting.destroy() };
}

/** Exit code if the engine could not start the program. Shells use it, too, for files that can't be executed. */
const NOT_STARTED_EXIT_CODE = 126;

/** Output if the runtime of the engine failed, which may be empty. Any other output means that the program could not be run. */
const RUNTIME_FAILED = /^$|read init-p|connection reset|temporarily unavailable|deadline exceeded|ttrpc/;

/** See `Engine.containers`. */
export async function startProcess(
  docker: Docker,
  container: string,
  argv: readonly string[],
  { user, env }: Omit<ExecOptions, 'input'> = {},
): Promise<ContainerProcess> {
  const exec = await docker.getContainer(container).exec({
    Cmd: [...argv],
    AttachStdin: true,
    AttachStdout: true,
    AttachStderr: true,
    ...(user === undefined ? {} : { User: user }),
    ...(env === undefined ? {} : { Env: [...env] }),
  });
  const raw = await exec.start({ hijack: true, stdin: true });
  const io = new FrameStream(raw, () => untilInputIsOpen(exec, raw));
  return processOn(io, {
    hasEnded: async () => {
      const { Running, ExitCode } = await exec.inspect();
      return !Running && ExitCode !== null;
    },
    async exitCode() {
      const { ExitCode, Pid } = await endOf(exec, io, argv);
      const reason = io.firstOutput.trim();
      if (ExitCode === NOT_STARTED_EXIT_CODE && Pid === 0 && RUNTIME_FAILED.test(reason))
        throw labFailure(
          `the engine did not start the command "${commandName(argv)}" (${reason || `exit code ${ExitCode}, no error message`})`,
          {
            code: NOT_STARTED,
            command: argv.join(' ').slice(0, 500),
            node: container,
            hint: CHECK_ENGINE_LOG,
          },
        );
      return ExitCode;
    },
  });
}

const OPENING_MS = 100;

/**
 * containerd opens the input of a process in the background. If the engine has closed its side by then, a program that reads waits for
 * ever. Only an empty input is at risk, since a write waits for the reader. No call tells when it is open, so this waits a moment beyond
 * the start of the process.
 */
async function untilInputIsOpen(exec: Docker.Exec, connection: Duplex): Promise<void> {
  const pause = (): Promise<void> => sleep(OPENING_MS, undefined, { ref: false });
  do await pause();
  while (connection.readable && (await exec.inspect()).Pid === 0);
  await pause();
}

/** The engine notices the end slightly after the last output was read. */
const endOf = (exec: Docker.Exec, io: FrameStream, argv: readonly string[]) =>
  waitUntil(`the end of ${argv[0]}`, async () => {
    const { Running, ExitCode, Pid } = await exec.inspect();
    if (Running || ExitCode === null) return { notYet: 'it still runs' };
    // The end of the output may be lost, too.
    if (ExitCode === 0 && io.stdinClosed) return { giveUp: 'it ended before it had read its input' };
    return { done: { ExitCode, Pid } };
  });

/** If no input was read for this time, the engine is asked whether the process has ended. */
const STALLED_MS = 1000;

/**
 * Sends `input` and closes standard input. It is no error if the process ends earlier: its exit code counts. If `input` fails or the work
 * is aborted, the connection ends with that error, also for readers of the output. The process only sees the end of its input, so don't
 * rely on its result.
 */
export async function sendInput(running: ContainerProcess, input?: ExecOptions['input']): Promise<void> {
  if (input === undefined || typeof input === 'string' || Buffer.isBuffer(input)) {
    running.io.end(input);
    return;
  }
  const { io } = running;
  let written = 0;
  let isWritten = false;
  /** Whether a write failed because the process had ended, and the reader of its output had destroyed `io`. */
  let hasEndedEarly = false;
  const standardInput = new Writable({
    write: (chunk: Buffer, encoding, done) =>
      void io.write(chunk, encoding, (error) => {
        written++;
        if (error && io.readableEnded) hasEndedEarly = true;
        done(error ?? (running.stdinClosed() ? new Error('the process no longer reads its input') : null));
      }),
    // A process may end right after its last input: the reader of its output then destroys `io`, and nothing is lost.
    final(done) {
      isWritten = true;
      io.end((error?: Error | null) => done(io.readableEnded ? null : error));
    },
  });
  let writtenBefore = 0;
  // Once it has all input, the process ends by itself, and its remaining output must not be cut off.
  const isStalled = (): boolean => writtenBefore === written && !isWritten;
  using _watch = pollEvery(STALLED_MS, async () => {
    // It may have read the rest and ended while the engine was asked.
    if (isStalled() && (await running.hasEnded()) && isStalled()) running.abort();
    writtenBefore = written;
  });
  const signal = currentSignal();
  try {
    await pipeline(input, standardInput, { signal });
  } catch (error) {
    if ((hasEndedEarly || running.stdinClosed()) && !signal.aborted) return;
    const cause = (signal.aborted ? signal.reason : error) as Error;
    io.destroy(cause);
    throw cause;
  }
}
