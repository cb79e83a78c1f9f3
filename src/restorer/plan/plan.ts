// Makes the plan of a restore. It only reads.
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { requireAlone } from '../machine/helper.ts';
import { type Disk, ENGINE_DISK, findDisks } from '../machine/look.ts';
import { dockerOn, type Machine } from '../machine/machine.ts';
import { readRecords } from '../machine/read-records.ts';
import { hasPath } from '../machine/run-script.ts';
import { describeArchiving, findArchiving } from './archiving.ts';
import { describeFound } from './backup.ts';
import { describeGaps, findGaps, type Gap } from './gaps.ts';
import { planImages, type PlannedImage } from './images.ts';
import type { RestoreRequest } from './request.ts';
import { judgeRequest } from './judge-request.ts';
import { judgeNetworks } from './networks.ts';
import { findOtherDatabases, judgeOtherDatabases, type OtherDatabases } from './other-databases.ts';
import { narrow } from './scope.ts';
import { judgePlaces } from './obstacles-targets.ts';
import { judgeUse } from './obstacles-containers.ts';
import { isReady, machinesOf, mayRunOn, placeAllOn, placeInSwarm, type Placement } from './placement.ts';
import { describePlace, listPlaces, type Place } from './places.ts';
import { inspectBackups } from './inspect-backups.ts';
import { judgeRequirements } from './requirements.ts';
import { judgeDisks, judgePorts } from './room.ts';
import { note, ok, type Row, type Section, stop } from './row.ts';
import { startedServices, waitingServices } from './services.ts';
import { type SeenMachine, type Survey, takeSurvey } from './survey.ts';
import { describeCopies, filesToCopy, judgeProjectFiles } from './project-files.ts';

export interface MachinePlan {
  readonly machine: Machine;
  readonly images: readonly PlannedImage[];
  /** By the sources of its places with data. */
  readonly disks: ReadonlyMap<string, Disk>;
  readonly section: Section;
}

export interface RestorePlan {
  readonly request: RestoreRequest;
  readonly places: readonly Place[];
  readonly placement: Placement;
  readonly survey: Survey;
  readonly machines: readonly MachinePlan[];
  readonly gaps: readonly Gap[];
  readonly otherDatabases: readonly OtherDatabases[];
  /** The servers that archive their log, as far as that shows before their files are restored. */
  readonly archiving: readonly ServiceFacts[];
  /** For people. */
  readonly sections: readonly Section[];
}

interface PlanOptions {
  /** What earlier drills have found. */
  readonly history: readonly Row[];
  /** Set if the state of the swarm comes first: what the plan says of it. Until then, nobody knows the other nodes. */
  readonly state: Row | undefined;
  /** Of nodes that were named, and don't answer. */
  readonly silent: readonly Row[];
}

export async function makePlan(
  request: RestoreRequest,
  named: Placement['machines'],
  { history, state, silent }: PlanOptions,
): Promise<RestorePlan> {
  const [first] = named;
  await requireAlone(first);
  const places = listPlaces(request);
  const isSwarm = orchestratorOf(request).hasNodes && !state;
  const isManager = isSwarm && (await first.engine.info()).Swarm.ControlAvailable;
  const placement = isManager
    ? await placeInSwarm(named, {
        request,
        places,
        before: (await readRecords(first)).unfinished?.homes ?? {},
      })
    : placeAllOn(first, request);
  const [survey, gaps, ofRequest, archiving] = await Promise.all([
    takeSurvey(request, places, placement),
    request.only ? [] : findGaps(request),
    judgeRequest(request, places, isManager ? first : undefined),
    findArchiving(request),
  ]);
  const otherDatabases = await findOtherDatabases(request, survey);
  const machines = await Promise.all(
    survey.machines.map((seen) =>
      planMachine({ request: narrow(request, survey.scope, survey.scope.stopped), placement }, seen, {
        isGuess: state !== undefined,
      }),
    ),
  );
  const sections = [
    {
      title: 'Backup',
      rows: [
        ...(await describeFound(request)),
        ...(await inspectBackups(request)),
        ...describeGaps(gaps),
        ...history,
      ],
    },
    {
      title: 'Services',
      rows: [
        ...ofRequest,
        ...judgeProjectFiles(request, places, first),
        ...describeCopies(request, await filesToCopy(request, first)),
        ...(await judgeUse(request, survey, placement)),
        ...judgeOtherDatabases(request, otherDatabases),
        ...describeArchiving({ request, survey, archiving }),
        ...(await judgeNetworks(request, first)),
      ],
    },
    {
      title: 'Swarm',
      rows: [
        ...(state ? [state] : []),
        ...(isSwarm && !isManager ? [noManager(first)] : []),
        ...silent,
        ...(isManager ? judgeNodes(named, places, placement) : []),
      ],
    },
    ...machines.map(({ section }) => section),
  ];
  return {
    request,
    places,
    placement,
    survey,
    machines,
    gaps,
    otherDatabases,
    archiving,
    sections: sections.filter(({ rows }) => rows.length > 0),
  };
}

