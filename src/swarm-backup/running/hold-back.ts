// Holds back the backup sidecars of a restored swarm, and the services that would start on new, empty volumes, and says how to start them.
import type { Member, ServiceInspection, ServiceSpec } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { editMember } from '../../lab/swarm/membership.ts';
import { editService } from '../../lab/swarm/service/edit-service.ts';
import { holdService, startConstraint, startLabel, withHold } from '../../lab/swarm/service/hold.ts';
import { eligibleNodes } from '../../lab/swarm/service/placement.ts';
import { newestPerSlot, readProgress, type ServiceProgress } from '../../lab/swarm/service/task-progress.ts';
import { waitUntil } from '../../support/poll.ts';
import { commandLine } from '../../support/program/shell.ts';
import type { Manager } from '../engine/manager.ts';
import type { Missing, Sidecars } from './containers.ts';
import { isPerSlot, localVolumesOf, lookAtVolume, volumeName, type VolumesHere } from './local-volumes.ts';
import { isPaused, resumeNodes } from './paused-nodes.ts';

/** Where the local volumes of a service are. */
interface DataPlacement {
  readonly service: ServiceInspection;
  readonly isMissingHere: boolean;
  /** Ids of the nodes on which its tasks last ran with their data. */
  readonly homes: readonly string[];
}

/**
 * Holds back each sidecar, and each service that has lost a local volume, here or with another node, and then resumes the paused nodes.
 * A service may still run on the nodes that have its data, so the tasks of a surviving node go on. A sidecar runs nowhere: on any node,
 * it could dump a database that is empty.
 * @returns what a person should know, one sentence each
 */
export async function holdBack(manager: Manager, here: VolumesHere, sidecars: Sidecars): Promise<string[]> {
  const { engine } = manager;
  const self = here.manifest.node.id;
  const [all, members] = await Promise.all([readProgress(engine), engine.nodes.list()]);
  const others = all.filter(({ service }) => !sidecars.has(service.Spec.Name));
  const found = await Promise.all(others.map((one) => locateData(manager, one, members, here)));
  const undecided = new Set(found.filter((one) => one !== undefined));
  const notes: string[] = [];
  for (const { service } of all.filter((one) => !others.includes(one)))
    notes.push(...(await hold(engine, { service, homes: [] }, members, self)));
  const decide = async () => {
    const now = await engine.nodes.list();
    const awaited = new Set<string>();
    for (const data of undecided) {
      const away = now.filter(({ ID, Status }) => data.homes.includes(ID) && Status.State !== 'ready');
      // Swarm gives a node some 30 s to reconnect.
      const unknown = away.filter(({ Status }) => Status.State === 'unknown');
      for (const { Description } of unknown) awaited.add(Description.Hostname);
      if (unknown.length > 0) continue;
      if (data.isMissingHere || away.length > 0) notes.push(...(await hold(engine, data, now, self)));
      undecided.delete(data);
    }
    return awaited.size === 0
      ? { done: true }
      : { notYet: `${[...awaited].sort().join(', ')} may reconnect` };
  };
  await waitUntil('the nodes with volumes', decide, { limit: manager.limit });
  await resumeNodes(engine, self);
  return notes;
}

/** Returns undefined for a service without local volumes, and for one that has finished: an update would run it again. */
async function locateData(
  manager: Manager,
  { service, tasks, desired, finished }: ServiceProgress,
  members: readonly Member[],
  here: VolumesHere,
): Promise<DataPlacement | undefined> {
  const self = members.find(({ ID }) => ID === here.manifest.node.id);
  if (!self || (desired === 0 && finished.length > 0)) return undefined;
  const { Global, GlobalJob } = service.Spec.Mode ?? {};
  const isGlobal = (Global ?? GlobalJob) !== undefined;
  const resumed = members.map((one): Member =>
    isPaused(one) ? { ...one, Spec: { ...one.Spec, Availability: 'active' } } : one,
  );
  const eligible = eligibleNodes(withHold(service.Spec, false), resumed).map(({ ID }) => ID);
  const assigned = tasks.filter(({ NodeID, DesiredState }) => NodeID && DesiredState !== 'remove');
  // A global service keeps the old tasks of nodes that it had left before the backup.
  const last = newestPerSlot(assigned, isGlobal).filter(
    ({ NodeID = '', DesiredState }) =>
      !isGlobal || (eligible.includes(NodeID) && (NodeID === self.ID || DesiredState !== 'shutdown')),
  );
  const slots = last.filter(({ NodeID }) => NodeID === self.ID).map(({ Slot }) => Slot);
  const names = localVolumesOf(service).flatMap((template) =>
    (slots.length > 0 ? slots : [1]).map((slot) => volumeName(template, service, self, slot)),
  );
  const states = await Promise.all(names.map((name) => lookAtVolume(manager, name, here)));
  if (states.every((state) => state === 'shared')) return undefined;
  const isNeededHere = slots.length > 0 || (eligible.includes(self.ID) && (isGlobal || last.length === 0));
  const isMissingHere = isNeededHere && states.includes('missing');
  const homes = last.map(({ NodeID = '' }) => NodeID).filter((id) => id !== self.ID || !isMissingHere);
  return { service, isMissingHere, homes };
}

