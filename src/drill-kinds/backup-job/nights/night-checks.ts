// The checks of a job over several nights. They come before the comparison, since they name the cause of its differences.
import type { Check } from '../../../model/check.ts';
import { notChecked } from '../../../model/observation.ts';
import { isLocalVolume } from '../../../pipeline/deploy/shared-storage.ts';
import type { PlannedStore } from '../../../pipeline/backup/storage/plan-storage.ts';
import { failureShows } from '../../../pipeline/verify/baseline/job/nights/failure-shows.ts';
import {
  listMarkers,
  secondNightRestored,
} from '../../../pipeline/verify/baseline/job/nights/second-night.ts';
import {
  type NodeStore,
  storageSurvives,
} from '../../../pipeline/verify/baseline/job/nights/storage-survives.ts';
import { found } from '../../../pipeline/verify/baseline/job/nights/wording.ts';
import type { Snapshot } from '../../../pipeline/verify/baseline/job/snapshot.ts';
import { type DataMount, labelOf } from '../../../pipeline/verify/baseline/stack/data-mounts.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { hostPathOf } from '../../../project/mounts/host-paths.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { once } from '../../../support/once.ts';
import type { JobDrill } from '../read-job.ts';
import type { AfterDisaster } from '../strike.ts';
import { outerOf, storeOf } from './good-backup.ts';

/** Returns them, followed by the checks of the comparison. @param snapshot all data after the recovery */
export function withNightChecks(
  struck: AfterDisaster,
  snapshot: Snapshot,
  compared: readonly Check[],
): readonly Check[] {
  const { drill, backup, whole, groups, lostNodes } = struck.recovery;
  const names = groups.flatMap(({ group }) => group.targets);
  const restored = backup.found.stored.filter(({ target }) => whole ?? names.includes(target.name));
  if (restored.length === 0) return compared;

  const checks = compared.map((check) => ({ ...check, observe: once(() => check.observe()) }));
  const { refusedBy, secondNight, jobPlaces } = backup;
  const untouched =
    secondNight?.untouched.filter(({ subject }) => restored.some(({ target }) => target.name === subject)) ??
    [];
  const copies = backup.data.mounts
    .filter(({ targets }) =>
      restored.some(
        ({ target, item }) =>
          targets.some(({ name }) => name === target.name) &&
          outerOf(item).file.type === 'directory' &&
          storeOf(target).field === 'directory',
      ),
    )
    .map(({ name }) => name);
  const lost = {
    hasNode: jobPlaces.some(({ node }) => lostNodes.includes(node)),
    mounts: whole ? drill.layout.onDisks : groups.flatMap(({ group }) => group.mounts),
  };
  // A failure of the job loses no machine. It only restores on new nodes.
  const stores = (struck.failure.isOfJob ? [] : drill.storage.stores)
    .filter(({ copy }) => restored.some(({ target }) => storeOf(target).copy === copy))
    .flatMap((store) => describeStore(store, drill, lost));
  return [
    ...(stores.length > 0 ? [storageSurvives(stores, drill.read.drill['copied-away'])] : []),
    ...(refusedBy ? [failureShows(refusedBy, () => findLoss(struck, snapshot, checks))] : []),
    ...(drill.job.loops.length > 0 ? [withoutExitCode(drill.job.loops)] : []),
    secondNightRestored(secondNight && { ...backup, ...secondNight, untouched, copies, restored: snapshot }),
    ...checks,
  ];
}

const withoutExitCode = (loops: readonly ServiceFacts[]): Check => ({
  ...failureShows([], async () => undefined),
  observe: async () =>
    notChecked(found('loop-has-no-exit-code', { services: loops.map(({ name }) => name) })),
});

/** Returns nothing for a store that the failure has not reached. */
function describeStore(
  { address, location }: PlannedStore,
  { read: { stacks } }: JobDrill,
  lost: { readonly hasNode: boolean; readonly mounts: readonly DataMount[] },
): NodeStore[] {
  if (location.kind !== 'volume' && location.kind !== 'path') return [];
  const around = lost.mounts.find(({ source }) =>
    location.kind === 'path' ? isWithin(location.path, source) : location.volume === source,
  );
  if (around) return [{ address, place: `inside the application's own ${labelOf(around)}` }];
  if (!lost.hasNode) return [];
  const path = location.kind === 'path' ? location.path : boundPathOf(stacks, location.volume);
  const isLocal =
    location.kind === 'path'
      ? isWithin(location.path, '/var/lib/docker')
      : isLocalVolume(stacks, location.volume);
  if (isLocal) return [{ address, place: 'a local volume' }];
  const isInProject = stacks.some(
    ({ workTree }) => workTree !== undefined && path !== undefined && isWithin(path, workTree),
  );
  return [{ address, place: isInProject ? 'a directory of the project' : undefined }];
}

const boundPathOf = (stacks: readonly StackFacts[], name: string): string | undefined =>
  stacks.flatMap(({ volumes }) => volumes.filter(({ fullName }) => fullName === name)).map(hostPathOf)[0];

/** Returns the first thing that the backup of the last night lacks. */
async function findLoss(
  { recovery, lastMarker }: AfterDisaster,
  snapshot: Snapshot,
  checks: readonly Check[],
): Promise<string | undefined> {
  for (const check of checks.filter(({ kind }) => kind === 'no-live-copy' || kind?.startsWith('baseline-'))) {
    const seen = await check.observe();
    const fault = seen.reasons?.find(({ is }) => is === 'fault');
    if (fault) return fault.text;
  }
  const servers = listMarkers({ ...recovery.backup.data, mounts: [] }, snapshot);
  const [old] = [...servers].find(([, ids]) => ids.length > 0 && !ids.includes(lastMarker)) ?? [];
  return old && `${old} has the data of an earlier night`;
}
