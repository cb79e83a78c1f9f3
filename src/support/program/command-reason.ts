// One line that says why a command failed: program, subcommand and the line of its output that gives the reason.
import { basename } from 'node:path';
import { harmless } from '../redaction/sentence.ts';
import { causeIn, lastErrorIn } from './cause-in-log.ts';
import { noteLastLines } from '../redaction/left-out.ts';

/** Programs with subcommands, and their options before the subcommand that take a value. */
const SUBCOMMAND_PROGRAMS: Readonly<Record<string, readonly string[]>> = {
  docker: ['--host', '-H', '--context', '-c', '--config', '--log-level', '-l'],
  git: ['-C', '-c', '--git-dir', '--work-tree'],
  restic: ['--repo', '-r', '--password-file', '-p', '--cache-dir', '--option', '-o'],
  borg: [],
  npm: [],
  'apt-get': ['-o'],
};

/** Subcommands of docker that have subcommands themselves. */
const DOCKER_GROUPS =
  /^(?:builder|config|container|context|image|manifest|network|node|plugin|secret|service|stack|swarm|system|volume)$/;

/** Returns program and subcommand, without options and arguments: `docker stack deploy`, `git fetch`, `tar`. */
export function commandName(argv: readonly string[]): string {
  const program = basename(argv[0] ?? '');
  const valued = SUBCOMMAND_PROGRAMS[program];
  if (!valued) return program;
  const words = argv.slice(1).filter((word, at) => !word.startsWith('-') && !valued.includes(argv[at] ?? ''));
  const count = program === 'docker' && DOCKER_GROUPS.test(words[0] ?? '') ? 2 : 1;
  return [program, ...words.slice(0, count)].join(' ');
}

interface Complaint {
  readonly program: string;
  /** The first match is the reason. */
  readonly pattern: RegExp;
  /** The reason in other words, with groups of the pattern. Default: its first group. */
  readonly means?: string;
  /** Matches the command that the program itself advises. */
  readonly advice?: RegExp;
}

/** Where programs say why they failed, if that is not their last line. */
const COMPLAINTS: readonly Complaint[] = [
  {
    program: 'git',
    pattern: /detected dubious ownership in repository at '(.+)'/,
    means: '$1 belongs to another user',
    advice: /^\s+(git config --global --add safe\.directory .+)$/m,
  },
  {
    program: 'git',
    // What follows explains it, or is a consequence.
    pattern: /^(?:fatal|error): (?!Could not read from remote repository|failed to push some refs)(.+)$/m,
  },
  // What follows is the statement, or a row that it stopped at.
  ...['pg_dump', 'pg_dumpall', 'pg_restore', 'pg_basebackup', 'pg_verifybackup'].map((program) => ({
    program,
    pattern: /^\w+: error: (.+)$/m,
  })),
  // With --json, newer versions wrap it: {"message_type":"exit_error","code":12,"message":"Fatal: …"}. How many errors there were says nothing.
  { program: 'restic', pattern: /Fatal: (?!There were \d+ errors)(.+?)(?:"\}|\\n|$)/m },
  {
    program: 'restic',
    pattern: /"message_type":"(?:exit_)?error".*?"message":"(?!Fatal: There were)((?:[^"\\]|\\[^n])+)/,
  },
  { program: 'restic', pattern: /^(ignoring error for .+)$/m },
  { program: 'restic', pattern: /returned error, retrying after \S+: (.+)$/m },
  // Its arguments, and how to use it, follow.
  { program: 'rabbitmqctl', pattern: /^Error(?: \([^)]*\))?:\s*(\S.*)$/m },
  // How many documents it has restored comes last.
  { program: 'mongorestore', pattern: /Failed: (.+)$/m },
  { program: 'pgbackrest', pattern: /ERROR: \[\d+\]: (.+)$/m },
  { program: 'barman', pattern: /^(?:ERROR|EXCEPTION): (.+)$/m },
  { program: 'mariadb-backup', pattern: /(?:\[ERROR\]|[Ee]rror:) (.+)$/m },
  {
    program: 'rclone',
    pattern:
      /caused by: (.+)|Failed to (?:create file system for "[^"]*"|\w+(?: with \d+ errors: last error was)?): (?:error in ListJSON: )?(.+)$/m,
    means: '$1$2',
  },
];

