// Puts back the compose files, `.env` and the files of secrets that the drill takes from the backup.
import { createReadStream, statSync } from 'node:fs';
import { posix } from 'node:path';
import type { BackedUpFile } from '../../project/compose/facts.ts';
import type { Machine } from '../machine/machine.ts';
import { runScript } from '../machine/run-script.ts';
import { filesToPutBack } from '../plan/project-files.ts';
import type { RestorePlan } from '../plan/plan.ts';

/** It gets its name when it is whole, and never takes the place of another file. */
const PUT = `cd /parent
part=.swarm-drill-unfinished
rm --force $part
(umask 077; cat >$part)
[ "$(stat --format=%s $part)" = "$4" ]
chown "$2" $part
chmod "$3" $part
if [ -e "$1" ]; then cmp $part "$1"; rm $part; else mv --no-clobber --no-target-directory -- $part "$1"; fi`;

export async function putBackFiles({ request, places, placement }: RestorePlan): Promise<void> {
  for (const file of filesToPutBack(request, places)) await putBack(placement.machines[0], file);
}

async function putBack(
  machine: Machine,
  { path, here, uid, gid, mode, isMounted }: BackedUpFile,
): Promise<void> {
  const [user, group] = [process.getuid?.() ?? 0, process.getgid?.() ?? 0];
  // Compose runs as this user, and reads all files that it does not mount.
  const owner = user === 0 || isMounted ? `${uid}:${gid}` : `${user}:${group}`;
  await runScript(machine, {
    purpose: `put back ${path}`,
    text: PUT,
    args: [posix.basename(path), owner, (mode & 0o777).toString(8), String(statSync(here).size)],
    writes: { '/parent': posix.dirname(path) },
    input: createReadStream(here),
  });
}
