// Lists the volumes and bind mounts of the stacks, and decides which paths of each are compared. Every kind of drill with fixtures uses it.
import { posix } from 'node:path';
import { isWithoutServer, runsSql } from '../../../../databases/recognise.ts';
import { oneNamed } from '../../../../project/compose/by-name.ts';
import type { ServiceFacts, StackFacts } from '../../../../project/compose/facts.ts';
import { nameOf } from '../../../../project/compose/names.ts';
import { servicesOf, type Session } from '../../../deploy/session.ts';
import { isAbout, isFilledByTool } from '../../../../project/drill-file/is-about.ts';
import { isFromBackup, type Target } from '../../../../project/drill-file/targets.ts';
import { nameInDrill } from '../../../locate/origins/missing-entries.ts';
import { findKept, type KeptPlace } from '../../../../project/mounts/kept.ts';
import { anonymousVolume, findPath } from '../../../../project/mounts/lookup.ts';
import { hasContent, isWithin } from '../../../../project/mounts/project.ts';
import { isDeclaredProject } from '../../../deploy/mounted.ts';

export interface DataMount {
  /** Its name in reports, and its key in the `mounts` option: `uploads`, `./uploads`, `web:/uploads`. */
  readonly name: string;
  /** The full name of a volume, or the host path. */
  readonly source: string;
  readonly place: KeptPlace;
  readonly isWritable: boolean;
  /** The database server that keeps its files here. Its data is compared through its client. */
  readonly server: ServiceFacts | undefined;
  /** The user's reason, if it needs no backup. Empty if a tool fills it, or the project has it. */
  readonly disposable: string | undefined;
  /** Whether each deployment copies files into it from the project or the image, with new timestamps. */
  readonly isPrefilled: boolean;
  /** Whether only the image declares it. */
  readonly isOfImage: boolean;
  /** The entries of `restore` that stand for all of it. */
  readonly targets: readonly Target[];
  /** Whether `restore` fills all or part of it. */
  readonly hasTarget: boolean;
  /** What is not its data, as `readMounts` takes it: other mounts, disposable directories and placeholders such as `.gitkeep`. */
  readonly excluded: readonly string[];
  /** What `restore` fills inside of something disposable. */
  readonly included: readonly string[];
}

export type Drilled = Pick<Session, 'stacks' | 'leftOut' | 'disposable' | 'ofProject'>;

export interface Declarations {
  readonly targets: readonly Target[];
  /** Host paths or volumes in which a backup job stores the backup. */
  readonly storagePaths?: readonly string[];
  /** Returns where the containers of a service have volumes. Without it, those that only an image declares are omitted. */
  readonly volumePaths?: (service: ServiceFacts) => readonly string[];
}

/** Returns the `mounts` option of a TypeScript drill as the entries of a drill file. */
export const disposableTargets = ({
  disposable = new Map<string, string>(),
  stacks,
}: Drilled): Extract<Target, { kind: 'empty' }>[] =>
  [...disposable].map(([name, reason]) => ({
    kind: 'empty',
    name: findPath(name, stacks),
    reason,
    services: [],
  }));

/** Omits tmpfs and system paths. It also omits bind mounts that are read-only or declared as part of the project, unless `restore` fills them. */
export function listDataMounts(
  session: Drilled,
  { targets, storagePaths = [], volumePaths = () => [] }: Declarations = {
    targets: disposableTargets(session),
  },
): DataMount[] {
  const { stacks, ofProject = [] } = session;
  const running = servicesOf(session);
  const restored = targets.flatMap(restoredPath);
  const uses = stacks.flatMap((whole) => {
    const stack = { ...whole, services: whole.services.filter((one) => running.includes(one)) };
    const kept = findKept(stack).filter(({ isInMemory }) => !isInMemory);
    const others = stack.services
      .filter((service) => service.backsUp === undefined && !isServer(service, targets))
      .flatMap((service) => [
        ...restoredBinds(service, restored),
        ...volumesOfImage(service, volumePaths(service)),
      ]);
    return [...kept, ...others].map((place) => describeMount(place, stack, session, targets));
  });
  const settings = ofProject.filter(isDeclaredProject).map(({ path }) => path);
  // Stacks may share a mount.
  const candidates = [...Map.groupBy(uses, ({ source }) => source).values()].flatMap((shared) =>
    shared.toSorted((a, b) => ownership(b) - ownership(a)).slice(0, 1),
  );
  const written = candidates.filter(
    ({ place, source, isWritable }) => place.kind !== 'bind' || (isWritable && !settings.includes(source)),
  );
  const isRestoredAlone = ({ source }: Use): boolean =>
    restored.includes(source) && !written.some((one) => isWithin(source, one.source));
  const mounts = candidates.filter((one) => written.includes(one) || isRestoredAlone(one));
  const separate = [...mounts.map(({ source }) => source), ...settings, ...storagePaths];
  return mounts
    .filter(({ source }) => !storagePaths.some((path) => isWithin(source, path)))
    .map((mount) => withPaths(mount, separate, targets));
}

type Use = Omit<DataMount, 'hasTarget' | 'included'>;

const ownership = ({ server, place, isWritable }: Use): number =>
  (server ? 4 : 0) + (place.role === 'data' ? 2 : 0) + (isWritable ? 1 : 0);

/** Returns the volume, directory or file that a target fills. */
function restoredPath(target: Target): string[] {
  if (target.kind === 'files') return [target.source];
  return target.kind === 'dump' && target.file ? [posix.join(target.file.volume, target.file.path)] : [];
}

