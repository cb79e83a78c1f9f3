// Decides how a TypeScript drill compares each volume and bind mount of its stacks.
import { posix } from 'node:path';
import { runsSql } from '../../../../databases/recognise.ts';
import { groupBy } from '../../../../support/backports/backports.ts';
import { oneNamed } from '../../../../project/compose/by-name.ts';
import type { ServiceFacts, StackFacts } from '../../../../project/compose/facts.ts';
import { nameOf } from '../../../../project/compose/names.ts';
import { servicesOf, type Session } from '../../../deploy/session.ts';
import { isAbout, isFilledByTool } from '../../../../project/drill-file/is-about.ts';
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
  /** The user's reason, if it needs no backup. */
  readonly disposable: string | undefined;
  /** Whether each deployment copies files into it from the project or the image, with new timestamps. */
  readonly isPrefilled: boolean;
  /** Relative paths that are not its data: other mounts, disposable directories and placeholders such as `.gitkeep`. */
  readonly foreign: readonly string[];
}

type Drilled = Pick<Session, 'stacks' | 'leftOut' | 'disposable' | 'ofProject'>;

/** Omits tmpfs, system paths, and bind mounts that are read-only or declared as part of the project. */
export function listDataMounts(session: Drilled): DataMount[] {
  const { stacks, ofProject = [] } = session;
  const running = servicesOf(session);
  const uses = stacks.flatMap((whole) => {
    const stack = { ...whole, services: whole.services.filter((one) => running.includes(one)) };
    const places = findKept(stack).filter(({ isInMemory }) => !isInMemory);
    return places.map((place) => describeMount(place, stack, session));
  });
  const settings = ofProject.filter(isDeclaredProject).map(({ path }) => path);
  // Stacks may share a mount.
  const mounts = [...groupBy(uses, ({ source }) => source).values()]
    .flatMap((shared) => shared.toSorted((a, b) => ownership(b) - ownership(a)).slice(0, 1))
    .filter(
      ({ place, source, isWritable }) => place.kind !== 'bind' || (isWritable && !settings.includes(source)),
    );
  const separate = [
    ...mounts.map(({ source }) => source),
    ...[...(session.disposable?.keys() ?? [])].map((key) => findPath(key, stacks)),
    ...settings,
  ];
  return mounts.map((mount) => {
    const nested = separate.filter((path) => path !== mount.source && isWithin(path, mount.source));
    return {
      ...mount,
      foreign: [...mount.foreign, ...nested.map((path) => posix.relative(mount.source, path))],
    };
  });
}

const ownership = ({ server, place, isWritable }: DataMount): number =>
  (server ? 4 : 0) + (place.role === 'data' ? 2 : 0) + (isWritable ? 1 : 0);

function describeMount(place: KeptPlace, stack: StackFacts, session: Drilled): DataMount {
  const { stacks, disposable = new Map<string, string>(), ofProject = [] } = session;
  const { name, kind, service, path } = place;
  const volume = kind === 'volume' ? oneNamed(stack.volumes, name) : undefined;
  const copied = ofProject.filter((one) => isWithin(one.path, name) || isWithin(name, one.path));
  const placeholders = copied
    .filter((one) => one.path === name && !hasContent(one))
    .flatMap(({ real, clone }) => (clone?.files ?? []).map((file) => posix.relative(real, file.path)));
  // An image may keep its database in an unusual directory.
  const isOnlyVolume = kind === 'volume' && service.database !== undefined && isFilledByTool(service, place);
  const server = place.server ?? (isOnlyVolume ? service : undefined);
  const [, reason] =
    [...disposable].find(([key]) =>
      isAbout({ kind: 'empty', name: findPath(key, stacks), reason: '', services: [] }, place, stack),
    ) ?? [];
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
    disposable: server && runsSql(server) ? undefined : reason,
    isPrefilled: kind === 'anonymous' || copied.some(hasContent),
    foreign: placeholders,
  };
}

/** Returns the option of `stack` and `composeProject` that declares these mounts disposable. */
export const disposableLine = (...mounts: readonly DataMount[]): string =>
  `\`mounts: { ${mounts.map(({ name }) => `${asKey(name)}: { empty: '<reason>' }`).join(', ')} }\``;

export const asKey = (name: string): string => (/^[a-z_]\w*$/i.test(name) ? name : `'${name}'`);