const noManager = (machine: Machine): Row =>
  stop(
    machine.name,
    'is not a swarm manager, and the drill names no swarm file',
    `Restore on a manager. For a new swarm: ${dockerOn(machine, 'swarm', 'init')}`,
  );

function judgeNodes(named: readonly Machine[], places: readonly Place[], placement: Placement): Row[] {
  const names = placement.members.filter(isReady).map(({ Description }) => Description.Hostname);
  return [
    ...placement.machines
      .filter(({ name }) => names.indexOf(name) !== names.lastIndexOf(name))
      .map(({ name }) =>
        stop(
          `node ${name}`,
          'another node has the same host name',
          'Set a unique host name on each machine, and restart Docker there.',
        ),
      ),
    ...named
      .filter(({ name }) => !placement.machines.some((one) => one.name === name))
      .map(({ name }) => note(`node ${name}`, 'is not a ready node of this swarm yet')),
    ...placement.homeless.map(({ name }) =>
      note(name, 'cannot run on any node that the restore can reach: restoring the data needs a second run'),
    ),
    ...places
      .filter(
        (place) => place.entries.length > 0 && !place.isShare && machinesOf(place, placement).length > 1,
      )
      .map((place) =>
        note(
          describePlace(place),
          'its services have to run on different nodes: the data is restored only on the node of the first service',
        ),
      ),
  ];
}

/** @param options.isGuess whether the data may go to other nodes in the end */
async function planMachine(
  { request, placement }: Pick<RestorePlan, 'request' | 'placement'>,
  seen: SeenMachine,
  { isGuess }: { readonly isGuess: boolean },
): Promise<MachinePlan> {
  const { machine } = seen;
  const services = startedServices(request).filter(
    ({ fullName }) => placement.allowed.get(fullName)?.includes(machine) ?? true,
  );
  // With `--only`, the machine has run them before.
  const waiting = (request.only ? [] : waitingServices(request)).filter((one) =>
    mayRunOn(machine, one, placement),
  );
  const others = seen.needed.filter(
    (place) =>
      place.role !== 'data' &&
      !request.only &&
      !seen.places.some(({ source }) => isWithin(place.source, source)),
  );
  const [images, disks, ports, requirements, ofOthers] = await Promise.all([
    request.files.areProvidedFor ? [] : planImages(request, machine, services, waiting),
    findDisks(machine, [
      ENGINE_DISK,
      ...seen.places.filter(({ isShare }) => !isShare).map(({ source }) => source),
    ]),
    judgePorts(seen, services),
    request.files.areProvidedFor ? [] : judgeRequirements(request, machine, services),
    Promise.all(others.map((place) => describeOther(machine, place))),
  ]);
  const ofData = isGuess
    ? judgePlaces(request, seen).filter(({ state }) => state !== 'ok')
    : [...judgePlaces(request, seen), ...ofOthers.flat(), ...judgeDisks(request, seen, disks), ...ports];
  // Until the nodes are known, a service may still run on another one.
  const required = requirements.map((row) =>
    isGuess && row.state === 'stop' ? note(row.subject, row.detail, row.fix) : row,
  );
  const rows = [describeEngine(machine), ...required, ...ofData, ...images.map(({ row }) => row)];
  return { machine, images, disks, section: { title: `On ${machine.name}`, rows } };
}

function describeEngine({
  address,
  info: { ServerVersion, OperatingSystem, SecurityOptions },
}: Machine): Row {
  const detail = `${address}, Docker ${ServerVersion} on ${OperatingSystem}`;
  const has = (option: string): boolean => SecurityOptions?.includes(`name=${option}`) === true;
  if (has('userns'))
    return stop(
      'engine',
      `${detail}, with userns-remap, which would change the owners of the restored files`,
      'Restore on an engine without userns-remap.',
    );
  return has('rootless')
    ? note(
        'engine',
        `${detail}, rootless: file owners in the backup are treated as user IDs inside containers`,
      )
    : ok('engine', detail);
}

async function describeOther(machine: Machine, place: Place): Promise<Row[]> {
  const { source, role } = place;
  const subject = describePlace(place);
  if (!source.startsWith('/'))
    return [ok(subject, 'gets nothing from the backup, and is created if it is missing')];
  if (await hasPath(machine, source)) return role === 'other' ? [ok(subject, 'stays as it is')] : [];
  if (role === 'project') return [ok(subject, 'will be copied from this computer')];
  return role === 'host'
    ? [
        note(
          subject,
          'is mounted by a service, but does not exist on this machine',
          'Provide that file or directory, or the service may not start.',
        ),
      ]
    : [
        note(
          subject,
          'will be created as an empty directory',
          'If this path should be a mounted disk or a file, mount the disk or create the file first.',
        ),
      ];
}