export const loadsInto = (target: Target, { fullName }: ServiceFacts): boolean =>
  (target.kind === 'load' || (target.kind === 'dump' && !isWithoutServer(target.database))) &&
  target.service.fullName === fullName;

export const isServer = (service: ServiceFacts, targets: readonly Target[]): boolean =>
  service.database !== undefined || targets.some((target) => loadsInto(target, service));

export const isSamePath = (one: string, other: string): boolean => posix.relative(one, other) === '';

const placeOf = (service: ServiceFacts, kind: KeptPlace['kind'], name: string, path: string): KeptPlace => ({
  service,
  kind,
  name,
  path,
  role: 'data',
  others: [],
  server: undefined,
  isInMemory: false,
  guess: undefined,
});

const restoredBinds = (service: ServiceFacts, restored: readonly string[]): KeptPlace[] =>
  service.mounts
    .filter(({ kind, source }) => kind === 'bind' && restored.includes(source))
    .map(({ source, target }) => placeOf(service, 'bind', source, target));

const volumesOfImage = (service: ServiceFacts, paths: readonly string[]): KeptPlace[] =>
  paths
    .filter((path) => !declares(service, path))
    .map((path) => placeOf(service, 'anonymous', `${service.name}:${path}`, path));

const declares = ({ mounts }: ServiceFacts, path: string): boolean =>
  mounts.some(({ target }) => isSamePath(target, path));

function describeMount(place: KeptPlace, stack: StackFacts, session: Drilled, all: readonly Target[]): Use {
  const { stacks, ofProject = [] } = session;
  const { name, kind, service, path } = place;
  const volume = kind === 'volume' ? oneNamed(stack.volumes, name) : undefined;
  const copied = ofProject.filter((one) => isWithin(one.path, name) || isWithin(name, one.path));
  const placeholders = copied
    .filter((one) => one.path === name && !hasContent(one))
    .flatMap(({ real, clone }) => (clone?.files ?? []).map((file) => posix.relative(real, file.path)));
  // An image may keep its database in an unusual directory.
  const isOnlyVolume = kind === 'volume' && service.database !== undefined && isFilledByTool(service, place);
  const server = place.server ?? (isOnlyVolume ? service : undefined);
  const targets = all.filter((target) => isAbout(target, place, stack));
  const waiver = targets.find((one) => !isFromBackup(one) || (!server && loadsInto(one, service)));
  return {
    name: volume
      ? nameOf(volume, stacks)
      : nameInDrill({ name, stack, isOfProject: copied.length > 0 }, stacks),
    source: kind === 'anonymous' ? anonymousVolume(service.fullName, path) : (volume?.fullName ?? name),
    place,
    isWritable:
      kind === 'anonymous' ||
      stack.services.some(({ mounts }) =>
        mounts.some(({ source, readOnly }) => source === name && !readOnly),
      ),
    server,
    // SQL databases are always compared.
    disposable:
      !waiver || (server && runsSql(server)) ? undefined : waiver.kind === 'empty' ? waiver.reason : '',
    isPrefilled: kind === 'anonymous' || copied.some(hasContent),
    isOfImage: !declares(service, path),
    targets,
    excluded: placeholders,
  };
}

/** Whatever is restored is compared: a declaration that something needs no backup does not extend to a target inside it. */
function withPaths(mount: Use, separate: readonly string[], targets: readonly Target[]): DataMount {
  const { name, source, place } = mount;
  const restored = targets.flatMap(restoredPath);
  const foreign = [
    ...mount.excluded,
    ...below([source], separate),
    // Docker creates an empty file or directory for each nested mount.
    ...below(
      [place.path],
      place.service.mounts.map(({ target }) => target),
    ),
  ];
  const disposable = restored.includes(source) && !mount.server ? undefined : mount.disposable;
  const waived = below([name, source], disposableNames(targets));
  const isIn = (paths: readonly string[], path: string): boolean => paths.some((one) => isWithin(path, one));
  return {
    ...mount,
    disposable,
    hasTarget: restored.some((one) => isWithin(one, source) || isWithin(source, one)),
    excluded:
      disposable === undefined ? [...new Set([...foreign, ...waived])].map((path) => `/${path}`) : [''],
    included: below([source], restored).filter(
      (path) => (disposable !== undefined || isIn(waived, path)) && !isIn(foreign, path),
    ),
  };
}

export const disposableNames = (targets: readonly Target[]): string[] =>
  targets.filter((target) => !isFromBackup(target)).map(({ name }) => name);

/** Returns the paths inside any of the parents, relative to that parent. */
export const below = (parents: readonly string[], paths: readonly string[]): string[] =>
  parents.flatMap((parent) =>
    paths
      .filter((path) => path !== parent && isWithin(path, parent))
      .map((path) => posix.relative(parent, path)),
  );

/** Returns its name in a sentence. */
export const labelOf = ({ name, place }: Pick<DataMount, 'name' | 'place'>): string =>
  `${place.kind === 'bind' ? 'bind mount' : 'volume'} ${name}`;

/** Returns the option of `stack` and `composeProject` that declares these mounts disposable. */
export const disposableLine = (...mounts: readonly DataMount[]): string =>
  `\`mounts: { ${mounts.map(({ name }) => `${asKey(name)}: { empty: '<reason>' }`).join(', ')} }\``;

export const asKey = (name: string): string => (/^[a-z_]\w*$/i.test(name) ? name : `'${name}'`);
