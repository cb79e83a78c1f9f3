// Sends commands to a Valkey or Redis server through the client program of its image. Commands go to the client's standard input:
// no port is needed, and no password is part of an argument list.
import { minutes } from '../../support/clock.ts';
import { finding } from '../../support/errors.ts';
import { execInTask, findTask, type ServiceRef, type ServiceTask } from '../../lab/containers/task.ts';

export type KeyValueCommand = readonly (string | Buffer)[];
/** Fields of a reply by name. */
export type ReplyFields = Readonly<Record<string, string>>;

/** A client of a Valkey or Redis server. */
export interface KeyValueClient {
  /** Sends commands over one connection. @returns the replies, parsed from JSON @throws DrillError `refused` */
  readonly send: (...commands: readonly KeyValueCommand[]) => Promise<unknown[]>;
  /**
   * Sends groups of commands over one connection, each as a transaction: its commands see the same moment. A group of one is sent as it
   * is. INFO replies with text in a transaction. @throws DrillError `refused`
   */
  readonly transactions: (...groups: readonly (readonly KeyValueCommand[])[]) => Promise<unknown[][]>;
  /** Returns one section of INFO. */
  readonly info: (section: string) => Promise<ReplyFields>;
  /** Returns settings by name (CONFIG GET). */
  readonly settings: (...names: readonly string[]) => Promise<ReplyFields>;
}

/** The service of a Valkey or Redis server, 7 or newer. */
export interface KeyValueService extends ServiceRef {
  /** Who the backup logs in as. Default: the default user. It needs the permission for every command. */
  readonly user?: string;
  /** The file in the container that holds the user's password. Omit it when there is no password. */
  readonly passwordFile?: string;
}

/** A client of a service's server, run in its task. */
export interface ServiceClient extends KeyValueClient {
  readonly task: ServiceTask;
}

/** How long a server may take to write all of its data. */
export const WRITE_LIMIT = minutes(30);

/** A script for `sh -c` that runs Valkey's or Redis' program: the one that the image has. */
export const execProgram = (name: 'cli' | 'server'): string =>
  `exec "$(command -v valkey-${name} || command -v redis-${name})" "$@"`;
export const CLIENT = ['sh', '-c', execProgram('cli'), 'sh', '-2', '--json'];
/** Before version 7, it knows no JSON. It prints `OK`, numbers and the reply of INFO so that they can be read all the same. */
export const ANY_CLIENT = [
  'sh',
  '-c',
  `case $("$(command -v valkey-cli || command -v redis-cli)" --help 2>&1) in *--json*) set -- -2 --json "$@" ;; esac; ${execProgram('cli')}`,
  'sh',
];

/** Quotes an argument for the client's standard input. Any byte is allowed. */
function quote(argument: string | Buffer): string {
  const bytes = Buffer.isBuffer(argument)
    ? argument.toString('latin1')
    : Buffer.from(argument).toString('latin1');
  return `"${bytes.replaceAll(/[^ !#-[\]-~]/g, (byte) => `\\x${byte.charCodeAt(0).toString(16).padStart(2, '0')}`)}"`;
}

/** Returns a client of the service's running server. @throws DrillError `not-running`, `no-password` */
export async function openKeyValueClient(service: KeyValueService): Promise<ServiceClient> {
  const { user, passwordFile } = service;
  const task = await findTask(service);
  const read =
    passwordFile && (await execInTask(task, ['cat', passwordFile], { code: 'no-password' })).output;
  const login = ['AUTH', ...(user === undefined ? [] : [user]), (read ?? '').trimEnd()];
  const run = async (input: string): Promise<string> =>
    (await execInTask(task, CLIENT, { input, code: 'refused' })).output;
  return { task, ...createClient(run, user === undefined && passwordFile === undefined ? [] : [login]) };
}

/** @param run feeds the client's standard input and returns its output @param auth the command that logs in, if one is needed */
export function createClient(
  run: (input: string) => Promise<string>,
  auth: readonly KeyValueCommand[] = [],
): KeyValueClient {
  /** Returns the lines of the output that reply to `commands`. */
  const sendLines = async (commands: readonly KeyValueCommand[]): Promise<string[]> => {
    const lines = [...auth, ...commands].map((command) => `${command.map(quote).join(' ')}\n`);
    const printed = (await run(lines.join(''))).trimEnd().split('\n');
    // The client of Redis 7.0 ends no line after INFO was queued.
    const output = printed.flatMap((line) => line.split(/(?<=^(?:QUEUED)+)/));
    for (const line of output.slice(0, auth.length)) parseReply(line, 'AUTH');
    return output.slice(auth.length);
  };
  const transactions: KeyValueClient['transactions'] = async (...groups) => {
    const commands = groups.flatMap((group) =>
      group.length === 1 ? group : [['MULTI'], ...group, ['EXEC']],
    );
    const lines = await sendLines(commands);
    const refused = lines.findIndex((line) => line.startsWith('error:'));
    if (refused >= 0) parseReply(lines[refused] ?? '', commands[refused]?.[0] ?? '');
    if (lines.length !== commands.length)
      throw finding(`server: replied to ${lines.length} of ${commands.length} commands`, { code: 'refused' });
    // The client prints the replies that queue a command in the format of that command: only the others are JSON in any case.
    let next = 0;
    return groups.map((group) => {
      next += group.length === 1 ? 1 : group.length + 2;
      const reply = parseReply(lines[next - 1] ?? '', commands[next - 1]?.[0] ?? '');
      return group.length === 1 ? [reply] : (reply as unknown[]);
    });
  };
  const send: KeyValueClient['send'] = async (...commands) =>
    (await transactions(...commands.map((command) => [command]))).flat(1);
  return {
    send,
    transactions,
    async info(section) {
      // The client prints this one reply as it is, over many lines.
      const lines = (await sendLines([['INFO', section]])).map((line) => line.trimEnd());
      if (!lines[0]?.startsWith('#')) parseReply(lines[0] ?? '', 'INFO');
      return parseInfo(lines.join('\n'));
    },
    async settings(...names) {
      const replies = (await send(...names.map((name) => ['CONFIG', 'GET', name]))) as [string, string][];
      return Object.fromEntries(replies);
    },
  };
}

/** Parses the reply of INFO: lines of `name:value`. */
export const parseInfo = (text: string): ReplyFields =>
  Object.fromEntries(
    text
      .split(/\r?\n/)
      .filter((line) => line.includes(':'))
      .map((line) => line.split(/:(.*)/, 2) as [string, string]),
  );

function parseReply(line: string, command: string | Buffer): unknown {
  if (line === 'OK') return line;
  try {
    return JSON.parse(line) as unknown;
  } catch {
    throw finding(
      `the Valkey or Redis server refused the command ${String(command)}: ${line.replace(/^error:/, '')}`,
      {
        code: 'refused',
        hint: hintFor(line),
      },
    );
  }
}

function hintFor(refusal: string): string | undefined {
  if (/NOAUTH/.test(refusal))
    return "The server requires a password. In the drill's code, add `passwordFile: '<path in the container>'` next to `service`, in the object that you pass to `vault.keep` or `openKeyValueClient`. If the default user is disabled, also add `user`.";
  if (/unknown command/i.test(refusal))
    return 'The server configuration renames or disables this command (rename-command). Remove that setting, and use an ACL to keep the application from running the command. Or back up the volume while the service is stopped.';
  return undefined;
}
