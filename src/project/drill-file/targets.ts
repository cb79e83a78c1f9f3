// What a drill restores: each entry of `restore`, with the service, volume or directory of the stacks that it names.
import { posix } from 'node:path';
import type { PartSize } from '../../model/part.ts';
import { type DumpField, DUMPS } from '../../databases/all.ts';
import type { ImageRecipe } from '../../lab/lab.ts';
import { STORE_KINDS, type StoreSource } from '../../sources/kinds.ts';
import { usage } from '../../support/errors.ts';
import type { ServiceFacts, StackFacts } from '../compose/facts.ts';
import { familyOf, isWithoutServer } from '../../databases/recognise.ts';
import { anonymousVolume, findPath, findService, sourceOf, usersOf } from '../mounts/lookup.ts';
import type { Address } from './address.ts';
import type { BackupDrill, RestoreEntry, Source } from './definition.ts';
import { type DumpPatterns, listDumps } from './several-dumps.ts';
import { findLoadTarget, isForTool, type LoadTarget, isTyped } from './load-target.ts';

const OR = new Intl.ListFormat('en-GB', { type: 'disjunction' });

interface Common {
  /** As in the drill file: `uploads`. */
  readonly name: string;
  /** Full names of the services that use it: they start after it is restored. */
  readonly services: readonly string[];
}

/** Files in a volume, or in a directory of the node. */
export interface FilesTarget extends Common {
  readonly kind: 'files';
  /** Full name of the volume, or absolute path of the directory. */
  readonly source: string;
  /** Set if a runbook looks for it there: a file of the backup stays one, also if it is a tar. */
  readonly forRunbook?: {
    readonly address: Address;
    /** Whether it wants a repository of restic or borg with that backup, and not the files. */
    readonly isRepository: boolean;
  };
  /** Set if the drill says that its services only read it. */
  readonly isReadOnly?: true;
  /** Set if each drill restores only so much, and what `always` has patterns for. */
  readonly part?: { readonly size: PartSize; readonly always: readonly string[] };
  /** Pattern of the directory in the backup. */
  readonly path: string;
  readonly from: StoreSource;
}

export interface DumpTarget extends Common {
  readonly kind: 'dump';
  readonly database: DumpField;
  readonly service: ServiceFacts;
  /** Pattern of the file in the backup. */
  readonly path: string;
  /** Pattern of the file with its roles. */
  readonly roles: string | undefined;
  readonly databaseName: string | undefined;
  /** Set if another dump is loaded into the same server before it. */
  readonly isFurther?: true;
  /** Where its file goes, for a database that is filled before it starts; undefined for one that runs SQL. */
  readonly file: DatabaseFile | undefined;
  /** Set if the backup has that file where it is among the other files of its volume. */
  readonly isAmongFiles?: true;
  readonly from: StoreSource;
}

export interface DatabaseFile {
  /** Full name, or the path of a directory of the node. */
  readonly volume: string;
  /** Where the service mounts it. */
  readonly mountedAt: string;
  /** Relative to it. */
  readonly path: string;
}

/** Something with data that is not restored. */
export interface EmptyTarget extends Common {
  readonly kind: 'empty';
  readonly reason: string;
}

/** A path that comes with the compose file: no backup has to bring it. */
export interface ProjectTarget extends Common {
  readonly kind: 'project';
  readonly reason: string;
}

/** A target that gets something from a store. */
export type StoredKind = FilesTarget | DumpTarget | LoadTarget;
export type Target = StoredKind | EmptyTarget | ProjectTarget;

export const isFromBackup = (target: Target): target is StoredKind =>
  target.kind !== 'empty' && target.kind !== 'project';

export const isInParts = (target: Target): boolean => target.kind === 'files' && target.part !== undefined;

