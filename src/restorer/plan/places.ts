// Every volume and path that the services need, and what a restore does with it. It writes nowhere else.
import { posix } from 'node:path';
import { isDataDirectory, isWithoutServer } from '../../databases/recognise.ts';
import type { VolumeInspection, VolumeSpec } from '../../lab/engine/api.ts';
import type { MountFacts, ObjectFacts, ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { textsOf } from '../../project/compose/raw.ts';
import { servicesOf } from '../../pipeline/deploy/session.ts';
import { isAbout } from '../../project/drill-file/is-about.ts';
import { isFromBackup, type StoredKind } from '../../project/drill-file/targets.ts';
import { isOfHost } from '../../project/mounts/data.ts';
import { findKept } from '../../project/mounts/kept.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { PROJECT_LABEL } from '../../lab/swarm/service/containers.ts';
import { STACK_LABEL } from '../../lab/swarm/service/service-spec.ts';
import { isSelected, type RestoreRequest, stackOf } from './request.ts';

export interface Place {
  /** Full name of a volume, or a path of the machine. */
  readonly source: string;
  /**
   * - `data`: has to be empty. The backup fills it, or it is a volume of the project that the drill declares empty.
   * - `project`: comes with the compose file, and is copied to a machine that lacks it.
   * - `other`: stays as it is, and is created if it is missing.
   * - `host`: a part of the machine, such as its clock.
   */
  readonly role: 'data' | 'project' | 'other' | 'host';
  /** Names of the entries of `restore` that write there. */
  readonly entries: readonly string[];
  /** Full names of the services that use it. */
  readonly services: readonly string[];
  readonly isFile: boolean;
  /** Whether it only holds a backup while a tool reads that. */
  readonly isCopy: boolean;
  /** How the engine has to know it. A volume that only stands for a folder has that folder as its source. */
  readonly volume: VolumeSpec | undefined;
  /** Whether the compose file puts it on another machine, on a device, or into a plugin. */
  readonly isShare: boolean;
  /** Whether the engine has the volume with another definition than the compose file. */
  readonly isRedefined: boolean;
  /** Relative paths in a directory with data that stay: what the restore itself needs, and what the drill does not take from the backup. */
  readonly keep: readonly string[];
}

type Use = Pick<Place, 'source' | 'services'> &
  Partial<Pick<Place, 'entries' | 'isFile' | 'isCopy' | 'role'>>;

/** @param volumes those that the engine has. Containers mount them as they are, whatever the compose files say now */
export function listPlaces(request: RestoreRequest, volumes: readonly VolumeInspection[] = []): Place[] {
  const unselected = request.targets.filter(isFromBackup).filter((one) => !isSelected(request, one));
  const uses = [
    ...request.found.stored.flatMap(({ target, mounted }) =>
      filledBy(target, request, mounted !== undefined),
    ),
    ...servicesOf(request).flatMap((one) => usedBy(one, request)),
    ...unselected.flatMap((one) =>
      sourcesOf(one, request).map((source) => ({ source, services: one.services })),
    ),
  ];
  const places = [...Map.groupBy(uses, ({ source }) => source)].flatMap(
    ([source, same]) =>
      placeOf(
        source,
        same,
        request,
        volumes.find(({ Name }) => Name === source),
      ) ?? [],
  );
  const staying = [...request.needed, ...notFromBackup(request).map((source) => locate(source, places))];
  const keptIn = ({ source, role }: Place): string[] => {
    const inside = staying.filter(
      (path) => role === 'data' && source.startsWith('/') && isBelow(path, source),
    );
    return unique(inside.filter((path) => !inside.some((other) => isBelow(path, other))));
  };
  // A folder stands for all that is in it, except for what stays.
  const outerOf = (place: Place): Place =>
    places
      .filter(
        (one) => one.role === 'data' && one.source.startsWith('/') && isWithin(place.source, one.source),
      )
      .filter((one) => !keptIn(one).some((path) => isWithin(place.source, path)))
      .sort((a, b) => a.source.length - b.source.length)[0] ?? place;
  return places.map((place) => {
    if (outerOf(place) !== place) return { ...place, role: 'other', entries: [] };
    const inner = places.filter((one) => outerOf(one) === place);
    return {
      ...place,
      keep: keptIn(place).map((path) => posix.relative(place.source, path)),
      entries: unique(inner.flatMap((one) => one.entries)),
      services: unique(inner.flatMap((one) => one.services)),
    };
  });
}

/** Returns the volumes and paths whose entry is `empty` or `project`, and those without an entry. */
const notFromBackup = ({ targets, found, stacks }: RestoreRequest): string[] =>
  [...targets.filter((one) => !isFromBackup(one)), ...found.missingEntries].map(
    ({ name }) => stacks.flatMap(({ volumes }) => volumes).find((one) => one.name === name)?.fullName ?? name,
  );

/** Returns the directory that a volume stands for; any other source as it is. */
export const locate = (source: string, places: readonly Place[]): string =>
  places.find(({ volume }) => volume?.Name === source)?.source ?? source;

const isBelow = (path: string, directory: string): boolean => path !== directory && isWithin(path, directory);

const unique = (names: readonly string[]): string[] => [...new Set(names)];

/** What a database keeps beside its file. A restore of the file replaces them, too. */
const BESIDE = ['-wal', '-shm', '-journal'];

/** Returns the volumes and paths that keep the data of a target. */
export const sourcesOf = (target: StoredKind, request: RestoreRequest): string[] =>
  filledBy(target, request, false).flatMap(({ source, entries = [] }) => (entries.length > 0 ? source : []));

function filledBy(target: StoredKind, request: RestoreRequest, isMountedFile: boolean): Use[] {
  const { services } = target;
  const filled = (source: string, isFile = false): Use => ({
    source,
    services,
    isFile,
    role: 'data',
    entries: [target.name],
  });
  if (target.kind === 'files') return [filled(target.source, isMountedFile)];
  if (target.kind === 'dump' && target.file) {
    const { volume, path } = target.file;
    const isOwnFolder =
      target.service.mounts.some(({ source }) => source === volume) &&
      !request.needed.some((one) => isWithin(one, volume)) &&
      !(isWithoutServer(target.database) && notFromBackup(request).includes(volume));
    if (isOwnFolder || !volume.startsWith('/')) return [filled(volume)];
    const file = posix.join(volume, path);
    return [filled(file, true), ...BESIDE.map((ending) => ({ ...filled(file + ending, true), entries: [] }))];
  }
  const { service } = target;
  const copy =
    target.kind === 'load' && target.copy
      ? [{ ...filled(target.copy.volume), entries: [], isCopy: true }]
      : [];
  const own = service.mounts.filter((mount) => mayGetData(service, mount, request));
  return [
    ...own.flatMap((mount) => sourceOf(service, mount, request) ?? []).map((source) => filled(source)),
    ...copy,
  ];
}

/** A server may keep its data in any place outside /etc that it can write to, unless the drill says what else that place is. */
function mayGetData(
  service: ServiceFacts,
  { source, target, readOnly }: MountFacts,
  request: RestoreRequest,
): boolean {
  if (readOnly || isOfHost(source) || request.found.ofProject.some(({ path }) => path === source))
    return false;
  if (isDataDirectory(service, target)) return true;
  if (isWithin(target, '/etc')) return false;
  const stack = stackOf(service, request);
  const place = findKept(stack).find(({ name }) => name === source);
  const hasOwnEntry = request.targets.some(
    (one) => !('service' in one) && place && isAbout(one, place, stack),
  );
  return !hasOwnEntry;
}

function usedBy(service: ServiceFacts, request: RestoreRequest): Use[] {
  const stack = stackOf(service, request);
  const services = [service.fullName];
  // Compose mounts these files. Swarm has their contents itself, and those of the backup are put back with the compose files.
  const files = (stack.project && !stack.backedUp ? (['secrets', 'configs'] as const) : []).flatMap((kind) =>
    stack[kind].filter(({ name }) => service[kind].includes(name)).flatMap(({ file }) => file ?? []),
  );
  return [
    ...service.mounts
      .flatMap((mount) => sourceOf(service, mount, request) ?? [])
      .map((source) => ({ source, services })),
    ...files.map((source): Use => ({ source, services, role: 'project', isFile: true })),
  ];
}

function sourceOf(
  service: ServiceFacts,
  { kind, source }: MountFacts,
  request: RestoreRequest,
): string | undefined {
  if (kind === 'bind') return source;
  return kind === 'volume'
    ? stackOf(service, request).volumes.find(({ name }) => name === source)?.fullName
    : undefined;
}

/** Returns undefined for a volume in memory. */
function placeOf(
  source: string,
  uses: readonly Use[],
  request: RestoreRequest,
  existing?: VolumeInspection,
): Place | undefined {
  const { stacks, found, providers = [] } = request;
  const { hasLocalVolumes } = request.files;
  const { role } = uses.find((use) => use.role !== undefined) ?? {};
  const common = {
    entries: uses.flatMap(({ entries = [] }) => entries),
    services: uses.flatMap(({ services }) => services),
    isFile: uses.some(({ isFile }) => isFile),
    isCopy: uses.some(({ isCopy }) => isCopy),
    isRedefined: false,
    keep: [],
  };
  if (source.startsWith('/')) {
    const usual = found.ofProject.some(({ path }) => path === source)
      ? 'project'
      : isOfHost(source)
        ? 'host'
        : 'other';
    return { ...common, source, role: role ?? usual, volume: undefined, isShare: false };
  }
  const defined = definitionOf(source, stacks);
  const wanted = defined ?? definitionOf(source, providers) ?? { Name: source, Driver: 'local' };
  const volume =
    existing && !hasLocalVolumes
      ? { ...wanted, Driver: existing.Driver, DriverOpts: existing.Options ?? {} }
      : wanted;
  if (volume.DriverOpts?.['type'] === 'tmpfs') return undefined;
  const folder = boundFolderOf(volume);
  const isOwn = defined !== undefined && !isSharedVolume(volume) && folder === undefined;
  const hasNoEntry = found.missingEntries.some(({ name, stack }) =>
    stack.volumes.some((one) => one.name === name && one.fullName === source),
  );
  return {
    ...common,
    source: folder === undefined || hasLocalVolumes ? source : posix.resolve('/', folder),
    role: role ?? (isOwn && !hasNoEntry && !request.only ? 'data' : 'other'),
    volume: hasLocalVolumes ? { ...volume, Driver: 'local', DriverOpts: {} } : volume,
    isShare: isSharedVolume(volume),
    isRedefined: defined !== undefined && locationOf(defined) !== locationOf(volume),
  };
}

const boundFolderOf = ({ Driver, DriverOpts: { device, o = '' } = {} }: VolumeSpec): string | undefined =>
  Driver === 'local' && /\br?bind\b/.test(o) ? device : undefined;

const isSharedVolume = (volume: VolumeSpec): boolean =>
  boundFolderOf(volume) === undefined &&
  volume.DriverOpts?.['type'] !== 'tmpfs' &&
  (volume.Driver !== 'local' || volume.DriverOpts?.['device'] !== undefined);

/** Whether the compose files define a volume whose data a restore never sets aside. @param source its full name */
export function isShare(source: string, stacks: readonly StackFacts[]): boolean {
  const defined = definitionOf(source, stacks);
  return defined !== undefined && isSharedVolume(defined);
}

const locationOf = ({ Driver = '', DriverOpts }: VolumeSpec): string =>
  `${Driver.replace(/:latest$/, '')} ${DriverOpts?.['device']}`;

const definitionOf = (volume: string, stacks: readonly StackFacts[]): VolumeSpec | undefined =>
  stacks.flatMap((stack) =>
    stack.volumes
      .filter((one) => one.fullName === volume && !one.isExternal)
      .map((one) => specOf(one, stack)),
  )[0];

/** With the labels by which Compose and `docker stack` know their own volumes. */
const specOf = (
  { name, fullName, driver = 'local', driverOptions, fields }: ObjectFacts,
  stack: StackFacts,
): VolumeSpec => ({
  Name: fullName,
  Driver: driver,
  DriverOpts: driverOptions,
  Labels: {
    ...textsOf(fields.labels),
    ...(stack.project
      ? { [PROJECT_LABEL]: stack.name, 'com.docker.compose.volume': name }
      : { [STACK_LABEL]: stack.name }),
  },
});

export const describePlace = ({ source }: Pick<Place, 'source'>): string =>
  source.startsWith('/') ? source : `volume ${source}`;
