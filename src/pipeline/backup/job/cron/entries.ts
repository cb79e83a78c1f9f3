// What each cron daemon makes of its crontabs: the command of an entry, and its user, shell and variables.
import { posix } from 'node:path';
import { PAM_FILES, type Scheduler } from './read-scheduler.ts';

type Variables = Readonly<Record<string, string>>;

export interface CronEntry {
  /** As the crontab has it, without the schedule. */
  readonly line: string;
  readonly command: string;
  readonly input: string;
  readonly user: string;
  readonly shell: string;
  readonly directory: string;
  /** All that the command gets. */
  readonly environment: Variables;
}

export interface Crontab {
  readonly path: string;
  readonly text: string;
  /** Why the daemon does not read it, as a clause; undefined if it does. */
  readonly ignored: string | undefined;
}

const isOfSystem = (path: string): boolean =>
  path === '/etc/crontab' || posix.dirname(path) === '/etc/cron.d';
const OF_USERS = '/var/spool/cron/crontabs';

/** Debian's cron and run-parts skip other files. */
export const hasPlainName = (path: string): boolean => /^[\w-]+$/.test(posix.basename(path));

/** Those of the system come first. */
export const listCrontabs = (scheduler: Scheduler): Crontab[] =>
  [...scheduler.files]
    .filter(([path]) => path !== '/etc/passwd' && !PAM_FILES.includes(path))
    .map(([path, text]) => ({ path, text, ignored: whyIgnored(scheduler, path, text) }));

/** Owners and modes are not judged: those of a mounted file differ between a checkout and production. */
function whyIgnored(scheduler: Scheduler, path: string, text: string): string | undefined {
  const { kind, named } = scheduler;
  const [directory, name] = [posix.dirname(path), posix.basename(path)];
  if (kind === 'supercronic') return path === named ? undefined : `supercronic reads only ${named}`;
  if (kind === 'busybox' && directory !== (named ?? OF_USERS))
    return `BusyBox's crond reads only the crontabs of users, in ${named ?? OF_USERS}`;
  if (kind === 'busybox' || !isOfSystem(path)) {
    if (!accountOf(scheduler, name)) return `the container has no user ${name}`;
    if (kind === 'cron' && directory !== OF_USERS) return `Debian's cron does not read ${directory}`;
  } else if (kind === 'cron' && !hasPlainName(path))
    return "Debian's cron ignores a file with a dot or another special character in its name";
  return kind === 'cron' && !/(?:^|\n)[ \t]*(?:#.*)?$/.test(text)
    ? "Debian's cron ignores a crontab whose last entry does not end with a newline"
    : undefined;
}

/** supercronic may have two more fields, for seconds and years. */
const ENTRY = /^\s*(?:@every\s+\S+|@\w+|[\d*?]\S*(?:\s+\S+){4}(?:\s+[\d*?][\d*/,-]*){0,2})\s+(.*)/s;
const VARIABLE = /^\s*([A-Za-z_]\w*)\s*=\s*(?:"(.*)"|'(.*)'|(.*?))[ \t]*$/s;

/** Leaves out the entries of a user that the container does not have. */
export function listEntries(scheduler: Scheduler, { path, text }: Crontab): CronEntry[] {
  const { kind } = scheduler;
  const variables: Record<string, string> = {};
  return text.split('\n').flatMap((written) => {
    const [, name, double, single, bare = ''] = VARIABLE.exec(written) ?? [];
    if (name !== undefined && (kind !== 'busybox' || name === 'SHELL' || name === 'PATH'))
      variables[name] = (double ?? single ?? bare).replace(/[ \t]+$/, '');
    const [, line] = ENTRY.exec(written) ?? [];
    if (line === undefined) return [];
    if (kind === 'supercronic') {
      const { user, directory } = scheduler;
      const environment = { ...scheduler.environment, ...variables };
      return {
        line,
        command: line,
        input: '',
        user,
        shell: variables['SHELL'] ?? '/bin/sh',
        directory,
        environment,
      };
    }
    const hasUser = kind !== 'busybox' && isOfSystem(path);
    const [user = '', whole = ''] = hasUser ? line.split(/\s+(.*)/s) : [posix.basename(path), line];
    const account = accountOf(scheduler, user);
    if (!account) return [];
    const environment = environmentOf(scheduler, account, variables);
    return {
      line,
      ...(kind === 'busybox' ? { command: whole, input: '' } : splitAtPercent(whole)),
      user,
      shell: environment['SHELL'] ?? '/bin/sh',
      directory: environment['HOME'] ?? '/',
      environment,
    };
  });
}

interface Account {
  readonly name: string;
  readonly home: string;
  readonly shell: string;
}

function accountOf({ files }: Scheduler, name: string): Account | undefined {
  const line = (files.get('/etc/passwd') ?? '').split('\n').find((one) => one.startsWith(`${name}:`));
  const [home = '/', shell = '/bin/sh'] = line?.split(':').slice(5) ?? [];
  return line === undefined ? undefined : { name, home, shell };
}

function environmentOf(scheduler: Scheduler, { name, home }: Account, ofCrontab: Variables): Variables {
  const { kind, environment, files } = scheduler;
  const own = { HOME: home, LOGNAME: name, SHELL: '/bin/sh' };
  if (kind === 'cron') {
    const ofPam = Object.fromEntries(PAM_FILES.flatMap((path) => readPamFile(files.get(path) ?? '')));
    const PATH = scheduler.inheritsPath ? (ofPam['PATH'] ?? environment['PATH'] ?? '') : '/usr/bin:/bin';
    return { ...ofPam, PATH, ...own, ...ofCrontab, LOGNAME: name };
  }
  const shell = kind === 'busybox' && (environment['SHELL'] ?? accountOf(scheduler, 'root')?.shell);
  return { ...environment, ...own, USER: name, ...(shell && { SHELL: shell }), ...ofCrontab };
}

/** PAM ends a line at the first `#`, even in quotes. */
const readPamFile = (text: string): [string, string][] =>
  [...text.matchAll(/^[ \t]*(?:export )?(\w+)=([^#\n]*)/gm)].map(([, name = '', value = '']) => [
    name,
    /^["']/.test(value) ? value.slice(1).replace(/["']$/, '') : value,
  ]);

/** A `%` without a backslash ends the command. The rest is its input, with a line for each further one. */
function splitAtPercent(whole: string): Pick<CronEntry, 'command' | 'input'> {
  const [command = '', ...lines] = whole.split(/(?<!\\)%/).map((part) => part.replaceAll('\\%', '%'));
  return { command, input: lines.map((line) => `${line}\n`).join('') };
}
