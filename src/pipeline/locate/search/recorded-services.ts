// Finds out for `init` which services production's manifest records: their drills need no fixed minimums.
import { isNamedAsManifest } from '../../../sources/manifest-name.ts';
import type { RecoveryPoint } from '../../../sources/store.ts';
import type { ServiceRecord } from '../../verify/production/manifest/format.ts';
import { judgeManifests } from '../manifests/judge.ts';
import { readClosest } from '../manifests/read-files.ts';
import type { Files } from './folders.ts';
import type { Stored } from './tars.ts';

/** All projects of a machine ask about the same files. */
const known = new WeakMap<Files, Promise<ServiceRecord[]>>();

/** A manifest that is damaged or stale does not count. @param last the newest recovery point: an archive may have its manifest beside it */
export async function findRecordedServices(
  night: Files,
  inTars: readonly Stored[],
  last: RecoveryPoint,
): Promise<ServiceRecord[]> {
  const readNight = async (): Promise<ServiceRecord[]> => {
    const { beside: point } = last;
    const beside = point ? Array.from(await point.list(['/']), (file) => ({ point, file })) : [];
    return [...(await readServices(night.values(), last)), ...(await readServices(beside, last))];
  };
  const ofNight = known.get(night) ?? readNight();
  known.set(night, ofNight);
  return [...(await ofNight), ...(await readServices(inTars, last))];
}

async function readServices(files: Iterable<Stored>, last: RecoveryPoint): Promise<ServiceRecord[]> {
  const named = Iterator.from(files)
    .filter(({ file }) => file.type === 'file' && isNamedAsManifest(file.path))
    .toArray();
  // A plain directory has no time of its own.
  const takenAt = Number(last.takenAt ?? Math.max(...named.map(({ file }) => file.changedAt)));
  // The drill reports why they can't be read.
  const read = await readClosest(
    named.map((one) => ({ ...one, prefix: '', takenAt })),
    takenAt,
  ).catch(() => []);
  return judgeManifests(read, { nodes: [], until: undefined }).usable.flatMap(
    ({ manifest }) => manifest.services,
  );
}
