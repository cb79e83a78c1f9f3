// Reads a mount with the programs that both GNU and BusyBox provide. File names only ever travel as arguments or input.
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { StringDecoder } from 'node:string_decoder';
import { type FileEntry, SYMLINK } from '../../../pipeline/verify/production/manifest/format.ts';
import { HEAD_BYTES, type MountReader, SQLITE_MAGIC } from './reader.ts';
import { ScriptError, type Shell } from './shell.ts';

/** Exits with code 1 if a program for the scripts below is missing. */
export const REQUIRE_PROGRAMS =
  'for program in find stat xargs head grep cat date sha256sum; do command -v $program >/dev/null || exit 1; done';

/** Ends each entry. BusyBox's `stat` can't print a NUL, and no path contains two slashes in a row. */
const END = '//\n';

/** Without `TZ`, GNU find checks /etc/localtime for each file, which triples its time. */
const LIST = String.raw`export TZ=UTC0
stat -L "$1" >/dev/null || exit 2
if [ -f "$1" ]; then exec stat -L -c 'f %u %g %a %s %Y .//' "$1"; fi
[ -d "$1" ] || exit 0
cd "$1" || exit 2
if [ -n "$2" ]; then set -- -path "./$2" -prune -o; else set --; fi
set -- . "$@" '(' -type f -o -type d -o -type l ')'
if find . -maxdepth 0 -printf '' 2>/dev/null; then exec find "$@" -printf '%y %U %G %m %s %Ts %p//\n'; fi
exec find "$@" -exec stat -c '%A %u %g %a %s %Y %n//' {} +`;

/** The mount itself may be a symlink on the host. A file inside it must not lead out of it. */
const IS_REGULAR = '[ -f "$2" ] && { [ "$1" = "$2" ] || [ ! -L "$2" ]; }';
const STAT = `if ${IS_REGULAR}; then stat -L -c '%s %y' "$2" || [ ! -e "$2" ]; fi`;
const READ = `${IS_REGULAR} && exec cat "$2"`;

/** One `head` rules out most batches. */
const FIND_SQLITE = String.raw`has() { head -c ${SQLITE_MAGIC.length} "$@" 2>/dev/null | grep -qF '${SQLITE_MAGIC}'; }
has "$@" || exit 0
for file; do if has "$file"; then printf '%s\0' "$file"; fi; done`;

/** The engine does not know the names of a service's env files, so their content has to tell. */
const NEVER_HASHED = String.raw`^${SQLITE_MAGIC}|PRIVATE KEY|^(export )?[a-z_][a-z0-9_]{2,}=|(password|secret|token|salt|key).? *[=:,]|://[^/:@ ]*:[^/@ ]+@`;

/** A file from the current second could change again and keep its time. */
const HASH = String.raw`now=$(date +%s)
same() { [ "$(stat -c '%s %Y' "$1")" = "$2 $3" ]; }
digest() {
  if [ -L "$1" ]; then readlink "$1" >/dev/null 2>&1 && readlink "$1" | sha256sum
  else ! head -c ${HEAD_BYTES} "$1" | grep -qiE '${NEVER_HASHED}' && sha256sum <"$1"; fi
}
while [ $# -gt 0 ]; do
  if [ "$3" -lt "$now" ] && same "$@" && sum=$(digest "$1") && same "$@"; then printf '%.64s%s\0' "$sum" "$1"; fi
  shift 3
done`;

/** A shell drops the null bytes of a command's output. The dot keeps it from dropping newlines, too. */
const FIND_NON_ZERO = String.raw`for file; do
  [ -f "$file" ] && [ ! -L "$file" ] || continue
  case $(head -c ${HEAD_BYTES} "$file"; echo .) in ?*.) printf '%s\0' "$file"; esac
done 2>/dev/null`;

/** @param root the mount's absolute path, as the shell sees it */
export function shellReader(source: string, shell: Shell, root: string): MountReader {
  const absolute = (path: string): string => (path === '' ? root : `${root}/${path}`);
  const relative = (path: string): string => path.slice(root.length + 1);
  const inBatches = async (script: string, size: number, words: readonly string[]): Promise<string[]> => {
    if (words.length === 0) return [];
    const output = shell(`exec xargs -0 -n ${size} sh -c "$1" sh`, [script], `${words.join('\0')}\0`);
    return (await text(output)).split('\0').slice(0, -1);
  };
  return {
    source,
    list: (prune = '') => parseListing(shell(LIST, [root, prune.replaceAll(/[\\*?[]/g, '\\$&')])),
    async stat(path) {
      const [, bytes, modified] = /^(\d+) (.+)/.exec(await text(shell(STAT, [root, absolute(path)]))) ?? [];
      return modified === undefined ? undefined : { bytes: Number(bytes), modified };
    },
    read: (path) => Readable.from(shell(READ, [root, absolute(path)]), { objectMode: false }),
    findSqlite: async (paths) => (await inBatches(FIND_SQLITE, 100, paths.map(absolute))).map(relative),
    findNonZero: async (paths) => (await inBatches(FIND_NON_ZERO, 100, paths.map(absolute))).map(relative),
    async hash(files) {
      const words = files.flatMap(([path, bytes, mtime]) => [absolute(path), String(bytes), String(mtime)]);
      // Six of the longest paths fit into BusyBox's command line, so `xargs` never splits the words of a file.
      const lines = await inBatches(HASH, 6 * 3, words);
      return lines.map((line) => [relative(line.slice(64)), line.slice(0, 64)]);
    },
  };
}

async function* parseListing(output: AsyncIterable<Buffer>): AsyncIterable<FileEntry[]> {
  const decoder = new StringDecoder('utf8');
  let rest = '';
  try {
    for await (const chunk of output) {
      const lines = (rest + decoder.write(chunk)).split(END);
      rest = lines.pop() ?? '';
      if (lines.length > 0) yield lines.map(parseEntry);
    }
  } catch (error) {
    if (!(error instanceof ScriptError && error.isOnlyVanished)) throw error;
  }
}

const ENTRY = /^(.)\S* (\d+) (\d+) (\d+) (\d+) (\S+) \.\/?/;

/** Parses `f 33 33 644 1024 1767225600 ./a/b`. */
function parseEntry(line: string): FileEntry {
  const [start = '', type, uid, gid, mode = '', bytes, mtime] = ENTRY.exec(line) ?? [];
  return [
    line.slice(start.length),
    type === 'd' ? null : Number(bytes),
    Number(mtime),
    type === 'l' ? SYMLINK : [Number(uid), Number(gid), Number.parseInt(mode, 8)],
  ];
}
