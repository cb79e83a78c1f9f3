// Runs git: without prompts, with a time limit, and without passwords in errors.
import { tmpdir } from 'node:os';
import { orAborted } from '../abort.ts';
import { formatSeconds, minutes, type Seconds } from '../clock.ts';
import { createPrivateFolder } from '../private-folder.ts';
import { runProgram } from './command.ts';
import { DrillError, finding, reasonOf } from '../errors.ts';
import { withoutCredentials } from '../redaction/passwords.ts';
import { reasonIn } from './command-reason.ts';
import { currentSignal } from '../trace.ts';
import { scaled } from '../timeout-scale.ts';

/** For commands that read a little … */
const LIMIT = minutes(1);
/** … and for those that carry a whole history, also over a slow line. */
export const TRANSFER_LIMIT = minutes(10);

/** Environment variables with which git reaches a remote. */
export type GitEnvironment = Readonly<Record<string, string>>;

/**
 * Runs git in `directory` and returns what it printed. Ends when the current work is cancelled.
 * @param options `code` of the error when git fails
 * @throws DrillError with blame `finding` when git fails; `command-missing`
 */
export async function runGit(
  directory: string,
  args: readonly string[],
  {
    environment = {},
    code = 'git-failed',
    limit = LIMIT,
  }: { readonly environment?: GitEnvironment; readonly code?: string; readonly limit?: Seconds } = {},
): Promise<string> {
  const signal = currentSignal();
  const stop = AbortSignal.any([signal, AbortSignal.timeout(scaled(limit) * 1000)]);
  const env = {
    // When a git hook started this process, git would look at the hook's repository.
    GIT_DIR: undefined,
    GIT_WORK_TREE: undefined,
    GIT_INDEX_FILE: undefined,
    GIT_SSH_COMMAND: 'ssh -o BatchMode=yes',
    ...environment,
    GIT_TERMINAL_PROMPT: '0',
    // Reads write nothing, not even the index of a work tree that someone is working in.
    GIT_OPTIONAL_LOCKS: '0',
    GIT_ASKPASS: '',
    LC_ALL: 'C',
  };
  try {
    // Does not wait for git to exit after the signal: its ssh keeps the output open for as long as the remote is silent.
    return await orAborted(stop, () =>
      runProgram('git', ['-C', directory, ...args], { cancelSignal: stop, env }),
    );
  } catch (cause) {
    signal.throwIfAborted();
    const error = stop.aborted
      ? new DrillError(`timed out after ${formatSeconds(scaled(limit))}`, { code: 'command-failed' })
      : cause;
    if (!(error instanceof DrillError) || error.code !== 'command-failed') throw error;
    const output = withoutCredentials(error.output ?? '');
    const subcommand = args.find((word, at) => !word.startsWith('-') && args[at - 1] !== '-c') ?? '';
    const reason = reasonIn('git', output) ?? withoutCredentials(reasonOf(error));
    throw finding(`git ${subcommand}: ${reason}`, {
      code,
      command: withoutCredentials(['git', ...args].join(' ')),
      output,
      hint: error.hint,
    });
  }
}

/** Runs git as `runGit` does, and returns undefined when git exits with an error. */
export const tryGit = (directory: string, args: readonly string[]): Promise<string | undefined> =>
  runGit(directory, args).catch((error: unknown) => {
    if (error instanceof DrillError && error.code === 'git-failed') return undefined;
    throw error;
  });

/** Creates a directory for a work tree, which may have secrets. It is removed with its contents when disposed. */
export const createTemporaryDirectory = () => createPrivateFolder({ at: tmpdir() });
