// What a failed command of a runbook said itself. The terminal also shows rows, names and passwords: of all that, one line may be kept.
import { lastLine, reasonIn } from '../../../support/program/command-reason.ts';
import { harmless } from '../../../support/redaction/sentence.ts';

/** Whoever begins a line with it complains. */
const COMPLAINS = /^(?:\S*error\b|fatal|failed|panic|exception|cannot|can't|could not|unable|no such)/i;
/** Docker and Compose don't begin these with their name. */
const OF_DOCKER =
  /^(?:no configuration file provided|(?:open|stat) \S+: no such file|service "[^"]+" is not running|invalid (?:spec|argument|mount)|unknown (?:flag|shorthand flag)|the input device is not a TTY|dependency failed to start|OCI runtime \w+ failed)/;
/** What a program says when the next one in its pipe has ended too early: that one has the reason. A connection breaks by itself. */
const HAS_NO_READER =
  /^(?!.*(?:connect|socket|\.sock|\btcp\b)).*\bbroken pipe\)?$|^tar: -: Wrote only \d+ of \d+ bytes$/i;
/** Colours, and what a program wrote over. */
const CONTROLS = /\u001B\[[\d;?]*[a-zA-Z]|^.*\r(?!$)/gm;

/** A shell says so itself when it can't open or start something: `/opt/restore.sh: line 3: `. */
const OF_SHELL = /^\S*(?:\/\S+|\.sh): (?:line )?\d+: /;
/** These are called otherwise in their messages. */
const SPEAKS_AS: Readonly<Record<string, string>> = {
  gunzip: 'gzip',
  zcat: 'gzip',
  unxz: 'xz',
  xzcat: 'xz',
  bzcat: 'bzip2',
  bunzip2: 'bzip2',
  unzstd: 'zstd',
  zstdcat: 'zstd',
  // oxlint-disable-next-line swarm-drill/no-database-name -- the name of a program
  mysql: 'mariadb',
};

const linesOf = (said: string): string[] =>
  said
    .replaceAll(CONTROLS, '')
    .replaceAll('\r', '')
    .split('\n')
    .map((line) => line.trim());

/** Returns undefined where nothing shows that a line is an error, and no row. @param text the line of the runbook */
export function reasonSaid(said: string, text: string): string | undefined {
  const lines = linesOf(said)
    .map((line) => line.replace(/^tar \(child\):/, 'tar:'))
    .filter((line) => !HAS_NO_READER.test(line) && !line.startsWith('tar: Child returned'));
  const ofShell = lines.findLast((line) => OF_SHELL.test(line));
  if (ofShell !== undefined) return lastLine(ofShell.replace(OF_SHELL, ''));
  const programs = new Set(text.match(/[a-z][\w.+-]*/gi)?.flatMap((word) => [word, SPEAKS_AS[word] ?? word]));
  const programOf = (line: string): string => /^([\w.+-]+)(?:\[\d+\])?:/.exec(line)?.[1] ?? '';
  const own = lines.filter((line) => programs.has(programOf(line)));
  const program = programOf(own.at(-1) ?? '');
  return own.length > 0
    ? reasonIn(program, own.join('\n'))
    : lastLine(lines.filter((line) => COMPLAINS.test(line) || OF_DOCKER.test(line)).join('\n'));
}

/** Returns what may be shown of the words with which a script has given up: its complaint, or else its last line. */
export function reasonTold(told: string): string | undefined {
  const lines = linesOf(told).filter(Boolean);
  const complaint = lines.find((line) =>
    /\b(?:error|fatal|fail(?:ed|ure)?|usage|not?|missing|cannot)\b/i.test(line),
  );
  return harmless(complaint ?? lines.at(-1) ?? '') || undefined;
}

/** Removes what people bring along as a secret: a command may print it. */
export const withoutPlaced = (said: string, secrets: readonly string[]): string =>
  secrets.reduce((text, one) => text.replaceAll(one, '…'), said);
