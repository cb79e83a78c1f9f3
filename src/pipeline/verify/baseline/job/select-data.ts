// Decides which mounts and database servers the backup job has to cover.
import { posix } from 'node:path';
import { isWithoutServer, runsSql } from '../../../../databases/recognise.ts';
import type { ServiceFacts, StackFacts } from '../../../../project/compose/facts.ts';
import { servicesOf, servicesToStart, type Session } from '../../../deploy/session.ts';
import { isAbout } from '../../../../project/drill-file/is-about.ts';
import { copiesOf, isFromBackup, type Target } from '../../../../project/drill-file/targets.ts';
import { anonymousVolume } from '../../../../project/mounts/lookup.ts';
import { isWithin } from '../../../../project/mounts/project.ts';
import { type DataMount, listDataMounts } from '../stack/data-mounts.ts';
import { isSamePath, type MountAddress } from './locate.ts';

export interface SelectOptions {
  readonly targets: readonly Target[];
  /** Host paths or volumes in which the job stores the backup. */
  readonly storagePaths: readonly string[];
}

export interface SelectedMount extends MountAddress {
  /** Its key in `restore`. */
  readonly name: string;
  /** `image`: a volume that only the image declares. */
  readonly kind: 'volume' | 'bind' | 'anonymous' | 'image';
  /** Whether `restore` has an entry for all or part of it. */
  readonly hasTarget: boolean;
  /** Relative paths that are not compared. */
  readonly excluded: readonly string[];
}

export interface SelectedServer {
  readonly service: ServiceFacts;
  /** The entries of `restore` for the server or its files. */
  readonly targets: readonly Target[];
  /** Databases, tables or key prefixes that are declared `empty`. */
  readonly excluded: readonly string[];
}

type Stacks = Pick<Session, 'stacks' | 'leftOut' | 'ofProject'>;

/** @param volumePaths returns where the containers of a service have volumes */
export function selectMounts(
  session: Stacks,
  { targets, storagePaths }: SelectOptions,
  volumePaths: (service: ServiceFacts) => readonly string[],
): SelectedMount[] {
  const filled = targets.flatMap(copiesOf);
  const hasTarget = (source: string): boolean =>
    filled.some((one) => isWithin(one, source) || isWithin(source, one));
  const listed = listDataMounts(session);
  const declared = listed
    .filter(
      ({ server, place, source, isWritable }) =>
        !server && (hasTarget(source) || (isWritable && place.role === 'data')),
    )
    .filter((mount) =>
      targetsOf(mount, session, targets).every(
        (one) => isFromBackup(one) && !loadsInto(one, mount.place.service),
      ),
    )
    .map(({ name, source, foreign, place: { kind, service, path } }) => ({
      name,
      source,
      foreign,
      kind,
      service,
      path,
    }));
  const applications = servicesOf(session).filter(
    (service) =>
      service.backsUp === undefined && !isServer(service, targets) && !isDisposable(service, '', targets),
  );
  const readOnly = applications.flatMap((service) =>
    service.mounts
      .filter(
        ({ kind, source }) =>
          kind === 'bind' && filled.includes(source) && !listed.some((one) => isWithin(source, one.source)),
      )
      .map(({ source, target: path }) => ({
        name: source,
        source,
        foreign: [],
        kind: 'bind' as const,
        service,
        path,
      })),
  );
  const ofImages = applications.flatMap((service) =>
    volumePaths(service)
      .filter(
        (path) =>
          !service.mounts.some(({ target }) => isSamePath(target, path)) &&
          !isDisposable(service, `:${path}`, targets),
      )
      .map((path) => ({
        name: `${service.name}:${path}`,
        source: anonymousVolume(service.fullName, path),
        foreign: [],
        kind: 'image' as const,
        service,
        path,
      })),
  );
  const unique = new Map([...declared, ...readOnly, ...ofImages].map((one) => [one.source, one]));
  return [...unique.values()]
    .filter(({ source }) => !storagePaths.some((path) => isWithin(source, path)))
    .map(({ foreign, service, ...mount }) => ({
      ...mount,
      service: service.fullName,
      hasTarget: hasTarget(mount.source),
      excluded: [
        ...foreign,
        ...below([mount.name, mount.source], [...disposableNames(targets), ...storagePaths]),
        // Docker creates an empty file or directory for each nested mount.
        ...below(
          [mount.path],
          service.mounts.map(({ target }) => target),
        ),
      ],
    }));
}

/** A server without SQL, a volume or an entry in `restore` is taken for a cache. */
export function selectServers(session: Stacks, targets: readonly Target[]): SelectedServer[] {
  const mounts = listDataMounts(session);
  return servicesToStart(session)
    .filter((service) => isServer(service, targets) && service.replicas > 0)
    .flatMap((service) => {
      const own = mounts.filter(({ server }) => server?.fullName === service.fullName);
      const entries = [
        ...targets.filter((target) => loadsInto(target, service)),
        ...own.flatMap((mount) => targetsOf(mount, session, targets)),
      ];
      const restoring = entries.filter(isFromBackup);
      const needsNoBackup =
        entries.length > 0 || isDisposable(service, '', targets) || (own.length === 0 && !runsSql(service));
      if (restoring.length === 0 && needsNoBackup) return [];
      const names = [service.name, service.fullName, ...own.map(({ name }) => name)];
      // A dump tells the kind of a server whose image does not.
      const dump = restoring.find((one) => one.kind === 'dump');
      const database = service.database ?? (dump?.database as ServiceFacts['database']);
      return [
        {
          service: { ...service, database },
          targets: restoring,
          excluded: below(names, disposableNames(targets)),
        },
      ];
    });
}

const loadsInto = (target: Target, { fullName }: ServiceFacts): boolean =>
  (target.kind === 'load' || (target.kind === 'dump' && !isWithoutServer(target.database))) &&
  target.service.fullName === fullName;

const isServer = (service: ServiceFacts, targets: readonly Target[]): boolean =>
  service.database !== undefined || targets.some((target) => loadsInto(target, service));

function targetsOf({ place }: DataMount, { stacks }: Stacks, targets: readonly Target[]): Target[] {
  const stack = stacks.find(({ services }) => services.includes(place.service)) as StackFacts;
  return targets.filter((target) => isAbout(target, place, stack));
}

const disposableNames = (targets: readonly Target[]): string[] =>
  targets.filter((target) => !isFromBackup(target)).map(({ name }) => name);

const isDisposable = (
  { name, fullName }: ServiceFacts,
  suffix: string,
  targets: readonly Target[],
): boolean => disposableNames(targets).some((one) => one === name + suffix || one === fullName + suffix);

/** Returns the paths inside any of the parents, relative to that parent. */
const below = (parents: readonly string[], paths: readonly string[]): string[] =>
  parents.flatMap((parent) =>
    paths
      .filter((path) => path !== parent && isWithin(path, parent))
      .map((path) => posix.relative(parent, path)),
  );
