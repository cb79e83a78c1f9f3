// What the machines have of the project, and whose it is. Data is the user's, unless an unfinished restore has marked its place before it wrote
// there, and nobody has touched it since.
import { containerName } from '../../containers/volume.ts';
import type { ContainerSummary } from '../../lab/engine/api.ts';
import { isAlive, isOfSwarm } from '../../own-backup/deploy/containers.ts';
import { startConstraint, startLabel } from '../../own-backup/deploy/adapt.ts';
import { areProjects } from '../../own-backup/deploy/session.ts';
import { isWithin } from '../../own-backup/places/project.ts';
import { PROJECT_LABEL, serviceOf } from '../../swarm/service/containers.ts';
import { type Contents, lookInto } from '../machine/look.ts';
import { type Machine, RESTORE_LABEL } from '../machine/machine.ts';
import { type FoundRecord, readRecord } from '../machine/record.ts';
import { hasService, describeBackup, type Job } from './job.ts';
import { machinesOf, type Placement } from './placement.ts';
import type { Place } from './places.ts';
import { earlyServices } from '../../own-backup/restore/early-services.ts';

export interface SeenPlace extends Place {
  /** Undefined if it does not exist. */
  readonly contents: Contents | undefined;
  /** `unfinished` and `restored` are the work of an earlier run of this restore. */
  readonly has: 'nothing' | 'unfinished' | 'restored' | 'data of the user';
}

export interface SeenMachine {
  readonly machine: Machine;
  readonly record: FoundRecord | undefined;
  /** Those whose role is `data`. */
  readonly places: readonly SeenPlace[];
  /** Of the projects or stacks, whoever has made them. */
  readonly containers: readonly ContainerSummary[];
  /** All others, except for the tools of this restore. */
  readonly strangers: readonly ContainerSummary[];
}

export interface Survey {
  readonly machines: readonly SeenMachine[];
  /** Names of the project's containers, or of the stack's services, that no unfinished restore has made. */
  readonly inUse: readonly string[];
  /** Whether an earlier run has restored all data, and only the start of the services is left. */
  readonly isFilled: boolean;
}

export async function takeSurvey(job: Job, places: readonly Place[], placement: Placement): Promise<Survey> {
  const machines = await Promise.all(
    placement.machines.map((machine) =>
      lookAt(
        machine,
        job,
        places.filter((place) => place.role === 'data' && machinesOf(place, placement).includes(machine)),
      ),
    ),
  );
  const [first] = machines as [SeenMachine];
  const judged = (judge: (place: SeenPlace, seen: SeenMachine) => SeenPlace['has']): SeenMachine[] =>
    machines.map((seen) => ({
      ...seen,
      places: seen.places.map((place) =>
        place.has === 'nothing' ? place : { ...place, has: judge(place, seen) },
      ),
    }));
  if (isFilled(job, first.record, machines))
    return { machines: judged(() => 'restored'), inUse: [], isFilled: true };
  const inUse = areProjects(job) ? containersInUse(job, first) : await servicesInUse(job, first, placement);
  if (inUse.length > 0 || first.record?.stage === 'starting') return { machines, inUse, isFilled: false };
  const hasRebooted = machines.some(({ record }) => record?.hasRebooted);
  const judge = (place: SeenPlace, seen: SeenMachine): SeenPlace['has'] => {
    if (!isOwn(place, seen, job)) return 'data of the user';
    return !hasRebooted && isComplete(place, job, first.record) ? 'restored' : 'unfinished';
  };
  return { machines: judged(judge), inUse, isFilled: false };
}

/** Takes all data for the user's. */
async function lookAt(machine: Machine, job: Job, places: readonly Place[]): Promise<SeenMachine> {
  const record = await readRecord(machine);
  const seen = places.map(async (place): Promise<SeenPlace> => {
    const contents = await lookInto(machine, place.source, {
      share: place.isShare ? place.volume : undefined,
      since: record?.endedAt,
    });
    return { ...place, contents, has: contents?.hasData ? 'data of the user' : 'nothing' };
  });
  const [listed, ...found] = await Promise.all([machine.engine.containers.list({ all: true }), ...seen]);
  const all = listed.filter(({ Labels }) => !(RESTORE_LABEL in Labels));
  const containers = all.filter(
    (one) =>
      isDefined(one, job) ||
      job.stacks.some(({ name, project }) => project && one.Labels[PROJECT_LABEL] === name),
  );
  return {
    machine,
    record,
    places: found,
    containers,
    strangers: all.filter((one) => !containers.includes(one)),
  };
}

/** Whether the container is one of a service in the compose files. A stack and a project may have the same name. */
export const isDefined = (container: ContainerSummary, job: Job): boolean =>
  isOfSwarm(container) !== areProjects(job) && hasService(job, serviceOf(container));

export const mounts = ({ Mounts }: ContainerSummary, { source, volume }: Place): boolean =>
  Mounts.some(
    ({ Name, Source }) => (volume !== undefined && Name === volume.Name) || isWithin(Source, source),
  );

/** Not if somebody has removed the data since, or asks for other data now. */
const isFilled = (
  { found }: Job,
  record: FoundRecord | undefined,
  machines: readonly SeenMachine[],
): boolean =>
  record?.stage === 'starting' &&
  record.at === found.at &&
  found.stored.every(({ target: { name } }) => {
    const own = machines.flatMap(({ places }) => places.filter(({ entries }) => entries.includes(name)));
    return name in record.entries && (own.length === 0 || own.some(({ has }) => has !== 'nothing'));
  });

function containersInUse(job: Job, { record, containers }: SeenMachine): string[] {
  const early = earlyServices(job);
  const isOfRestore = (one: ContainerSummary): boolean =>
    record?.stage === 'filling' && early.has(serviceOf(one)) && one.Created <= record.endedAt;
  const isPutAway = (one: ContainerSummary): boolean =>
    !isAlive(one) &&
    record?.aside?.stopped.some(({ id, service }) => id === one.Id && service === '') === true;
  return containers.some((one) => !isOfRestore(one) && !isPutAway(one)) ? containers.map(containerName) : [];
}

/** A service that is held back has never run here. */
async function servicesInUse(
  job: Job,
  { machine, record }: SeenMachine,
  { members }: Placement,
): Promise<string[]> {
  if (members.length === 0) return [];
  const early = earlyServices(job);
  return (await machine.engine.services.list()).flatMap(({ Spec: { Name, TaskTemplate } }) => {
    if (!hasService(job, Name)) return [];
    if (!TaskTemplate.Placement?.Constraints?.includes(startConstraint(Name))) return Name;
    const isReleased = members.some(({ Spec }) => Spec.Labels?.[startLabel(Name)] === 'yes');
    return isReleased && !(record?.stage === 'filling' && early.has(Name)) ? Name : [];
  });
}

/** A database server that a killed restore has started goes on writing. */
function isOwn(place: SeenPlace, { record, containers }: SeenMachine, job: Job): boolean {
  if (!record || record.stage === 'starting' || !record.places.includes(place.source)) return false;
  const servers = containers.filter(
    (one) => earlyServices(job).has(serviceOf(one)) && one.Created <= record.endedAt,
  );
  return !place.contents?.hasChanged || servers.some((one) => mounts(one, place));
}

const isComplete = ({ entries, services }: Place, job: Job, record: FoundRecord | undefined): boolean =>
  entries.length > 0 &&
  !services.some((service) => earlyServices(job).has(service)) &&
  job.found.stored
    .filter(({ target }) => entries.includes(target.name))
    .every((one) => record?.entries[one.target.name]?.backup === describeBackup(one));