/** Returns the drill with full paths in place of those beside a compose file, which are others in each checkout: `./uploads`. */
export function withFullPaths<T extends Pick<BackupDrill, 'restore' | 'expect'>>(
  drill: T,
  stacks: readonly StackFacts[],
): T {
  const toFull = (name: string): string => findPath(name, stacks);
  return {
    ...drill,
    restore: Object.fromEntries(Object.entries(drill.restore).map(([name, entry]) => [toFull(name), entry])),
    expect: drill.expect.map((one) => ('files' in one ? { ...one, files: toFull(one.files) } : one)),
  };
}

/** @throws DrillError `usage` for a name that no stack has, with the nearest one */
export const findTargets = (
  drill: Pick<BackupDrill, 'restore' | 'from'>,
  stacks: readonly StackFacts[],
): Target[] =>
  Object.entries(drill.restore)
    .flatMap(([name, entry]): Target | Target[] =>
      'empty' in entry &&
      !name.startsWith('/') &&
      Object.keys(drill.restore).some((other) => name.startsWith(`${other}/`))
        ? // A part of what another entry restores.
          { kind: 'empty', name, reason: entry.empty, services: [] }
        : findTarget(name, entry, drill.from, stacks),
    )
    .map((target, _, all) =>
      target.kind === 'dump' && isAmongFiles(target, all) ? { ...target, isAmongFiles: true } : target,
    );

const isAmongFiles = ({ file, path }: DumpTarget, all: readonly Target[]): boolean =>
  all.some(
    (one) => one.kind === 'files' && one.source === file?.volume && posix.join(one.path, file.path) === path,
  );

function findTarget(
  name: string,
  entry: RestoreEntry,
  common: Source | undefined,
  stacks: readonly StackFacts[],
): Target | Target[] {
  if ('empty' in entry) {
    const services = usersOf(name, stacks);
    if (services.length === 0) sourceOf(name, stacks);
    return { kind: 'empty', name, reason: entry.empty, services };
  }
  if ('project' in entry) {
    if (!name.startsWith('/'))
      throw usage(
        `restore.${name}: the field \`project\` works only for bind mounts, and "${name}" is not the host path of a bind mount`,
        `If ${name} is a volume, replace \`project\` with \`files: <path inside the backup>\`. If you mean a bind mount, replace the key \`${name}\` with the host path from the compose file, e.g. \`./conf\`.`,
      );
    sourceOf(name, stacks);
    return { kind: 'project', name, reason: entry.project, services: usersOf(name, stacks) };
  }
  const from = entry.from ?? common;
  if (from && 'swarm-state' in from)
    throw usage(
      `cannot restore "${name}": \`from\` points to a swarm state backup, which contains no volumes or databases`,
      'In the drill file, a swarm state backup belongs in the top-level field `swarm`. Set `from` to the backup that contains the volumes and dumps. See "Swarm state" in docs/reference/drill-file.md.',
    );
  if (!from)
    throw usage(
      `restore.${name}: no backup source is set`,
      `Add \`from\` at the top level of the drill file, to say where the backup is. Set it to ${OR.format(STORE_KINDS.map(({ field }) => `{ ${field}: … }`))}.`,
    );
  if ('repository' in entry)
    throw usage(
      `restore.${name}: the field \`repository\` can be used only in a drill that has a \`runbook\``,
      'This field copies the whole backup repository into the lab, for your own restore script. To let swarm-drill restore the data, replace `repository` with `files: <path inside the backup>`. To test your own script, see docs/reference/runbooks.md.',
    );
  if ('files' in entry) {
    const source = sourceOf(name, stacks);
    const services = usersOf(name, stacks);
    return {
      kind: 'files',
      name,
      source,
      path: entry.files,
      from,
      services,
      ...(entry['read-only'] && { isReadOnly: true }),
      ...(entry.part && { part: { size: entry.part, always: [entry.always ?? []].flat() } }),
    };
  }
  if (isForTool(entry)) return findLoadTarget(name, entry, from, stacks);
  const database = Object.keys(DUMPS).find((kind) => kind in entry) as DumpField;
  const service = findService(name, stacks, `restore.${name}`);
  const found = service.database;
  if (found !== undefined && !isWithoutServer(database) && DUMPS[database].family !== familyOf(found))
    throw usage(
      `restore.${name}: the restore target names a ${database} dump, but the service ${name} runs ${found}`,
      `In this restore target, replace \`${database}:\` with \`${found}:\`. If the dump belongs to another service, correct the service name instead.`,
    );
  const patterns = (entry as Readonly<Record<DumpField, DumpPatterns>>)[database];
  const dumps = listDumps(name, patterns, {
    service,
    database: 'database' in entry ? entry.database : undefined,
  });
  const at = 'at' in entry ? entry.at : DUMPS[database].inVolume?.at;
  if (at === undefined && isWithoutServer(database))
    throw usage(
      `restore.${name}: the field \`at\` is missing`,
      'Set `at` to the path of the database file in the service, such as /data/app.db.',
    );
  return dumps.map((dump, index) => ({
    kind: 'dump',
    ...dump,
    ...(index > 0 && { isFurther: true }),
    database,
    service,
    roles: 'roles' in entry ? entry.roles : undefined,
    file: at === undefined ? undefined : findFile(at, service, stacks),
    from,
    services: [service.fullName],
  }));
}

