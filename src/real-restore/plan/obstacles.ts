// What the plan says of each restore target and of the running containers: what happens to them, or why the restore refuses.
import { containerName } from '../../containers/volume.ts';
import { isWithoutServer } from '../../databases/recognise.ts';
import type { ContainerSummary } from '../../lab/engine/api.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { isOfSwarm } from '../../own-backup/deploy/containers.ts';
import { areProjects, servicesOf } from '../../own-backup/deploy/session.ts';
import { addedVolumes } from '../../own-backup/drill-file/targets.ts';
import { anonymousVolume } from '../../own-backup/places/lookup.ts';
import { formatRoughly } from '../../support/size.ts';
import { serviceOf } from '../../swarm/service/containers.ts';
import { dockerOn } from '../machine/machine.ts';
import { hasService, isSelected, type Job } from './job.ts';
import { listRunning, type Placement } from './placement.ts';
import { describePlace } from './places.ts';
import { adviseRemoval } from './removal.ts';
import { note, ok, type Row, stop } from './row.ts';
import { isDefined, type SeenMachine, type SeenPlace, type Survey } from './survey.ts';

const SET_ASIDE =
  'Is this the right machine? Then add --set-aside: it keeps what is there under another name, and writes a rollback script.';

export async function judgeUse(job: Job, survey: Survey, placement: Placement): Promise<Row[]> {
  const { inUse, machines, scope } = survey;
  const subject = areProjects(job) ? 'containers' : 'services';
  if (inUse.length > 0 && !job.setsAside)
    return [stop(subject, `there already: ${inUse.join(', ')}`, SET_ASIDE)];
  const containers = machines.flatMap((seen) => seen.containers);
  const defined = containers.filter((one) => isDefined(one, job));
  const replaced = defined.filter((one) => scope.replaced.has(serviceOf(one)));
  const list = (what: string, some: readonly ContainerSummary[]): Row[] =>
    some.length === 0 ? [] : [note('containers', `${what}: ${some.map(containerName).sort().join(', ')}`)];
  return [
    ...list(
      'will be stopped and replaced, after their anonymous volumes and own files are set aside',
      replaced,
    ),
    ...list(
      'may write to the data, and will be stopped during the restore',
      defined.filter((one) => !replaced.includes(one)),
    ),
    ...list(
      'belong to no active service, and will be stopped',
      containers.filter((one) => !defined.includes(one)),
    ),
    ...replaced.flatMap((one) => judgeUnselected(job, one)),
    ...(await Promise.all(machines.map((seen) => judgeUnstoppable(job, seen)))).flat(),
    ...(areProjects(job) ? [] : await judgeStacks(job, survey, placement)),
  ];
}

/** By path in the container. An earlier restore may have given a volume a name that the compose file lacks. */
export const unnamedVolumesOf = (container: ContainerSummary): Record<string, string> =>
  Object.fromEntries(
    container.Mounts.flatMap(({ Name = '', Destination }) =>
      /^[\da-f]{64}$/.test(Name) || Name === anonymousVolume(serviceOf(container), Destination)
        ? [[Destination, Name]]
        : [],
    ),
  );

/** A new container does not get the anonymous volumes of the old one. */
function judgeUnselected(job: Job, container: ContainerSummary): Row[] {
  const unnamed = unnamedVolumesOf(container);
  return job.targets
    .filter((target) => !isSelected(job, target))
    .filter((target) => {
      const added = [...(addedVolumes([target]).get(serviceOf(container)) ?? [])];
      const isServer =
        'service' in target && target.service.fullName === serviceOf(container) && added.length === 0;
      return (
        added.some(([volume, path]) => (unnamed[path] ?? volume) !== volume) ||
        (isServer && Object.keys(unnamed).length > 0)
      );
    })
    .map(({ name }) =>
      stop(
        `container ${containerName(container)}`,
        `has to be replaced, and its anonymous volume has the data of ${name}, which is not selected`,
        `Add --only ${name}.`,
      ),
    );
}

/** Docker deletes a container of `run --rm` when it stops, and Swarm replaces a task at once. */
async function judgeUnstoppable(job: Job, { machine, containers, places }: SeenMachine): Promise<Row[]> {
  const others = new Set([
    ...containers.filter((one) => !isDefined(one, job)),
    ...places.flatMap(({ writers }) => writers),
  ]);
  const rows = [...others].map(async (one) => {
    const subject = `container ${containerName(one)}`;
    const first = (...words: string[]): string => `Stop it first: ${dockerOn(machine, ...words)}`;
    if (isOfSwarm(one))
      return stop(
        subject,
        'can write to the data, and belongs to another service of the swarm',
        first('service', 'scale', `${serviceOf(one)}=0`),
      );
    return (await ignoreNotFound(machine.engine.containers.inspect(one.Id)))?.HostConfig.AutoRemove
      ? stop(
          subject,
          'can write to the data, and Docker deletes it when it stops',
          first('stop', containerName(one)),
        )
      : [];
  });
  return (await Promise.all(rows)).flat();
}

async function judgeStacks(job: Job, { scope }: Survey, { machines, members }: Placement): Promise<Row[]> {
  const needsStack = (names: readonly string[]): Row =>
    stop(
      '--only',
      `needs a deployed stack, and the swarm lacks ${names.join(', ')}`,
      'Restore without --only.',
    );
  if (members.length === 0) return job.only ? [needsStack([...scope.stopped])] : [];
  const deployed = (await machines[0].engine.services.list()).map(({ Spec }) => Spec.Name);
  const missing = [...scope.stopped].filter((name) => !deployed.includes(name) && !job.leftOut.has(name));
  const running = (await listRunning(machines[0])).filter(({ service }) => scope.stopped.has(service));
  return [
    ...(job.only && missing.length > 0 ? [needsStack(missing)] : []),
    ...members
      .filter(({ ID }) => running.some(({ node }) => node === ID))
      .map(({ Description }) => Description.Hostname)
      .filter((name) => !machines.some((machine) => machine.name === name))
      .map((name) =>
        stop(
          `node ${name}`,
          'runs some of them, and may have their data',
          `Add --node ssh://<user>@${name}.`,
        ),
      ),
  ];
}

