// What the plan says of each place with data and of the running project: what happens to it, or why the restore refuses.
import { containerName } from '../../containers/volume.ts';
import { areProjects, servicesOf } from '../../own-backup/deploy/session.ts';
import { isWithin } from '../../own-backup/places/project.ts';
import { formatRoughly } from '../../support/size.ts';
import { dockerOn } from '../machine/machine.ts';
import { hasService, type Job } from './job.ts';
import { listRunning, type Placement } from './placement.ts';
import { describePlace } from './places.ts';
import { note, ok, type Row, stop } from './row.ts';
import { mounts, type SeenMachine, type SeenPlace, type Survey } from './survey.ts';
import { serviceOf } from '../../swarm/service/containers.ts';
import { isAlive } from '../../own-backup/deploy/containers.ts';

const SET_ASIDE =
  'Is this the right machine? Then add --set-aside: it keeps what is there under another name, and prints the way back.';

export async function judgeUse(job: Job, { inUse, isFilled }: Survey, placement: Placement): Promise<Row[]> {
  if (isFilled)
    return [
      note(
        'unfinished restore',
        'it has restored all data, which stays: only the start and the checks are left',
      ),
    ];
  if (inUse.length === 0) return [];
  const subject = areProjects(job) ? 'containers' : 'services';
  if (!job.setsAside) return [stop(subject, `there already: ${inUse.join(', ')}`, SET_ASIDE)];
  return [
    note(
      subject,
      `will be stopped and removed, with what they have outside of volumes and mounted folders: ${inUse.join(', ')}`,
    ),
    ...(areProjects(job) ? [] : await findUnreached(job, placement)),
  ];
}

async function findUnreached(job: Job, { machines, members }: Placement): Promise<Row[]> {
  const running = (await listRunning(machines[0])).filter(({ service }) => hasService(job, service));
  return members
    .filter(({ ID }) => running.some(({ node }) => node === ID))
    .map(({ Description }) => Description.Hostname)
    .filter((name) => !machines.some((machine) => machine.name === name))
    .map((name) =>
      stop(`node ${name}`, 'runs some of them, and may have their data', `Add --node ssh://<user>@${name}.`),
    );
}

export const judgePlaces = (job: Job, seen: SeenMachine): Row[] => [
  ...seen.places.flatMap((place) => judgePlace(job, seen, place) ?? []),
  // A dump must never be loaded into the database of a stack that is called like the project, or the other way round.
  ...seen.strangers
    .filter((one) => hasService(job, serviceOf(one)))
    .map((one) =>
      stop(
        `container ${containerName(one)}`,
        `belongs to a ${areProjects(job) ? 'stack' : 'project'} with the same name`,
        'Remove that first, or restore on another machine.',
      ),
    ),
  ...seen.strangers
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

function judgePlace(job: Job, { machine, strangers }: SeenMachine, place: SeenPlace): Row | undefined {
  const { has, contents, entries } = place;
  const subject = describePlace(place);
  if (has === 'restored') return ok(subject, 'an unfinished restore has filled it, and it stays');
  const users = strangers.filter((one) => isAlive(one) && mounts(one, place)).map(containerName);
  if (users.length > 0)
    return stop(
      subject,
      `is in use outside of ${machine.subject}: ${users.join(', ')}`,
      `Stop that first: ${dockerOn(machine, 'stop', ...users)}`,
    );
  const gets =
    entries.length > 0
      ? 'filled from the backup'
      : place.isCopy
        ? 'used for a copy of the backup'
        : 'left empty';
  if (has === 'unfinished')
    return note(subject, `has what an unfinished restore wrote: will be emptied, and ${gets}`);
  if (has === 'nothing')
    return place.isFile && entries.length === 0
      ? undefined
      : ok(subject, contents ? `is empty, and will be ${gets}` : `will be created, and ${gets}`);
  const found = contents?.bytes ? `has data (${formatRoughly(contents.bytes)})` : 'has data';
  if (contents?.isShare)
    return stop(
      subject,
      `${found} on a share, in a plugin or on several disks, which is never set aside`,
      `If that data is good, write { empty: <why> } as the entry of ${entries.join(', ')} in the drill: it then stays as it is. Otherwise move the data away yourself.`,
    );
  const needed = job.needed.find((path) => isWithin(path, place.source));
  if (needed !== undefined)
    return stop(
      subject,
      `${found}, and can't be set aside: the restore needs ${needed}`,
      'Move that out of the folder, or give each folder with data below it an entry of its own.',
    );
  return job.setsAside
    ? note(subject, `${found}: will be set aside, and then ${gets}`)
    : stop(subject, found, SET_ASIDE);
}
