// Fills the empty places with the code of a drill, and writes down each entry that is complete.
import { ignoreNotFound, isConflict } from '../../lab/engine/errors.ts';
import type { Session } from '../../own-backup/deploy/session.ts';
import type { StoredTarget } from '../../own-backup/locate/find-stored.ts';
import { isWithin } from '../../own-backup/places/project.ts';
import { restoreData } from '../../own-backup/restore/restore-stacks.ts';
import type { RestoredEntry } from '../../own-backup/restore/restored-data.ts';
import type { Seconds } from '../../support/clock.ts';
import { step } from '../../support/trace.ts';
import type { RealDeployment } from '../deploy/real-deployment.ts';
import type { Helper } from '../machine/helper.ts';
import type { RealSwarm } from '../machine/real-swarm.ts';
import { describeBackup } from '../plan/job.ts';
import { machinesOf } from '../plan/placement.ts';
import type { Place } from '../plan/places.ts';
import type { MachinePlan, Plan } from '../plan/plan.ts';
import { createPlaces } from './create-places.ts';
import { emptyPlace } from './make-way.ts';

/** @param helper that of the first machine @returns what did not come back as it is in the store, one sentence each */
export async function fill(
  plan: Plan,
  session: Session & { readonly swarm: RealSwarm },
  helper: Helper,
  limit: Seconds,
): Promise<string[]> {
  const { job, places, placement } = plan;
  const { swarm } = session;
  const create = (wanted: readonly Place[]): Promise<unknown> =>
    Promise.all(
      placement.machines.map((machine) =>
        createPlaces(
          job,
          machine,
          swarm.node(machine.name),
          wanted.filter((place) => machinesOf(place, placement).includes(machine)),
        ),
      ),
    );
  // The backup may bring these, also as files.
  const inner = places.filter((place) =>
    places.some((outer) => outer !== place && outer.role === 'data' && isWithin(place.source, outer.source)),
  );
  await create(places.filter((place) => !inner.includes(place)));
  await Promise.all(plan.machines.map((one) => reachDirectly(one, swarm)));

  const stored = job.found.stored.filter(({ target }) => !(target.name in helper.record.entries));
  const note = (done: Iterable<readonly [string, RestoredEntry]>): Promise<void> => {
    const backupOf = (name: string): string =>
      describeBackup(stored.find(({ target }) => target.name === name) as StoredTarget);
    const added = [...done].map(([name, entry]) => [name, { backup: backupOf(name), entry }] as const);
    return helper.write({ entries: { ...helper.record.entries, ...Object.fromEntries(added) } });
  };
  const remarks: string[] = [];
  const { entries, differences } = await restoreData(
    session,
    { ...job.found, stored },
    {
      limit,
      onArtifact: ({ name, warnings = [] }) => remarks.push(...warnings.map((text) => `${name}: ${text}`)),
      // They are for the evidence of drills.
      hasDigests: false,
      onFiles: (name, entry) => note([[name, entry]]),
      beforeServers: (unfilled) =>
        create(inner.filter(({ source }) => !unfilled.some((outer) => isWithin(source, outer)))),
    },
  );
  await create(inner);
  await note(entries);
  return [...remarks, ...differences];
}

/** As in the embedded lab, root lets the backup tool write by itself. */
async function reachDirectly({ machine, disks }: MachinePlan, swarm: RealSwarm): Promise<void> {
  for (const [source, { isHere }] of disks) {
    if (!isHere) continue;
    const volume = source.startsWith('/') ? undefined : await machine.engine.volumes.inspect(source);
    // Other volumes are mounted only while a container runs.
    const isPlain = !volume || (volume.Driver === 'local' && volume.Options?.['device'] === undefined);
    // With the slash, `find` follows a link to a folder.
    if (isPlain) swarm.reachDirectly(machine.name, source, `${volume?.Mountpoint ?? source}/`);
  }
}

/** Removes the copies of backups that tools have read in their services. */
export async function dropCopies(
  { job, places, placement }: Plan,
  deployment: RealDeployment,
): Promise<void> {
  for (const target of job.targets) {
    if (target.kind !== 'load' || !target.copy) continue;
    const { volume } = target.copy;
    const [machine = placement.machines[0]] = placement.allowed.get(target.service.fullName) ?? [];
    if (!(await ignoreNotFound(machine.engine.volumes.inspect(volume)))) continue;
    await step(`remove the copy of the backup from ${target.name}`, async () => {
      await emptyPlace(machine, { source: volume, isFile: false });
      // Without a volume of its own, the server has the data only as long as this container.
      if (!places.some(({ entries }) => entries.includes(target.name))) return;
      await deployment.unmount(target.service, volume);
      await machine.engine.volumes.remove(volume).catch((error: unknown) => {
        // Compose passes it on to the new container if the image wants a volume there.
        if (!isConflict(error)) throw error;
      });
    });
  }
}
