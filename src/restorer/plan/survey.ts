// What the machines have of the project, and whose it seems to be. That only decides whether `--set-aside` is required: all of it is set aside.
import { hostname } from 'node:os';
import { containerName } from '../../lab/containers/volume.ts';
import type { ContainerSummary } from '../../lab/engine/api.ts';
import { startConstraint, startLabel } from '../../lab/swarm/service/hold.ts';
import { isAlive, isOfSwarm } from '../../pipeline/deploy/containers.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { isOfHost } from '../../project/mounts/data.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { PROJECT_LABEL, serviceOf } from '../../lab/swarm/service/containers.ts';
import { type Contents, lookInto } from '../machine/look.ts';
import { type Machine, RESTORE_LABEL } from '../machine/machine.ts';
import { type FoundRecord, readRecords, type Records } from '../machine/read-records.ts';
import { isOfClone, listCommitted } from './committed.ts';
import { hasService, type RestoreRequest } from './request.ts';
import { isCreatedByRestore, isLeftover, isStartedByOtherRestore, restoredBy } from './leftovers.ts';
import { machinesOf, type Placement } from './placement.ts';
import { listPlaces, type Place } from './places.ts';
import { type Scope, scopeOf } from './scope.ts';

export interface SeenPlace extends Place {
  /** Undefined if it does not exist. */
  readonly contents: Contents | undefined;
  /** Relative paths of the files that a fresh clone has there. */
  readonly committed: readonly string[];
  /**
   * - `clone`: only such files, or empty directories.
   * - `leftovers`: what an unfinished restore wrote.
   * - `restored`, `shared`: all files of this backup, from an earlier attempt or from the restore of another project.
   */
  readonly has: 'nothing' | 'clone' | 'leftovers' | 'restored' | 'shared' | 'data of the user';
  /** Running containers that can write to it or mount a part of it, other than those of the services that stop anyway. */
  readonly writers: readonly ContainerSummary[];
}

export interface SeenMachine extends Pick<Records, 'lastFilled' | 'lastPurpose'> {
  readonly machine: Machine;
  /** An image with a shell. */
  readonly image: string;
  readonly record: FoundRecord | undefined;
  /** All that the services need there, with volumes as this engine defines them. */
  readonly needed: readonly Place[];
  /** Those whose role is `data`. */
  readonly places: readonly SeenPlace[];
  /** The containers of the projects or stacks that have to stop, whoever has created them. */
  readonly containers: readonly ContainerSummary[];
  /** All others, except for the tools of restores. */
  readonly strangers: readonly ContainerSummary[];
  /** Ids of the containers that no unfinished restore has created. */
  readonly foreign: readonly string[];
}

export interface Survey {
  readonly scope: Scope;
  readonly machines: readonly SeenMachine[];
  /** Names of the user's containers, or services of a stack, that have to stop. */
  readonly inUse: readonly string[];
  /** Ids of the services that no unfinished restore has created. */
  readonly foreign: readonly string[];
}

export const hasUserData = ({ inUse, machines }: Survey): boolean =>
  inUse.length > 0 || machines.some(({ places }) => places.some(({ has }) => has === 'data of the user'));

export async function takeSurvey(
  request: RestoreRequest,
  places: readonly Place[],
  placement: Placement,
): Promise<Survey> {
  const scope = scopeOf(request, places);
  const machines = await Promise.all(placement.machines.map((one) => lookAt(one, request, placement, scope)));
  const [first] = machines as [SeenMachine];
  const use =
    orchestratorOf(request).creates === 'containers'
      ? { inUse: containersInUse(first), foreign: [] }
      : await servicesInUse(request, first, placement, scope);
  return { scope, machines, ...use };
}

async function lookAt(
  machine: Machine,
  request: RestoreRequest,
  placement: Placement,
  scope: Scope,
): Promise<SeenMachine> {
  const [records, listed, volumes, image] = await Promise.all([
    readRecords(machine),
    machine.engine.containers.list({ all: true }),
    machine.engine.volumes.list(),
    machine.images.shell(),
  ]);
  const { unfinished: record, lastFilled, lastPurpose } = records;
  // This program may run in a container that mounts the project.
  const all = listed.filter(({ Id, Labels }) => !(RESTORE_LABEL in Labels) && Id.slice(0, 12) !== hostname());
  const containers = all.filter((one) =>
    isDefined(one, request)
      ? scope.stopped.has(serviceOf(one))
      : scope.stopsOthers && isOfProject(one, request),
  );
  const strangers = all.filter((one) => !containers.includes(one));
  const own = all.filter(
    (one) =>
      isStartedByOtherRestore(request, machine, records, one) ||
      isCreatedByRestore(request, record, { id: one.Id, service: serviceOf(one), createdAt: one.Created }),
  );
  const needed = listPlaces(request, volumes).filter((place) =>
    machinesOf(place, placement).includes(machine),
  );
  const places = await Promise.all(
    needed
      .filter(({ role }) => role === 'data')
      .map((place) => lookAtPlace(place, { machine, request, records, own, strangers })),
  );
  const foreign = all.filter((one) => !own.includes(one)).map(({ Id }) => Id);
  return { machine, image, record, lastFilled, lastPurpose, needed, places, containers, strangers, foreign };
}

