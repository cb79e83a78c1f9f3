// Restores the files of one entry on a real machine, where its directory may be complete already, or contain paths that must stay.
import { posix } from 'node:path';
import { homeOf, type Session } from '../../pipeline/deploy/session.ts';
import type { FilesTarget } from '../../project/drill-file/targets.ts';
import { type Arrived, compareArrived } from '../../pipeline/restore/files.ts';
import { putFiles } from '../../pipeline/restore/bring-files.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { addCommitted, merge } from '../aside/move-data.ts';
import type { Helper } from '../machine/helper.ts';
import type { RestoreRequest } from '../plan/request.ts';
import { backupIdOf, keyInRun, plainFilesOf } from '../plan/leftovers.ts';
import { locate } from '../plan/places.ts';
import type { SeenMachine, SeenPlace } from '../plan/survey.ts';

export interface Destination {
  readonly helper: Helper;
  readonly seen: SeenMachine;
  /** The targets that have the files of this backup already. */
  readonly complete: readonly SeenPlace[];
}

interface Filling {
  readonly request: RestoreRequest;
  readonly session: Session;
  readonly destinations: readonly Destination[];
  readonly onRemark: (remark: string) => void;
}

const STAGING = '.swarm-drill-incoming';

/** What it returns was measured in this run, also for files that an earlier one has restored. */
export async function restoreFiles(filling: Filling, one: StoredTarget<FilesTarget>): Promise<Arrived> {
  const { request, session, destinations } = filling;
  const { target, item } = one;
  const node = homeOf(session, target.services);
  const destination = destinations.find(({ seen }) => seen.machine.name === node.name) as Destination;
  const { helper, seen, complete } = destination;
  const place = seen.places.find(({ entries }) => entries.includes(target.name));
  // A volume in memory.
  if (!place) return putFiles(session, one);
  const key = keyInRun(seen.machine, place, one);
  const measured = request.restoredInThisRun?.get(key);
  const isComplete = complete.some(({ source }) => source === place.source);
  if (isComplete && measured) return measured;
  const arrived = isComplete
    ? await compareArrived({ swarm: session.swarm, node, name: target.source }, item.entries)
    : await putAround(filling, destination, place, one);
  if (plainFilesOf(request, place)) {
    await addCommitted(helper, place.source);
    await recordFilled(helper, place, arrived.differences.length === 0 ? backupIdOf(one) : '');
    request.restoredInThisRun?.set(key, arrived);
  }
  return arrived;
}

/** If the directory has paths that stay, such as the compose file, the backup is unpacked and compared below it, and then merged. */
async function putAround(
  { session, onRemark }: Filling,
  { helper, seen }: Destination,
  place: SeenPlace,
  one: StoredTarget<FilesTarget>,
): Promise<Arrived> {
  const { target } = one;
  const directory = locate(target.source, seen.needed);
  const keep = place.keep
    .map((path) => posix.join(place.source, path))
    .filter((path) => isWithin(path, directory))
    .map((path) => posix.relative(directory, path));
  if (keep.length === 0) return putFiles(session, one);
  const staging = posix.join(directory, STAGING);
  const arrived = await putFiles(session, { ...one, target: { ...target, source: staging } });
  const differing = await merge(helper, staging, keep);
  if (differing.length > 0)
    onRemark(
      `${target.name}: kept this machine's ${differing.join(', ')}. The backup's version differs, and was set aside`,
    );
  return arrived;
}

/** @param backup empty if the next attempt has to restore it again */
async function recordFilled(helper: Helper, { source, contents }: SeenPlace, backup: string): Promise<void> {
  const identity = helper.record.claims[source]?.identity ?? contents?.identity ?? '';
  const clock = await helper.readClock();
  await helper.write({ filled: { ...helper.record.filled, [source]: { identity, backup, ...clock } } });
}
