// Fills the empty restore targets.
import { dataStoreOf } from '../../databases/recognise.ts';
import { ignoreNotFound, isConflict } from '../../lab/engine/errors.ts';
import { listOfService } from '../../lab/swarm/service/containers.ts';
import { isAlive } from '../../pipeline/deploy/containers.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import { restoreData, type RestoreOptions } from '../../pipeline/restore/restore-stacks.ts';
import type { RestoredData } from '../../pipeline/restore/restored-data.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { step } from '../../support/trace.ts';
import { addCommitted, claim } from '../aside/move-data.ts';
import type { RealDeployment } from '../deploy/real-deployment.ts';
import { ENGINE_DISK } from '../machine/look.ts';
import type { Machine } from '../machine/machine.ts';
import type { RealSwarm } from '../machine/real-swarm.ts';
import { runScript } from '../machine/run-script.ts';
import type { Place } from '../plan/places.ts';
import type { MachinePlan, RestorePlan } from '../plan/plan.ts';
import { createPlaces } from './create-places.ts';
import { copyProjectFiles } from './project-files.ts';
import { type Destination, restoreFiles } from './restore-files.ts';

export type FillingOptions = Pick<RestoreOptions, 'limit' | 'onArtifact' | 'hasDigests' | 'checksAtRest'>;

export async function fill(
  plan: RestorePlan,
  session: Session & { readonly swarm: RealSwarm },
  destinations: readonly Destination[],
  options: FillingOptions,
): Promise<RestoredData> {
  const { request } = plan;
  const { swarm } = session;
  // With `--only`, a service that does not start needs nothing.
  const isUsed = ({ role, services }: Place): boolean =>
    role === 'data' || services.some((one) => !request.leftOut.has(one));
  const create = (isWanted: (place: Place) => boolean): Promise<unknown> =>
    Promise.all(
      destinations.map(({ seen: { machine, needed } }) =>
        createPlaces(request, machine, swarm.node(machine.name), needed.filter(isUsed).filter(isWanted)),
      ),
    );
  const targets = destinations.flatMap(({ seen }) => seen.places);
  // The backup may bring these, also as files.
  const isInner = ({ source, role }: Place): boolean =>
    role === 'other' && targets.some((outer) => source !== outer.source && isWithin(source, outer.source));
  const remarks: string[] = [];
  const onRemark = (remark: string): void => void remarks.push(remark);
  const copyOthers = await copyProjectFiles(plan, () => create((place) => !isInner(place)), onRemark);
  await Promise.all([
    ...plan.machines.map((one) => reachDirectly(one, swarm)),
    ...destinations.map(({ helper, seen }) =>
      claim(
        helper,
        seen.places.filter(({ isShare, has }) => !isShare && has !== 'shared'),
      ),
    ),
  ]);

  const restored = await restoreData(session, request.found, {
    ...options,
    restoreFiles: (one) => restoreFiles({ request, session, destinations, onRemark }, one),
    beforeServers: (unfilled) =>
      create((place) => isInner(place) && !unfilled.some((outer) => isWithin(place.source, outer))),
  });
  // A directory that is recorded as filled has its committed files already.
  for (const { helper, seen } of destinations)
    for (const { source } of seen.places)
      if (!Object.hasOwn(helper.record.filled, source)) await addCommitted(helper, source);
  await create(isInner);
  await copyOthers();
  return { ...restored, differences: [...remarks, ...restored.differences] };
}

/** Where it can, the backup tool writes into a volume by itself. */
async function reachDirectly({ machine, disks }: MachinePlan, swarm: RealSwarm): Promise<void> {
  for (const [source, disk] of disks) {
    const directory = source === ENGINE_DISK ? undefined : await machine.directoryOf(source, disk);
    if (directory !== undefined) swarm.reachDirectly(machine.name, source, directory);
  }
}

/** Removes the copies of backups that this run has made for tools to read in their services. */
export async function dropCopies(
  { request, places, placement }: RestorePlan,
  deployment: RealDeployment,
): Promise<void> {
  for (const target of request.targets) {
    if (target.kind !== 'load' || !target.copy) continue;
    const { volume } = target.copy;
    const [machine = placement.machines[0]] = placement.allowed.get(target.service.fullName) ?? [];
    if (!(await ignoreNotFound(machine.engine.volumes.inspect(volume)))) continue;
    await step(`remove the copy of the backup from ${target.name}`, async () => {
      await runScript(machine, {
        purpose: `empty ${volume}`,
        text: 'find /copy -xdev -mindepth 1 -delete',
        writes: { '/copy': volume },
      });
      // Without a volume of its own, the server has the data only as long as this container.
      if (!places.some(({ entries }) => entries.includes(target.name))) return;
      if (await isBoundToContainer(machine, target.service)) return;
      await deployment.unmount(target.service, volume);
      await machine.engine.volumes.remove(volume).catch((error: unknown) => {
        // Compose passes it on to the new container if the image wants a volume there.
        if (!isConflict(error)) throw error;
      });
    });
  }
}

/** Without `hostname` in the compose file, Docker names the host after the container. A template may name it after the task. */
async function isBoundToContainer({ engine }: Machine, service: ServiceFacts): Promise<boolean> {
  if (!dataStoreOf(service)?.dependsOnHostname) return false;
  const running = (await listOfService(engine, service.fullName)).filter(isAlive);
  const inspections = await Promise.all(running.map(({ Id }) => engine.containers.inspect(Id)));
  return inspections.some(({ Id, Config: { Hostname, Labels } }) => {
    const task = Labels['com.docker.swarm.task.id'];
    return Id.startsWith(Hostname) || (task !== undefined && Hostname.includes(task));
  });
}