export function judgePlaces(job: Job, seen: SeenMachine): Row[] {
  const strangers = seen.strangers.filter((one) => !isDefined(one, job));
  return [
    ...seen.places.flatMap((place) => [
      ...judgeWriters(job, seen, place),
      ...judgeOtherFiles(job, place),
      ...judgePlace(job, seen, place),
    ]),
    ...seen.needed
      .filter(({ isRedefined }) => isRedefined)
      .map(({ volume }) =>
        note(
          `volume ${volume?.Name}`,
          'exists with another driver or other options than in the compose file, and is used as it exists',
          'To apply the compose file, save its data and remove the volume first.',
        ),
      ),
    // A dump must never be loaded into the database of a stack that is called like the project, or the other way round.
    ...strangers
      .filter((one) => hasService(job, serviceOf(one)))
      .map((one) =>
        stop(
          `container ${containerName(one)}`,
          `belongs to a ${areProjects(job) ? 'stack' : 'project'} with the same name`,
          'Remove that first, or restore on another machine.',
        ),
      ),
    ...strangers
      .map(containerName)
      .filter((name) => servicesOf(job).some(({ inProject }) => inProject?.hosts[0] === name))
      .map((name) =>
        stop(
          `container ${name}`,
          'has the name that a service needs, and is not of this project',
          `Rename it: ${dockerOn(seen.machine, 'rename', name, `${name}-old`)}`,
        ),
      ),
  ];
}

function judgeWriters({ setsAside }: Job, { foreign }: SeenMachine, place: SeenPlace): Row[] {
  if (place.writers.length === 0) return [];
  const detail = `is in use by ${place.writers.map(containerName).join(', ')}`;
  return [
    setsAside || !place.writers.some(({ Id }) => foreign.includes(Id))
      ? note(describePlace(place), `${detail}, which will be stopped during the restore`)
      : stop(
          describePlace(place),
          detail,
          'Add --set-aside to stop that during the restore, or select the other targets with --only.',
        ),
  ];
}

/** The volume of an embedded database is set aside as a whole. */
function judgeOtherFiles({ only, targets }: Job, place: SeenPlace): Row[] {
  if (!only || place.isFile || place.has !== 'data of the user') return [];
  const own = targets.filter(({ name }) => place.entries.includes(name));
  const databases = own.flatMap(
    (one) => (one.kind === 'dump' && isWithoutServer(one.database) && one.file?.path) || [],
  );
  const isOther = (path: string): boolean => !databases.some((one) => path.startsWith(one));
  if (
    own.length === 0 ||
    databases.length < own.length ||
    ![...(place.contents?.files.keys() ?? [])].some(isOther)
  )
    return [];
  return [
    stop(
      describePlace(place),
      `also has other files than ${databases.join(', ')}`,
      'Give them a `files` entry and select both, or restore without --only.',
    ),
  ];
}

function judgePlace(job: Job, seen: SeenMachine, place: SeenPlace): Row[] {
  const { has, contents, entries, keep, isCopy } = place;
  const subject = describePlace(place);
  const purpose =
    entries.length > 0 ? 'filled from the backup' : isCopy ? 'used for a copy of the backup' : 'left empty';
  const gets = keep.length > 0 ? `${purpose}. These stay in place: ${keep.join(', ')}` : purpose;
  if (has === 'restored')
    return [ok(subject, 'an earlier attempt has filled it, and it will be checked again')];
  if (has === 'shared' && entries.length === 0)
    return [ok(subject, 'another project uses it, and it stays as it is')];
  if (has === 'shared')
    return [ok(subject, 'the restore of another project has filled it from this backup, and it stays')];
  if (has === 'nothing')
    return place.isFile && entries.length === 0
      ? []
      : [ok(subject, contents ? `is empty, and will be ${gets}` : `will be created, and ${gets}`)];
  const immovable = judgeImmovable(seen, place);
  if (immovable) return [immovable];
  if (has === 'clone')
    return [ok(subject, `has only committed files or empty directories, and will be ${gets}`)];
  if (has === 'leftovers')
    return [
      note(
        subject,
        `has what was written since an unfinished restore began: will be set aside, and then ${gets}`,
      ),
    ];
  return [
    job.setsAside
      ? note(subject, `${describeData(place)}: will be set aside, and then ${gets}`)
      : stop(subject, describeData(place), SET_ASIDE),
  ];
}

const describeData = ({ contents }: SeenPlace): string =>
  contents?.bytes ? `has data (${formatRoughly(contents.bytes)})` : 'has data';

export function judgeImmovable(seen: SeenMachine, place: SeenPlace): Row | undefined {
  const { contents, entries, source } = place;
  if (contents?.isShare)
    return stop(
      describePlace(place),
      `${describeData(place)} on a share or in a plugin, which is never set aside`,
      `If that data is good, write { empty: <why> } as the entry of ${entries.join(', ')} in the drill: it then stays as it is. ${adviseRemoval(seen, [place])}`,
    );
  const [mount] = contents?.mounts ?? [];
  if (mount === undefined) return undefined;
  return stop(
    describePlace(place),
    `contains another file system at ${mount}, which can't be set aside`,
    `Unmount it, or write { empty: <why> } as the entry of ${source}/${mount} in the drill: it then stays as it is.`,
  );
}