/** On a service whose limit of tasks per node was lowered to 1; its value is the service's own limit. */
const OWN_LIMIT = 'swarm-drill.replicas-max-per-node';

async function hold(
  engine: Engine,
  { service, homes }: Omit<DataPlacement, 'isMissingHere'>,
  members: readonly Member[],
  self: string,
): Promise<string[]> {
  const { Name, Mode } = service.Spec;
  // A lost replica would get a new volume on any node. So only those go on that still run, and their nodes take no further one.
  const hasOwnVolumes = Mode?.Replicated !== undefined && localVolumesOf(service).some(isPerSlot);
  const label = startLabel(Name);
  let hasHome = false;
  for (const { ID, Spec, Status } of members) {
    const isHome = homes.includes(ID) && (!hasOwnVolumes || (ID !== self && Status.State === 'ready'));
    hasHome ||= isHome;
    if (isHome !== (Spec.Labels?.[label] === 'yes'))
      await editMember(
        { manager: async () => ({ engine }) },
        ID,
        ({ Labels: { [label]: _, ...Labels } = {}, ...spec }) => ({
          ...spec,
          Labels: isHome ? { ...Labels, [label]: 'yes' } : Labels,
        }),
      );
  }
  // Any other change would go on with the failed update, and Swarm would forget what to roll back to.
  const { PreviousSpec } = service as { readonly PreviousSpec?: ServiceSpec };
  const previous = service.UpdateStatus?.State === 'paused' ? PreviousSpec : undefined;
  if (previous) await editService(engine, Name, () => withHold(previous, true));
  if (hasOwnVolumes && hasHome) await editService(engine, Name, withOnePerNode);
  await holdService(engine, previous ?? service.Spec);
  return previous ? [`the last update of service ${Name} had failed, so the restore rolled it back`] : [];
}

function withOnePerNode(spec: ServiceSpec): ServiceSpec {
  const { Placement, ...task } = spec.TaskTemplate;
  if (Placement?.MaxReplicas === 1) return spec;
  return {
    ...spec,
    Labels: { ...spec.Labels, [OWN_LIMIT]: String(Placement?.MaxReplicas ?? 0) },
    TaskTemplate: { ...task, Placement: { ...Placement, MaxReplicas: 1 } },
  };
}

/** Returns how to start a service that is held back; undefined for any other. */
export function whyHeld(
  service: ServiceInspection,
  members: readonly Member[],
  sidecars?: Sidecars,
): Missing | undefined {
  const { Name, Labels, TaskTemplate } = service.Spec;
  if (!TaskTemplate.Placement?.Constraints?.includes(startConstraint(Name))) return undefined;
  const homes = members.filter(({ Spec }) => Spec.Labels?.[startLabel(Name)] === 'yes');
  const names = homes.map(({ Description }) => Description.Hostname).toSorted();
  const limit = Labels?.[OWN_LIMIT];
  const volumes = localVolumesOf(service).join(', ');
  const where = homes.length === 0 ? '' : ` on all nodes but ${names.join(', ')}`;
  const sign = sidecars?.get(Name);
  const advice =
    sign === undefined
      ? {
          reason: `service ${Name} is held back${where}${volumes && `, so that it does not start without its data (${volumes})`}`,
          first: 'restore the data, then start the service',
        }
      : {
          reason: `service ${Name} is held back${where}, because it may make backups (${sign})`,
          first: 'start it once you trust the data, since a backup of missing data can replace a good one',
        };
  return {
    id: service.ID,
    ...advice,
    commands: [
      commandLine([
        ...['docker', 'service', 'update', '--detach', '--constraint-rm', startConstraint(Name)],
        ...(limit === undefined ? [] : ['--replicas-max-per-node', limit, '--label-rm', OWN_LIMIT]),
        Name,
      ]),
      ...homes.map(({ ID }) => commandLine(['docker', 'node', 'update', '--label-rm', startLabel(Name), ID])),
    ],
    isFinal: true,
  };
}
