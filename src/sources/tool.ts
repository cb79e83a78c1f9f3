// Runs the program that made a store. Errors have its own reason and the store's name.
import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { dirname, resolve } from 'node:path';
import type { Readable } from 'node:stream';
import { diskIsFull } from '../support/breakdown.ts';
import { monotonic, type Seconds, seconds } from '../support/clock.ts';
import { readEnvFile } from '../support/env-file/env-file.ts';
import { DrillError, finding, usage } from '../support/errors.ts';
import { reasonIn } from '../support/program/command-reason.ts';
import { type CommandOptions, runProgram, streamProgram } from '../support/program/command.ts';
import { fullDiskIn } from '../support/program/machine-failure.ts';
import { currentSignal } from '../support/trace.ts';

export interface Tool {
  readonly program: string;
  /** The hint if it is missing. */
  readonly install: string;
  /** For messages. */
  readonly store: string;
  /** Undefined unsets a variable of this process. */
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly cwd: string;
  /** Finds the line with the reason in what it prints, where that is not the last one. */
  readonly reason?: RegExp;
  /** Matches what it prints each time that it tries again to reach the store. It is ended when that has taken longer than `PATIENCE`. */
  readonly retries?: RegExp;
  /** The command that finds what is damaged in the store. */
  readonly check?: string;
  /** Where the tool keeps what it knows of the store from earlier runs, if it does. */
  readonly seen?: string;
  /** A file of this machine that exists as long as the store is there. */
  readonly landmark?: string | undefined;
}

export type ToolEnvironment = Pick<Tool, 'env' | 'cwd'>;

/** Returns variables for a tool, and the directory that relative paths among them start from. @param base directory that `file` is relative to */
export async function readToolEnvironment(file: string | undefined, base: string): Promise<ToolEnvironment> {
  // `init` looks into the store before it creates the folder of its drill.
  if (file === undefined) return { env: {}, cwd: existsSync(base) ? base : dirname(base) };
  const path = resolvePath(base, file);
  return { env: await readEnvFile(path), cwd: dirname(path) };
}

export const resolvePath = (base: string, path: string): string =>
  resolve(base, path.replace(/^~(?=\/|$)/, homedir()));

/** Lists something with the tool. @throws DrillError `usage` if the store can't be opened as the drill says, else a finding */
export async function askTool(
  tool: Tool,
  args: readonly string[],
  more: Pick<CommandOptions, 'onWarnings'> = {},
): Promise<string> {
  try {
    return await runProgram(tool.program, args, { ...options(tool), ...more });
  } catch (error) {
    throw explainFailure(tool, error, 'opening');
  }
}

/** Streams what the tool prints. The stream fails with a finding if the tool does. */
export const readFromTool = (tool: Tool, args: readonly string[], input?: Readable): Readable =>
  streamProgram(tool.program, args, {
    ...options(tool),
    ...(input && { input }),
    translate: (error) => explainFailure(tool, error, 'reading'),
  });

/** Tools prefer some variables to others for the same purpose: those of the shell must not win over the `env` file. */
const PURPOSES = [/^RESTIC_PASSWORD/, /^BORG_PASS/, /^AWS_(?:ACCESS|SECRET|SESSION|PROFILE)/];

/** Longer than a short failure of the network. The pauses between two tries grow to the same length. */
const PATIENCE: Seconds = seconds(20);

function lastsTooLong(retries: RegExp): (text: string) => boolean {
  let since: number | undefined;
  return (text) => retries.test(text) && monotonic() - (since ??= monotonic()) >= PATIENCE;
}

/** Returns all variables that the tool gets. */
export function variablesOf({ env }: Pick<Tool, 'env'>): Tool['env'] {
  const known = PURPOSES.filter((purpose) => Object.keys(env).some((name) => purpose.test(name)));
  const others = Object.keys(process.env).filter((name) => known.some((purpose) => purpose.test(name)));
  const unset = Object.fromEntries(others.map((name) => [name, undefined]));
  return { ...process.env, ...unset, ...env, LC_ALL: 'C.UTF-8' };
}

function options({ env, cwd, retries }: Tool) {
  const givesUp = retries && lastsTooLong(retries);
  return {
    env: variablesOf({ env }),
    cwd,
    cancelSignal: currentSignal(),
    // restic goes on when the disk is full, and ends with the files whose folders it could not make.
    isHopeless: (text: string) => fullDiskIn(text) !== undefined || givesUp?.(text) === true,
  };
}

/** The last one is a segment of borg: without a repository, it says so. */
const DAMAGED =
  /integrity|ciphertext|damaged|corrupt|invalid|not found in (the )?index|hash mismatch|checksum|unmarshal|unpack failed|incorrect padding|no such file.*\/data\/\d+\/\d+/i;
