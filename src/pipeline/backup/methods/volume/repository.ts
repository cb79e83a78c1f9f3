// Backup programs with a repository at the vault: how they run next to a volume, and what their exit codes mean.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { stripVTControlCharacters } from 'node:util';
import type { Account } from '../../../../model/account.ts';
import { SSH } from '../../../../lab/vault/ssh-config.ts';
import type { Seconds } from '../../../../support/clock.ts';
import { reasonIn } from '../../../../support/program/command-reason.ts';
import { DrillError, finding } from '../../../../support/errors.ts';
import type { ToolOptions } from '../../../../lab/tool-container.ts';
import {
  classifyExit,
  hasOnlyChanges,
  type FailureKind,
  type FailuresByExitCode,
  type Program,
} from '../../../../lab/vault/failures.ts';
import { step } from '../../../../support/trace.ts';
import { operatorContainerCommand } from '../../../../lab/containers/operator-command.ts';
import type { Volume } from '../../../../lab/containers/volume.ts';
import { scaled } from '../../../../support/timeout-scale.ts';

/** What all commands of a program share. */
export interface CommonOptions {
  readonly argv: readonly string[];
  readonly env?: ToolOptions['env'];
  /** Interrupts a program that shows no activity for so long, so that it prints what it waits for. Default: never. */
  readonly stallTimeout?: Seconds;
}

export interface RunOptions extends Pick<ToolOptions, 'volumes' | 'files' | 'input'> {
  readonly stallTimeout?: Seconds;
  /** Exit codes that mean something else in this run. */
  readonly failures?: FailuresByExitCode;
  /** What a failure means that neither the exit code nor the output explains. */
  readonly otherwise?: FailureKind;
}

/**
 * Runs one command of a program to its end.
 * @param command arguments; errors name the first if it is a subcommand
 * @param read consumes its standard output. Default: returns it as text
 * @throws DrillError with the code that its exit code or its output means, and with that output
 */
export type Run = <T = string>(
  command: readonly string[],
  options?: RunOptions,
  read?: (stdout: Readable) => Promise<T>,
) => Promise<T>;

/** Runs in the container, since it counts what the program's processes read and write: see there. */
const WATCHDOG = readFileSync(join(import.meta.dirname, 'watchdog.py'), 'utf8');

/** For a program of the tools image, on the volume's node and with the files of the vault's account. */
export const runnerOf =
  (program: Program, { node }: Volume, account: Account, common: CommonOptions): Run =>
  async <T = string>(
    command: readonly string[],
    { files, stallTimeout = common.stallTimeout, failures, otherwise, ...options }: RunOptions = {},
    read?: (stdout: Readable) => Promise<T>,
  ): Promise<T> => {
    const argv = [...common.argv, ...command];
    const running = await node.startTool({
      network: 'host',
      argv:
        stallTimeout === undefined
          ? argv
          : ['python3', '-c', WATCHDOG, String(Math.ceil(scaled(stallTimeout))), ...argv],
      files: { ...account.files, ...files },
      ...(common.env && { env: common.env }),
      ...options,
    });
    // Also after its output has ended: a program that does not read its whole input breaks the connection.
    running.io.on('error', () => undefined);
    const [output, broken] = await ((read ?? text) as (stdout: Readable) => Promise<T>)(running.io).then(
      (value) => [value, undefined] as const,
      (error: unknown) => [undefined, error] as const,
    );
    if (broken instanceof DrillError) throw broken;
    const exitCode = await running.exitCode();
    if (exitCode === 0 && broken !== undefined) throw broken as Error;
    if (exitCode === 0) return output as T;
    const printed = plainMessages(`${typeof output === 'string' ? output : ''}\n${running.stderr()}`);
    if (broken === undefined && hasOnlyChanges(program, exitCode, printed)) return output as T;
    const { code, reason, hint } = classifyExit(program, exitCode, printed, {
      ...(failures && { failures }),
      ...(otherwise && { otherwise }),
    });
    const [subcommand = ''] = command;
    const name = /^[a-z]+$/.test(subcommand) ? `${program.name} ${subcommand}` : program.name;
    throw finding(`${name}: ${reason}: ${reasonIn(program.name, printed) ?? `exit code ${exitCode}`}`, {
      code,
      hint,
      command: argv.join(' '),
      node: node.name,
      output: printed,
    });
  };

/** Returns the messages of a program's output: without the JSON around them, progress and terminal colours. */
export function plainMessages(output: string): string {
  return stripVTControlCharacters(output)
    .split('\n')
    .flatMap((line) => {
      if (!line.startsWith('{"')) return [line];
      try {
        const { message, error, item } = JSON.parse(line) as JsonMessage;
        const said = message ?? error?.message;
        return said === undefined ? [] : [item === undefined ? said : `${item}: ${said}`];
      } catch {
        return [line];
      }
    })
    .join('\n')
    .trim();
}

interface JsonMessage {
  readonly message?: string;
  readonly error?: { readonly message?: string };
  readonly item?: string;
}

/** Where these programs find the volume. */
export const DATA = '/data';

/** Fills the volume with a command, as a step. @param typed the same as an operator types it, in an image with the program */
export const fillWith = (
  volume: Volume,
  run: Run,
  command: readonly string[],
  typed: readonly [program: string, ...argv: string[]],
): Promise<unknown> =>
  step(
    `restore with ${typed[0]}`,
    () => run(command, { volumes: { [volume.name]: DATA } }),
    operatorContainerCommand(volume, { at: DATA, image: `<${typed[0]} image>`, argv: typed }),
  );

/** For the vault's forced commands, which keep recovery points where the appending key can't reach them. */
export const vaultRunner = (volume: Volume, account: Account): Run =>
  runnerOf({ name: 'ssh', failures: {} }, volume, account, { argv: [...SSH, 'vault'] });

/** Runs `attempt`; when it fails in that way, runs `repair` and then `attempt` once more. */
export async function retryAfter<T>(
  { code }: FailureKind,
  repair: () => Promise<unknown>,
  attempt: () => Promise<T>,
): Promise<T> {
  try {
    return await attempt();
  } catch (error) {
    if (!(error instanceof DrillError && error.code === code)) throw error;
    await repair();
    return attempt();
  }
}
