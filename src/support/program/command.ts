// The one way to run a program of the host: execa, with errors that say what was run and what it printed.
import type { ChildProcess } from 'node:child_process';
import { Readable } from 'node:stream';
import type { Options } from 'execa';
import { knowNames } from '../redaction/names.ts';
import { adviceIn, commandName, commandReason } from './command-reason.ts';
import { hasRefused } from './machine-failure.ts';
import { DrillError } from '../errors.ts';
import { endGroupWithThisProcess, noteChild } from './children.ts';
import { giveWay } from './background.ts';
import { loadExeca } from '../libraries.cjs';

export interface CommandOptions extends Pick<
  Options,
  | 'cwd'
  | 'env'
  | 'extendEnv'
  | 'input'
  | 'timeout'
  | 'cancelSignal'
  | 'detached'
  | 'killDescendants'
  | 'killSignal'
> {
  readonly hint?: string;
  /** Whether it starts programs that would outlive it. They are killed when this process ends, and have no terminal. */
  readonly hasChildren?: boolean;
  /** Gets what a program that succeeds prints as errors. */
  readonly onWarnings?: (text: string) => void;
  /** Gets what the program prints as errors, as it comes. It is ended once this returns true. */
  readonly isHopeless?: ((text: string) => boolean) | undefined;
}

/**
 * Runs `file` with `args` (no shell) and returns its standard output.
 * @throws DrillError `command-failed` with both streams; `command-missing` when there is no such program.
 */
export async function runProgram(
  file: string,
  args: readonly string[],
  options: CommandOptions = {},
): Promise<string> {
  const { hint, onWarnings, isHopeless, hasChildren = false, ...rest } = options;
  try {
    const running = loadExeca().execa(file, args, {
      stdin: 'ignore',
      detached: hasChildren,
      ...rest,
      ...(rest.input === undefined ? {} : { stdin: 'pipe' }),
    });
    endIf(running, isHopeless);
    if (hasChildren) endGroupWithThisProcess(running.nodeChildProcess);
    else if (rest.detached !== true) noteChild(running.nodeChildProcess);
    const { stdout, stderr } = await running;
    if (typeof stderr === 'string') onWarnings?.(stderr);
    return typeof stdout === 'string' ? stdout : '';
  } catch (cause) {
    throw explain(cause, [file, ...args], hint);
  }
}

function endIf(
  running: Pick<ChildProcess, 'stderr' | 'kill'>,
  isHopeless: CommandOptions['isHopeless'],
): void {
  if (isHopeless) running.stderr?.on('data', (text) => isHopeless(String(text)) && running.kill());
}

interface StreamOptions extends Omit<CommandOptions, 'input' | 'onWarnings' | 'hasChildren'> {
  readonly input?: Readable;
  readonly translate?: (error: unknown) => unknown;
}

/**
 * Runs `file` with `args` (no shell) and returns its standard output as it comes; the program ends with the stream. The stream fails
 * as `runProgram` does.
 * @param options `input`: when it fails, so does this stream, with the same error; `translate` replaces the error of the program
 */
export function streamProgram(
  file: string,
  args: readonly string[],
  { hint, input, isHopeless, translate = (error) => error, ...rest }: StreamOptions = {},
): Readable {
  const running = loadExeca().execa(file, args, {
    ...rest,
    stdin: input ? 'pipe' : 'ignore',
    buffer: { stdout: false },
  });
  endIf(running, isHopeless);
  noteChild(running.nodeChildProcess);
  giveWay(running.nodeChildProcess);
  const { stdin, stdout } = running;
  // Not a pipe through a second stream: that takes twice as long for the gigabytes of a volume.
  const output = new Readable({
    highWaterMark: 1024 * 1024,
    read: () => void stdout.resume(),
    destroy(error, done) {
      running.kill();
      // Its children may still write.
      stdout.destroy();
      input?.destroy();
      done(error);
    },
  });
  stdout.on('data', (chunk: Uint8Array) => output.push(chunk) || stdout.pause());
  if (input && stdin) {
    input.once('error', (error) => output.destroy(error));
    // It may end before it has read everything: its exit code says whether that is an error.
    stdin.on('error', () => undefined);
    input.pipe(stdin);
  }
  running.then(
    () => output.push(null),
    (cause: unknown) => output.destroy(translate(explain(cause, [file, ...args], hint)) as Error),
  );
  return output;
}

/**
 * Returns what `program` prints when it reads `input`. The stream fails with the error of `input` or, if that is complete, with the
 * program's own reason: DrillError `filter-failed`, `command-missing`.
 */
export const filter = (program: string, args: readonly string[], input: Readable): Readable =>
  streamProgram(program, args, {
    input,
    translate(error) {
      if (!(error instanceof DrillError) || error.code !== 'command-failed') return error;
      // Some of them explain the reason for many lines.
      const [reason = ''] = (error.output ?? '').split('\n');
      return new DrillError(commandReason(program, 1, reason), { code: 'filter-failed' });
    },
  });

function explain(cause: unknown, argv: readonly string[], known: string | undefined): unknown {
  if (!(cause instanceof loadExeca().ExecaError)) return cause;
  // The program may repeat the paths that it was given.
  knowNames(argv.filter((word) => /^\/[^\s@=]*$/.test(word)));
  const missing = cause.code === 'ENOENT';
  const output = [cause.stdout, cause.stderr].filter((text) => typeof text === 'string').join('\n');
  const command = commandName(argv);
  const hint = known ?? adviceIn(command.split(' ')[0] ?? '', output);
  return new DrillError(
    missing
      ? `there is no program "${argv[0]}"`
      : cause.exitCode === undefined
        ? `${command}: ${cause.originalMessage ?? cause.shortMessage}`
        : commandReason(command, cause.exitCode, output),
    {
      code: missing ? 'command-missing' : 'command-failed',
      refused: cause.exitCode !== undefined && hasRefused(cause.exitCode, output),
      command: cause.escapedCommand,
      output,
      cause,
      ...(hint === undefined ? {} : { hint }),
    },
  );
}