interface Surroundings extends Pick<SeenMachine, 'machine' | 'strangers'> {
  readonly request: RestoreRequest;
  readonly records: Records;
  /** The containers that an unfinished restore has created. */
  readonly own: readonly ContainerSummary[];
}

/** How many `.gitkeep` files a directory may have where git can't be asked. */
const PLACEHOLDERS = 100;

async function lookAtPlace(
  place: Place,
  { machine, request, records, own, strangers }: Surroundings,
): Promise<SeenPlace> {
  const { source } = place;
  const inGit = await listCommitted(request, source);
  const mostFiles = inGit.size + PLACEHOLDERS;
  const contents = await lookInto(machine, source, {
    ...place,
    share: place.isShare ? place.volume : undefined,
    mostFiles,
    isDated: records.filled.has(source) || records.unfinished?.claims[source] !== undefined,
  });
  const files = [...(contents?.files ?? [])];
  const ofClone = files.filter((file) => isOfClone(inGit, file)).map(([path]) => path);
  const classify = (): SeenPlace['has'] => {
    // A volume that this drill declares empty may have the data of another project.
    const isOfOthers =
      (records.filled.get(source)?.subject ?? machine.subject) !== machine.subject ||
      strangers.some(({ Mounts }) => Mounts.some(({ Name }) => Name === source));
    if (place.entries.length === 0 && !place.isCopy && isOfOthers) return 'shared';
    if (!contents?.hasData) return 'nothing';
    const by = restoredBy(request, machine, place, contents, records);
    if (by !== undefined) return by === machine.subject ? 'restored' : 'shared';
    const isMounted = own.some((one) => writesTo(one, place, false));
    if (isLeftover(source, contents, records.unfinished, isMounted)) return 'leftovers';
    return ofClone.length === files.length && files.length < mostFiles ? 'clone' : 'data of the user';
  };
  const has = classify();
  const hasFiles = has === 'data of the user';
  return {
    ...place,
    contents,
    has,
    committed: source.startsWith('/')
      ? [...new Set([...inGit.keys(), ...(has === 'clone' ? ofClone : [])])]
      : [],
    writers:
      has === 'shared' ? [] : strangers.filter((one) => isAlive(one) && writesTo(one, place, hasFiles)),
  };
}

/** Whether the container is one of a service in the compose files. A stack and a project may have the same name. */
export const isDefined = (container: ContainerSummary, request: RestoreRequest): boolean =>
  isOfSwarm(container) === orchestratorOf(request).hasNodes && hasService(request, serviceOf(container));

/** Also true for a service that the compose files no longer have, or only in an inactive profile. */
const isOfProject = ({ Labels }: ContainerSummary, request: RestoreRequest): boolean =>
  request.stacks.some(({ name, project }) => project && Labels[PROJECT_LABEL] === name);

/** @param withParents whether a mount of a directory above it counts */
const writesTo = (
  { Mounts }: ContainerSummary,
  { source, volume, keep, isFile }: Place,
  withParents: boolean,
): boolean =>
  Mounts.some(({ Name, Source, RW }) => {
    // A mount follows its file or subdirectory when that is set aside, until the container starts again.
    if (!RW && !(isWithin(Source, source) && (isFile || Source !== source))) return false;
    if (volume !== undefined && Name === volume.Name) return true;
    if (isWithin(Source, source)) return !keep.some((path) => isWithin(Source, `${source}/${path}`));
    return withParents && Source !== '' && !isOfHost(Source) && isWithin(source, Source);
  });

function containersInUse({ record, containers, foreign }: SeenMachine): string[] {
  const stopped = record?.attempts.flatMap((attempt) => attempt.containers) ?? [];
  const wasStopped = (one: ContainerSummary): boolean =>
    !isAlive(one) && stopped.some(({ id }) => id === one.Id);
  return containers.filter((one) => foreign.includes(one.Id) && !wasStopped(one)).map(containerName);
}

/** A service that is held back does not run. */
async function servicesInUse(
  request: RestoreRequest,
  { machine, record }: SeenMachine,
  { members }: Placement,
  { stopped }: Scope,
): Promise<Pick<Survey, 'inUse' | 'foreign'>> {
  const services = members.length === 0 ? [] : await machine.engine.services.list();
  const foreign = services.filter(({ ID, CreatedAt = '', Spec: { Name, TaskTemplate } }) => {
    const isHeld =
      TaskTemplate.Placement?.Constraints?.includes(startConstraint(Name)) &&
      !members.some(({ Spec }) => Spec.Labels?.[startLabel(Name)] === 'yes');
    return (
      !isHeld &&
      !isCreatedByRestore(request, record, { id: ID, service: Name, createdAt: Date.parse(CreatedAt) / 1000 })
    );
  });
  return {
    inUse: foreign.map(({ Spec }) => Spec.Name).filter((name) => stopped.has(name)),
    foreign: foreign.map(({ ID }) => ID),
  };
}
