// Finds out whether a Postgres server archives its WAL, and keeps that of a trial from doing so.
import { posix } from 'node:path';
import type { Archiving, Start } from '../archiving.ts';

/** In an option, a configuration file, `ALTER SYSTEM`, or a variable. The value may be a variable, too. */
const SWITCHED_ON =
  /^(?![ \t]*#).*archive[_-]mode["']?(?:\s*[=:]|\s+to\b|\s(?=\s*["']?(?:on|always)\b))(?![\s"']*(?:off|false|no|0)\b)/im;
const OPTION = /(archive[_-]mode=)(?:\$\{[^}]*\}|\$?\w+|"[^"]*"|'[^']*')/gi;

/** Takes the data directory from `$GIVEN`, as `-D` names it. */
const DATA = 'data=${GIVEN:-${PGDATA:-${POSTGRESQL_DATA_DIR:-/var/lib/postgresql/data}}}';

/** A mount may be a large backup repository, so only its top is searched. */
const PRINT_SETTINGS = `${DATA}
{
  find "$data" "$@" /etc/postgresql* /usr/share/postgresql /usr/local/share/postgresql -maxdepth 3 -type f -size -1024k \\
    \\( -name '*.conf' -o -name '*.conf.sample' \\) -exec grep -hi 'archive.mode' {} +
  grep -rhIi 'archive.mode' /docker-entrypoint-initdb.d
  for path; do [ ! -f "$path" ] || grep -hIi 'archive.mode' "$path"; done
} 2>/dev/null
true`;

/**
 * `postgresql.auto.conf` overrides every other file, but no option. If somebody starts the trial with production's options, the archiver
 * fails on the library that does not exist, and never runs `archive_command`. Versions before 15 don't start with that setting.
 */
const TURN_OFF_IN_DATA = `${DATA}
cd "$data" 2>/dev/null && [ -f postgresql.auto.conf ] || exit 0
set -e
if ! grep -q swarm-drill-trial postgresql.auto.conf; then
  printf '\\n%s\\n' "archive_mode = 'off' # swarm-drill-trial" >>postgresql.auto.conf
  [ "$(cut -d . -f 1 PG_VERSION)" -lt 15 ] || echo "archive_library = 'swarm-drill-trial'" >>postgresql.auto.conf
fi
echo off`;

/** The last option of a name counts, and any option overrides the files. */
function turnOff({ entrypoint, command }: Start): Start | undefined {
  const replace = (words: readonly string[]): string[] =>
    words.map((word) => word.replaceAll(OPTION, '$1off'));
  const [first] = command;
  const isServer = (word = ''): boolean => posix.basename(word) === 'postgres';
  // The entrypoint of the official image puts `postgres` in front of options.
  const takesOptions =
    isServer(first) ||
    entrypoint.some(isServer) ||
    (first?.startsWith('-') === true && !/^(?:ba)?sh$/.test(posix.basename(entrypoint[0] ?? 'sh')));
  if ([...entrypoint, ...command].some((word) => word.search(OPTION) >= 0))
    return { entrypoint: replace(entrypoint), command: replace(command) };
  return takesOptions ? { entrypoint, command: [...command, '-c', 'archive_mode=off'] } : undefined;
}

export const POSTGRES_ARCHIVING: Archiving = {
  words: { archives: 'archives its WAL', off: 'archive_mode=off' },
  isSetIn: (text) => SWITCHED_ON.test(text),
  settingsFile: /\/postgresql(?:\.auto)?\.conf$/,
  printSettings: PRINT_SETTINGS,
  turnOff,
  turnOffInData: TURN_OFF_IN_DATA,
  query:
    "select case current_setting('archive_library', true) when 'swarm-drill-trial' then 'off' else current_setting('archive_mode') end",
};
