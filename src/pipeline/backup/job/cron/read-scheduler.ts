// Reads the cron daemon of a running container, with the crontabs that it has now: an entrypoint often writes them.
import { posix } from 'node:path';

/** Runs a shell script in the container, and returns its output. @param user `uid:gid` */
export type RunAs = (user: string, script: string, ...args: readonly string[]) => Promise<string>;

/** `cron` is Debian's. `crond` is any other of that name than BusyBox's, such as cronie or dcron. */
export type SchedulerKind = 'cron' | 'busybox' | 'crond' | 'supercronic';

export interface Scheduler {
  readonly kind: SchedulerKind;
  /** What its arguments name: BusyBox's directory of crontabs, or the crontab of supercronic. */
  readonly named: string | undefined;
  /** The option `-P` of Ubuntu's cron. */
  readonly inheritsPath: boolean;
  /** `uid:gid`. */
  readonly user: string;
  readonly directory: string;
  readonly environment: Readonly<Record<string, string>>;
  /** By path: all crontabs of the container, whether it reads them or not, and the files of accounts and of PAM's variables. */
  readonly files: ReadonlyMap<string, string>;
}

export const PAM_FILES = ['/etc/environment', '/etc/default/locale'];
const PLACES = [
  '/etc/crontab',
  '/etc/cron.d',
  '/etc/crontabs',
  '/var/spool/cron',
  '/var/spool/cron/crontabs',
];

const [RECORD, FIELD] = ['\x01', '\x02'];
const recordsIn = (printed: string): string[][] =>
  printed
    .split(RECORD)
    .slice(1)
    .map((record) => record.split(FIELD));

const LIST_PROCESSES = String.raw`for process in /proc/[0-9]*; do
  printf '\001%s\002' "$process"; cat "$process/status"; printf '\002'; cat "$process/cmdline"
done 2>/dev/null; true`;

/** Only its own user may read the variables of a process. In the image `busybox`, `crond` is a hard link. */
const READ_DAEMON = String.raw`process=$1; shift
exe=$(readlink "$process/exe"); [ ! "$process/exe" -ef /bin/busybox ] || exe=busybox
printf '\001%s\002%s\002' "$exe" "$(readlink "$process/cwd")"; cat "$process/environ"
cd "$process/cwd"
for place; do
  for file in "$place" "$place"/*; do
    if [ -f "$file" ] && [ -r "$file" ]; then printf '\001%s\002' "$file"; cat "$file"; fi
  done
done`;

/** Returns undefined if none runs. */
export async function readScheduler(run: RunAs): Promise<Scheduler | undefined> {
  const [daemon] = recordsIn(await run('0:0', LIST_PROCESSES))
    .map(([path = '', status = '', line = '']) => {
      const words = line.split('\0').slice(0, -1);
      const [program = '', ...args] = posix.basename(words[0] ?? '') === 'busybox' ? words.slice(1) : words;
      return { path, status, program: posix.basename(program), args };
    })
    .filter(({ program }) => ['cron', 'crond', 'supercronic'].includes(program))
    .toSorted((a, b) => a.path.length - b.path.length);
  if (!daemon) return undefined;
  const { path, status, program, args } = daemon;
  const user = ['Uid', 'Gid']
    .map((key) => new RegExp(String.raw`^${key}:\s+(\d+)`, 'm').exec(status)?.[1])
    .join(':');
  const named = program === 'supercronic' ? args.at(-1) : /(?:^| )-[fbS]*c ?(\S+)/.exec(args.join(' '))?.[1];
  const wanted = ['/etc/passwd', ...PAM_FILES, ...PLACES, ...(named === undefined ? [] : [named])];
  const [[exe = '', directory = '/', settings = ''] = [], ...files] = recordsIn(
    await run(user, READ_DAEMON, path, ...wanted),
  );
  return {
    kind: posix.basename(exe) === 'busybox' ? 'busybox' : (program as SchedulerKind),
    named: named && posix.resolve(directory, named),
    inheritsPath: args.some((word) => /^-\w*P/.test(word)),
    user,
    directory,
    environment: Object.fromEntries(
      settings
        .split('\0')
        .slice(0, -1)
        .map((one) => one.split(/=(.*)/s, 2)),
    ),
    files: new Map(files.map(([file = '', text = '']) => [posix.resolve(directory, file), text])),
  };
}