const complaintIn = (program: string, output: string): Complaint | undefined =>
  COMPLAINTS.find((one) => one.program === program && one.pattern.test(output));

/** Lines that tools print after the reason, and that don't give one. */
const AFTER_THE_REASON = [
  /^tar: (Exiting with failure status|Error is not recoverable|Error exit delayed)/,
  /^rsync error: .*\(see previous errors\)/,
  // git: what may be wrong with any remote, after what is wrong with this one.
  /^(fatal: Could not read from remote repository\.|Please make sure you have the correct access rights|and the repository exists\.)$/,
  /^(error: failed to push some refs|hint:)/,
  // psql: where in the statement, and the lines that follow an error.
  /^(LINE \d+:|DETAIL:|HINT:|CONTEXT:|STATEMENT:)/,
  // A pointer into the line above: psql, Python.
  /^[~^]+$/,
];
/** The first line of help that follows an error; borg describes the machine, and repeats its arguments. */
const HELP = /^(See '|Run '|Usage:|Try '|Platform: )/i;

/** Returns what may be shown of the last line that gives a reason; undefined if there is none, or if it may be data. */
export const lastLine = (output: string): string | undefined => harmless(findLastLine(output)) || undefined;

/** Time, level, process and client in brackets; the place in the source before a level; the process and time of Redis. */
const BEFORE_ERROR = /^(?:\[[^\]]*\] +){2,}|^\S+ \[[EF]\] |^\d+:[MC] [\w .:]+ # /;

const shownError = (line: string | undefined): string | undefined =>
  line === undefined ? undefined : harmless(line.replace(BEFORE_ERROR, '')) || undefined;

/** Returns what may be shown of the last error in the log of a service; undefined if it has none. */
export const errorLine = (log: string): string | undefined => shownError(lastErrorIn(log));

/** Returns what may be shown of why a service has ended: the error, or else its last line. */
export const reasonOfEnd = (log: string): string | undefined => shownError(causeIn(log)) ?? lastLine(log);

/** Returns the last line that gives a reason, else the last that is not blank. */
function findLastLine(output: string): string {
  const all = output.split('\n').flatMap((line) => line.trim() || []);
  const help = all.findIndex((line) => HELP.test(line));
  const lines = help > 0 ? all.slice(0, help) : all;
  return (
    lines.findLast((line) => !AFTER_THE_REASON.some((pattern) => pattern.test(line))) ?? lines.at(-1) ?? ''
  );
}

/** Returns what may be shown of the reason that a program gives in its output; undefined if it gives none. */
export function reasonIn(program: string, output: string): string | undefined {
  const { pattern, means = '$1' } = complaintIn(program, output) ?? {};
  const [found] = pattern?.exec(output) ?? [];
  // Quotes in JSON.
  return pattern && found !== undefined
    ? harmless(found.replace(pattern, means).replaceAll(String.raw`\"`, '"')) || undefined
    : lastLine(output);
}

/** Returns what to do, where the program itself says which command helps. */
export function adviceIn(program: string, output: string): string | undefined {
  const command = complaintIn(program, output)?.advice?.exec(output)?.[1];
  return command === undefined ? undefined : `Run ${command}`;
}

/**
 * Returns `command: <the tool's own reason>`, or its exit code when it printed nothing or was ended by a signal.
 * @param command program and subcommand, e.g. `docker stack deploy`
 * @param options.isNamed set if the surrounding message names the command, which may be a script that `command` only starts
 */
export function commandReason(
  command: string,
  exitCode: number,
  output: string,
  { isNamed = false } = {},
): string {
  const [program = ''] = command.split(' ');
  const line = isSignal(exitCode) ? undefined : reasonIn(program, output)?.replace(`${program}: `, '');
  if (line !== undefined) return `${command}: ${line}`;
  const reason = isNamed ? `the command exited with code ${exitCode}` : `${command}: exit code ${exitCode}`;
  noteLastLines(command, reason, output);
  return reason;
}

/** Whether a program with this exit code was ended by a signal. Codes above are a tool's own, like 255 of ssh. */
const isSignal = (exitCode: number): boolean => exitCode > 128 && exitCode <= 128 + 64;
