// What the plan says of compose files that come from the backup. Docker reads them on this computer, so that has to be the new machine.
import { lstatSync, readFileSync } from 'node:fs';
import type { BackedUpFile } from '../../project/compose/facts.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { commandLine } from '../../support/program/shell.ts';
import type { Machine } from '../machine/machine.ts';
import type { RestoreRequest } from './request.ts';
import type { Place } from './places.ts';
import { ok, type Row, stop } from './row.ts';

/** Leaves out those in a folder that the backup fills. */
export const filesToPutBack = ({ stacks }: RestoreRequest, places: readonly Place[]): BackedUpFile[] =>
  stacks
    .flatMap(({ backedUp }) => backedUp?.files ?? [])
    .filter(
      ({ path }) => !places.some(({ entries, source }) => entries.length > 0 && isWithin(path, source)),
    );

export function judgeProjectFiles(
  request: RestoreRequest,
  places: readonly Place[],
  machine: Machine,
): Row[] {
  const files = filesToPutBack(request, places);
  // A file that differs on such a machine stops the restore when it is put back.
  if (files.length === 0 || machine.hasOwnCli) return [];
  if (!machine.address.startsWith('unix:') && machine.selector !== '')
    return [
      stop(
        machine.name,
        'is a remote machine, but swarm-drill can restore the compose files from the backup only to the machine that it runs on',
        'Copy the drill file to the remote machine, and run the restore there.',
      ),
    ];
  const others = files.filter(isOtherHere).map(({ path }) => path);
  if (others.length === 0) return [ok('from the backup', files.map(({ path }) => path).join(', '))];
  return others.map((path) =>
    stop(
      path,
      'already exists, and differs from the file in the backup',
      `Rename the existing file: ${commandLine(['mv', path, `${path}.before`])}`,
    ),
  );
}

/** One that this user can't read is compared when it is put back. */
function isOtherHere({ path, here }: BackedUpFile): boolean {
  try {
    return !lstatSync(path).isFile() || !readFileSync(path).equals(readFileSync(here));
  } catch {
    return false;
  }
}
