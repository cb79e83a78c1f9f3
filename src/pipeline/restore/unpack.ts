// Fills a volume with what a tool unpacks. Tools create whole paths: they unpack into a folder of the volume, and what was wanted is moved up.
import { renameSync } from 'node:fs';
import { readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import type { Packed } from '../../sources/store.ts';
import { runProgram } from '../../support/program/command.ts';

const FOLDER = '.swarm-drill-unpacked';
/** By default, tar extracts only `user.*`. `--acls` alone loses an ACL that names a user who is unknown here. SELinux labels belong to the machine. */
const ATTRIBUTES = ['user.*', 'security.capability', 'system.posix_acl_*'];
const KEEP = `--same-permissions --numeric-owner --acls --xattrs ${ATTRIBUTES.map((name) => `'--xattrs-include=${name}'`).join(' ')}`;

/** A symlink on the way to the wanted directory, or in place of the temporary tar, would lead to files of this machine. */
const REFUSE_LINKS = `
refuse() { echo "$*" >&2; exit 1; }
path=./$2
while [ "$path" != . ]; do
  [ ! -L "$1/${FOLDER}/$path" ] || refuse "\${path#.} is a symbolic link in the backup: name the directory that it points to"
  path=\${path%/*}
done
path=$1/${FOLDER}/$2/${FOLDER}.tar
[ ! -L "$path" ] && [ ! -e "$path" ] || refuse "${FOLDER}.tar is a reserved name: exclude it from the backup"`;

/**
 * $1 is the volume, $2 the path of the wanted directory below the folder. Its owner, mode, attributes and time become those of the volume, which
 * changes last: the time of a directory is that of its last change.
 */
const NOTE_TOP = `
cd "$1/${FOLDER}/$2"
rm -f "$1/${FOLDER}.tar"
tar --create --file="$1/${FOLDER}.tar" --format=posix --no-recursion ${KEEP} .`;
const TAKE_TOP = `
cd "$1"
exec 3<${FOLDER}.tar
rm -r ${FOLDER} ${FOLDER}.tar
tar --extract --file=- ${KEEP} <&3`;

/** Not with `mv`: each user of the machine could read the names of the files in its arguments. */
const MOVE_UP = `
python3 -I -S -c 'import os, sys
for name in os.listdir(): os.rename(name, os.path.join(sys.argv[1], name))' "$1"`;

/** New folders inherit the setgid bit, and tar leaves it on those with mode 700. */
const ENTER = `
mkdir "$volume/${FOLDER}"
cd "$volume/${FOLDER}"
chmod -f g-s . || true`;

/**
 * Some tools have no entry for the directory itself. tar stops at the end of the archive, but only the end of the input shows that the tool
 * has succeeded, and gets the restore recorded with its warnings.
 */
const UNPACK = `
volume=$1 root=$2 owner=$3 mode=$4 time=$5
shift 5
${ENTER}
tar --extract --file=- ${KEEP} -- "$@"
cat >/dev/null
set -- "$volume" "$root"
${REFUSE_LINKS}
if [ "$mode" ]; then chown "$owner" "./$root"; chmod "$mode" "./$root"; touch --date="$time" "./$root"; fi`;

/** Returns the command that fills a volume from the tar in its standard input. */
export const unpackCommand = (volume: string, { root, members, self }: Packed): string[] => [
  ...['sh', '-ec', UNPACK + NOTE_TOP + MOVE_UP + TAKE_TOP, 'sh', volume, root],
  ...(self
    ? [`${self.uid}:${self.gid}`, self.mode.toString(8), new Date(self.changedAt).toISOString()]
    : ['', '', '']),
  ...members,
];

/** The tool ends when the input does, and with its first errors: restic would go on when the disk is full. */
const RUN_TOOL = `
volume=$1 root=$2
shift 2
${ENTER}
IFS= read -r -d '' secret
{ cat; exit 1; } <&0 &
(export "$secret"; "$@" 2>&1 | head -n 3) &
wait -n
set -- "$volume" "$root"`;

/** Returns the command of a container that fills a volume with a tool. Its input is `NAME=value\0` for that tool, and has to stay open. */
export const toolCommand = (volume: string, { root }: Packed, tool: readonly string[]): string[] => [
  'bash',
  '-eo',
  'pipefail',
  '-c',
  RUN_TOOL + REFUSE_LINKS + NOTE_TOP + MOVE_UP + TAKE_TOP,
  'bash',
  volume,
  root,
  ...tool,
];

/** Returns the command that removes what a tool has unpacked before it failed. */
export const discardCommand = (volume: string): string[] => ['rm', '-rf', `${volume}/${FOLDER}`];

/** Fills a directory of this machine. @param unpack has a tool unpack into an empty folder; if it fails, nothing stays */
export async function fillDirectory(
  directory: string,
  { root }: Packed,
  unpack: (folder: string) => Promise<void>,
): Promise<void> {
  const folder = join(directory, FOLDER);
  try {
    await runProgram('sh', ['-ec', `volume=$1${ENTER}`, 'sh', directory]);
    await unpack(folder);
    await runProgram('sh', ['-ec', REFUSE_LINKS + NOTE_TOP, 'sh', directory, root]);
    await moveEntries(join(folder, root), directory);
    await runProgram('sh', ['-ec', TAKE_TOP, 'sh', directory]);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
}

/** Handing each to another thread takes several times as long as moving it. */
const MOVED_AT_ONCE = 100;

/** With names as bytes: not each of them is UTF-8. */
async function moveEntries(from: string, to: string): Promise<void> {
  const pathIn = (folder: string, name: Buffer): Buffer => Buffer.concat([Buffer.from(`${folder}/`), name]);
  for (const [index, name] of (await readdir(from, { encoding: 'buffer' })).entries()) {
    renameSync(pathIn(from, name), pathIn(to, name));
    if (index % MOVED_AT_ONCE === 0) await setImmediate();
  }
}