/** What they say of a part that is gone or cut off, once the store is open. */
const LOST =
  /\bEOF\b|short read|too short|shrank|unknown blob|no such (?:file|key)|(?:does not|doesn't) exist|not found|input\/output error/i;
/** All of a store that could be opened a moment ago: its disk or share has gone, not a part of the backup. */
const GONE = /unable to open config file|^Repository .* does not exist/m;
/** A finding: when production is gone, this password is all that whoever recovers has. */
const LOCKED = /wrong password|no key found|passphrase .*incorrect/i;
const NO_PASSWORD = /empty password is not|can not acquire a passphrase/i;
/** restic begins so with the error of each file, and fails in the end. */
const GOES_ON = /^ignoring error for /i;
/** The server has offered another of its keys than the one in `known_hosts`, or has a new one. */
const OTHER_KEY = /key mismatch/;
/** An older state of the store, or one without encryption, took its place. */
const REPLACED = /newer than repository|encryption method changed/i;
/** The network or the disk of this machine: says nothing about the backup. */
const OF_THIS_MACHINE =
  /connection|timeout|timed out|no such host|could not resolve|no route|unreachable|certificate|out of memory|allocate memory|MemoryError|too many open files/i;

function explainFailure(tool: Tool, error: unknown, doing: 'opening' | 'reading'): unknown {
  if (currentSignal().aborted) return currentSignal().reason;
  if (!(error instanceof DrillError)) return error;
  const { program, store, install, reason: where, seen, check } = tool;
  if (error.code === 'command-missing')
    return usage(`${store}: ${program} is needed to read these backups, but is not installed`, install);
  if (error.code !== 'command-failed') return error;
  const { command, output = '' } = error;
  if (NO_PASSWORD.test(output))
    return usage(
      `${store}: ${program} got no password`,
      `Add ${program === 'borg' ? 'BORG_PASSPHRASE' : 'RESTIC_PASSWORD'}=… to the env file that \`from.env\` names in the drill file. In CI, store the whole file as a CI secret (see docs/guides/4-every-night.md).`,
    );
  const line = (where?.exec(output)?.[0] ?? output).replace(GOES_ON, '');
  const reason = reasonIn(program, line) ?? error.message;
  const detail = { code: 'store-failed', command, output };
  const text = `${reason} (${store})`;
  const full = fullDiskIn(output);
  if (full !== undefined) return diskIsFull(`${program}: ${full} (${store})`);
  // Somebody killed it, or the kernel did for want of memory.
  const wasKilled = (error.cause as { readonly signal?: string } | undefined)?.signal !== undefined;
  if (wasKilled) return new DrillError(`${error.message} (${store})`, detail);
  if (OF_THIS_MACHINE.test(reason) && doing === 'reading') return new DrillError(text, detail);
  const isGone = GONE.test(output) || (tool.landmark !== undefined && !existsSync(tool.landmark));
  if (isGone && doing === 'reading')
    return new DrillError(`${store} became unreachable (${reason})`, {
      ...detail,
      hint: 'Check the disk, mount or network connection of the repository. This error does not mean that the backup is damaged.',
    });
  if (LOCKED.test(reason))
    return finding(text, {
      ...detail,
      hint: 'Correct the password in the env file that `from.env` names in the drill file. Keep a copy of the password outside of production.',
    });
  if (seen !== undefined && REPLACED.test(reason))
    return finding(
      `${store} seems to have been replaced since it was last read. ${program} says: ${reason}`,
      {
        ...detail,
        hint: `Find out who replaced the repository. If the change was intended, remove ${seen}, which identifies the previous repository.`,
      },
    );
  const damaged = {
    ...detail,
    hint:
      check &&
      `The backup repository is damaged. \`${check}\` lists all damage. Keep your other copies of the backup until that command finds no damage.`,
  };
  const damageOf = (said: string): DrillError =>
    finding(`${program} could not read the backup: ${said} (${store})`, damaged);
  if (DAMAGED.test(reason)) return damageOf(reason);
  if (doing === 'reading') {
    // A warning may follow it.
    const damage = output.split('\n').find((line) => DAMAGED.test(line) || LOST.test(line));
    if (damage !== undefined) return damageOf(reasonIn(program, damage) ?? reason);
    return new DrillError(text, {
      ...detail,
      hint: /permission denied/i.test(reason)
        ? 'Give the user who runs the drill read access to the whole backup repository, and run the drill again.'
        : `The output of ${program} does not show whether the backup is damaged. To find out, read the same backup with ${program} by hand.`,
    });
  }
  const hint = OTHER_KEY.test(output)
    ? 'rclone older than 1.63 needs all host keys of the server in known_hosts. Get the keys with `ssh-keyscan`, verify them, and add them. If `ssh` also rejects the host key, the key has changed.'
    : 'Check the backup address under `from` in the drill file, and the settings in the env file that `from.env` names. Then try again.';
  return new DrillError(text, { ...detail, blame: 'usage', hint });
}

/** Leaves out empty lines. @param end of each line @throws what the stream fails with */
export async function* linesOf(
  stream: Readable,
  encoding: BufferEncoding = 'utf8',
  end = '\n',
): AsyncGenerator<string> {
  let rest = '';
  stream.setEncoding(encoding);
  for await (const chunk of stream as AsyncIterable<string>) {
    const lines = (rest + chunk).split(end);
    rest = lines.pop() ?? '';
    yield* lines.filter((line) => line.trim() !== '');
  }
  if (rest.trim() !== '') yield rest;
}
