// Writes the compose files, `.env` and the files of secrets to the machine: those of the backup, and those of this computer if it is remote.
import { statSync } from 'node:fs';
import { open } from 'node:fs/promises';
import { posix } from 'node:path';
import type { BackedUpFile } from '../../project/compose/facts.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { labFailure, reasonOf } from '../../support/errors.ts';
import { currentSignal } from '../../support/trace.ts';
import type { Machine } from '../machine/machine.ts';
import { hasPath, runScript } from '../machine/run-script.ts';
import { filesToCopy, filesToPutBack } from '../plan/project-files.ts';
import type { RestorePlan } from '../plan/plan.ts';

/** It gets its name when it is whole, and never takes the place of another file. Prints a line if the existing one differs. */
export const PUT = `cd /parent
if [ -e "$1" ] || [ -L "$1" ]; then cmp --silent -- - "./$1" || echo differs; cat >/dev/null; exit; fi
part=.swarm-drill-unfinished
trap 'rm --force $part' EXIT
rm --force $part
(umask 077; cat >$part)
[ "$(stat --format=%s $part)" = "$4" ]
chown "$2" $part
chmod "$3" $part
mv --no-clobber --no-target-directory -- $part "$1"`;

export async function putBackFiles({ request, places, placement }: RestorePlan): Promise<void> {
  const [uid, gid] = [process.getuid?.() ?? 0, process.getgid?.() ?? 0];
  for (const file of filesToPutBack(request, places))
    await put(placement.machines[0], file, uid === 0 ? ownerOf(file) : `${uid}:${gid}`);
}

/**
 * Copies the files of Compose projects to a remote machine. The restore itself does not need them there, so a failure is only a remark.
 * @param createPlaces runs between the directories and the files: it copies a mounted directory only if that is missing
 * @returns what copies the files inside of restore targets. Call it after those are filled: the backup's version has the right owner
 */
export async function copyProjectFiles(
  {
    request,
    places,
    placement: {
      machines: [machine],
    },
  }: RestorePlan,
  createPlaces: () => Promise<unknown>,
  onRemark: (remark: string) => void,
): Promise<() => Promise<void>> {
  const files = await filesToCopy(request, machine);
  const remark = (error: unknown): void => {
    currentSignal().throwIfAborted();
    onRemark(reasonOf(error));
  };
  const user = files.length === 0 ? ROOT : await findLogin(machine).catch(() => ROOT);
  const directories = [...new Set(files.flatMap(({ path }) => parentsOf(path)))].filter(
    (path) => !places.some(({ source, role }) => role !== 'host' && isWithin(path, source)),
  );
  for (const path of directories) await createDirectory(machine, path, user).catch(remark);
  await createPlaces();
  const copy = async (some: readonly BackedUpFile[] = []): Promise<void> => {
    for (const file of some) await put(machine, file, user).catch(remark);
  };
  const { inside, outside } = Object.groupBy(files, ({ path }) =>
    places.some(({ source, role }) => role === 'data' && isWithin(path, source)) ? 'inside' : 'outside',
  );
  await copy(outside);
  return () => copy(inside);
}

const ROOT = '0:0';

const ownerOf = ({ uid, gid }: BackedUpFile): string => `${uid}:${gid}`;

/** Returns them from the top down, without `/`. */
function parentsOf(path: string): string[] {
  const parent = posix.dirname(path);
  return parent === '/' ? [] : [...parentsOf(parent), parent];
}

/** Returns `uid:gid` of the user in an ssh address, and else of root. On a rootless engine, that user is root in containers. */
async function findLogin(machine: Machine): Promise<string> {
  const name = URL.parse(machine.address)?.username;
  if (!name || machine.info.SecurityOptions?.includes('name=rootless')) return ROOT;
  const ids = await runScript(machine, {
    purpose: `look up the user ${name}`,
    text: `awk -F : -v name="$1" '$1 == name { print $3 ":" $4; exit }' /passwd`,
    args: [decodeURIComponent(name)],
    reads: { '/passwd': '/etc/passwd' },
  });
  return ids.trim() || ROOT;
}

/** A private directory may be all that protects the file of a secret. */
async function createDirectory(machine: Machine, path: string, user: string): Promise<void> {
  if (await hasPath(machine, path)) return;
  await runScript(machine, {
    purpose: `create ${path}`,
    text: 'chmod "$2" /place; chown "$1" /place',
    args: [user, (0o700 | ((statSync(path).mode & 0o005) * 0o011)).toString(8)],
    writes: { '/place': path },
  });
}

/** @param user who runs Compose there, which reads all files that it does not mount @throws DrillError `script-failed` */
async function put(machine: Machine, file: BackedUpFile, user: string): Promise<void> {
  const { path, here, mode, isMounted } = file;
  await using source = await open(here);
  const differs = await runScript(machine, {
    purpose: `write ${path}`,
    text: PUT,
    args: [
      posix.basename(path),
      isMounted ? ownerOf(file) : user,
      (mode & 0o777).toString(8),
      String(statSync(here).size),
    ],
    writes: { '/parent': posix.dirname(path) },
    input: source.createReadStream(),
  });
  if (differs)
    throw labFailure(
      `${path} already exists on ${machine.name}, and differs from the file that the restore uses. It stays as it is`,
      { code: 'script-failed' },
    );
}