/** Finds the volume with that path of the service: one that it mounts, or one that the drill adds. */
function findFile(file: string, service: ServiceFacts, stacks: readonly StackFacts[]): DatabaseFile {
  const own = service.mounts.find(({ kind, target }) => kind === 'bind' && target === file);
  // It is mounted alone: its folder on the node takes the place of the volume.
  if (own)
    return {
      volume: posix.dirname(own.source),
      mountedAt: posix.dirname(file),
      path: posix.basename(own.source),
    };
  const [mount] = service.mounts
    .filter(({ kind, target }) => kind !== 'tmpfs' && file.startsWith(posix.join(target, '/')))
    .toSorted((a, b) => b.target.length - a.target.length);
  const mountedAt = mount?.target ?? posix.dirname(file);
  const path = posix.relative(mountedAt, file);
  if (!mount || mount.kind === 'anonymous')
    return { volume: anonymousVolume(service.fullName, mountedAt), mountedAt, path };
  const { volumes = [] } = stacks.find(({ services }) => services.includes(service)) ?? {};
  const named = mount.kind === 'bind' ? undefined : volumes.find(({ name }) => name === mount.source);
  return { volume: named?.fullName ?? mount.source, mountedAt, path };
}

/** By the full name of a service, volumes that the drill adds where the compose files name none: name to path. */
export type AddedVolumes = ReadonlyMap<string, ReadonlyMap<string, string>>;

export function addedVolumes(targets: readonly Target[]): AddedVolumes {
  const added = new Map<string, Map<string, string>>();
  const add = (service: string, volume: string, path: string): void => {
    added.set(service, (added.get(service) ?? new Map<string, string>()).set(volume, path));
  };
  for (const target of targets) {
    const [owner] = target.services;
    const [, path] = target.name.split(':');
    if (owner === undefined) continue;
    if (target.kind === 'files' && path?.startsWith('/')) add(owner, target.source, path);
    if (target.kind === 'load' && target.copy) add(owner, target.copy.volume, target.copy.at);
    if (target.kind !== 'dump' || !target.file) continue;
    const { volume, mountedAt } = target.file;
    const isMounted = target.service.mounts.some(
      (one) => one.kind !== 'anonymous' && one.target === mountedAt,
    );
    if (!isMounted && !volume.startsWith('/')) add(owner, volume, mountedAt);
  }
  return added;
}

/** Returns the volume or directory into which the target's files are copied. A dump that a running server loads has none. */
export function copiesOf(target: Target): readonly string[] {
  if (target.kind === 'files') return [target.source];
  return target.kind === 'dump' && target.file ? [target.file.volume] : [];
}

/** Returns the images with tools that those of the services may lack. */
export const helpersOf = (targets: readonly Target[]): ImageRecipe[] => [
  ...new Set(
    targets.flatMap((target) =>
      target.kind === 'load' && !isTyped(target.by) ? (target.by.helper ?? []) : [],
    ),
  ),
];
