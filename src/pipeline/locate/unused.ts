// What the newest backup has of the stacks, and no entry uses. It is looked for beside what the entries do use: listing a whole store takes long.
import { posix } from 'node:path';
import { DUMPS } from '../../databases/all.ts';
import { ownDatabaseOf } from '../../databases/recognise.ts';
import { isTar, withoutEncryption } from '../../support/file-extensions.ts';
import { shownDirectory } from '../../support/redaction/directory-name.ts';
import type { StoredFile, StoredItem } from '../../sources/store.ts';
import { HOUR } from '../../support/dates-in-names.ts';
import { databasesOf } from '../../project/compose/connections.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import {
  type DumpTarget,
  type FilesTarget,
  isFromBackup,
  type Target,
} from '../../project/drill-file/targets.ts';
import type { StoredTarget } from './find-stored.ts';
import { covers, findNewerSiblings } from './newer-sibling.ts';
import { databaseOfDump, dumpName, isNamedAsDump, seriesOf } from './search/stored-dumps.ts';
import { isNamedAsManifest } from '../../sources/manifest-name.ts';
import {
  asDirectoryBeside,
  asEmptyVolume,
  asNewerBackup,
  asOtherDump,
  asRoles,
  asUnknownVolume,
  type UnusedWords,
} from './wording/unused.ts';

export interface Unused extends UnusedWords {
  /** With `*` for its date. */
  readonly pattern: string;
  /** Whether the compose files show that the stacks need it. Otherwise it may be that of another stack. */
  readonly isNeeded: boolean;
}

interface Drill {
  readonly drill: Pick<BackupDrill, 'unused' | 'runbook'>;
  readonly stacks: readonly StackFacts[];
  readonly targets: readonly Target[];
  /** Directory of the drill file. */
  readonly base?: string;
}

/** What is that much older than a dump is left from another backup. */
const SAME_NIGHT = 20 * HOUR;

/** Those that are needed first. What can't be listed is not named: the entries that use the store say what is wrong with it. */
export async function findUnused(stored: readonly StoredTarget[], read: Drill): Promise<Unused[]> {
  // Nobody knows which files a runbook reads.
  if (read.drill.runbook) return [];
  const dumps = stored.filter(
    (one): one is StoredTarget<DumpTarget> => one.target.kind === 'dump' && !one.target.file,
  );
  const beside = [
    ...dumps.map((one) => dumpsBeside(one, dumps, read)),
    ...stored.flatMap(({ target, item }) =>
      target.kind === 'files' ? [volumesBeside(target, item, read), foldersBeside(target, item, read)] : [],
    ),
  ];
  const found = (await Promise.all(beside.map((one) => one.catch(() => [])))).flat();
  const used = [
    ...Object.keys(read.drill.unused ?? {}),
    ...stored.flatMap(({ target, item, roles }) => [target.path, item.path, roles?.path ?? target.path]),
    ...read.targets.filter(isFromBackup).map(({ path }) => path),
  ];
  const unused = found.filter(({ path }) => !used.some((pattern) => covers(pattern, path)));
  const newer = (await Promise.all(stored.map((one) => newerBeside(one, read.base).catch(() => [])))).flat();
  const excused = Object.keys(read.drill.unused ?? {});
  const sorted = [
    ...newer.filter(({ pattern }) => !excused.some((one) => covers(one, pattern))),
    ...unused,
  ].toSorted((a, b) => Number(b.isNeeded) - Number(a.isNeeded));
  return [...Map.groupBy(sorted, ({ pattern }) => pattern).values()].flatMap(([first]) => first ?? []);
}

type Beside = Unused & Pick<StoredFile, 'path'>;

const newerBeside = async (one: StoredTarget, base: string | undefined): Promise<Unused[]> =>
  (await findNewerSiblings(one, base)).map(({ pattern, restored }) => ({
    pattern,
    ...asNewerBackup(restored, one.store.archives ? undefined : one.target.name),
    isNeeded: true,
  }));

/** Returns what was written in the same night as this dump, and looks like one. */
async function listDumpsNear(item: StoredItem): Promise<string[]> {
  const folder = posix.basename(posix.dirname(item.path));
  // Some jobs have a folder for each database.
  const hasOwnFolder = /[a-z]/i.test(folder) && databaseOfDump(item.path, [folder]) !== undefined;
  const files = (await item.near?.(hasOwnFolder ? '../*/*' : '*')) ?? [];
  const writtenAt = files.find(({ path }) => path === item.path)?.changedAt ?? Number(item.changedAt);
  const ending = posix.extname(item.path);
  const isDump = (path: string): boolean =>
    isNamedAsDump(withoutEncryption(path)) || (ending !== '' && path.endsWith(ending) && !isTar(path));
  return files
    .filter(({ type, bytes }) => type === item.kind && (type === 'directory' || bytes > 0))
    .filter(
      ({ path, changedAt }) => changedAt > writtenAt - SAME_NIGHT && isDump(path) && !isNamedAsManifest(path),
    )
    .map(({ path }) => path);
}

/** @param restored all dumps that the drill restores */
async function dumpsBeside(
  { target, item }: StoredTarget<DumpTarget>,
  restored: readonly StoredTarget<DumpTarget>[],
  { stacks }: Drill,
): Promise<Beside[]> {
  const { service, name, database, roles } = target;
  const paths = await listDumpsNear(item);
  const patterns = seriesOf([...paths, ...restored.map((one) => one.item.path)]);
  const names = patterns.map((pattern) => dumpName(withoutEncryption(pattern)));
  const needed = databasesOf(
    service,
    stacks.flatMap(({ services }) => services),
  );
  const own = ownDatabaseOf(service);
  // A dump that is called like no database may have all of them.
  const ofItem = target.databaseName ?? databaseOfDump(item.path, [needed, own ?? []].flat());
  const entries = restored
    .filter((one) => one.target.service === service)
    .map(({ target: one }) => [one.databaseName ?? ofItem ?? own, one.path] as const);
  const [entry = name] = name.split('/');
  return paths.flatMap((path, index): Beside[] => {
    const pattern = patterns[index] ?? path;
    // A copy of one that is restored.
    if (names.includes(names[index] ?? '', paths.length)) return [];
    if (/roles|globals/i.test(posix.basename(path))) {
      const isOfUse = DUMPS[database].hasRolesApart && roles === undefined;
      return isOfUse ? [{ path, pattern, ...asRoles(pattern, entry), isNeeded: false }] : [];
    }
    const named = databaseOfDump(path, needed);
    const isNeeded = named !== undefined && ofItem !== undefined && !entries.some(([one]) => one === named);
    const words = asOtherDump({
      pattern,
      database: isNeeded ? named : undefined,
      target: entry,
      key: database,
      entries,
    });
    return [{ path, pattern, ...words, isNeeded }];
  });
}

/** Finds volumes that the drill leaves empty, and those that no compose file has, such as one that only an image declares. */
async function volumesBeside(
  { source }: FilesTarget,
  item: StoredItem,
  { stacks, targets }: Drill,
): Promise<Beside[]> {
  const stack = stacks.find(({ volumes }) => volumes.some(({ fullName }) => fullName === source));
  const inner = item.path.endsWith('/_data') ? '/_data' : '';
  const own = posix.basename(item.path.slice(0, item.path.length - inner.length));
  if (!stack || item.kind !== 'directory' || ![own, `${stack.name}_${own}`].includes(source)) return [];
  const up = inner === '' ? '' : '../';
  const found: Beside[] = [];
  for (const { path, type } of (await item.near?.(`${up}*`)) ?? []) {
    const folder = posix.basename(path);
    const fullName = own === source ? folder : `${stack.name}_${folder}`;
    const volume = stacks.flatMap(({ volumes }) => volumes).find((one) => one.fullName === fullName);
    const isLeftEmpty = targets.some(
      ({ kind, name }) => kind === 'empty' && [volume?.name, fullName].includes(name),
    );
    const isUnknown = !volume && folder.startsWith(`${stack.name}_`);
    if (type !== 'directory' || !(isLeftEmpty || isUnknown)) continue;
    if (((await item.near?.(`${up}${folder}${inner}/*`)) ?? []).length === 0) continue;
    const [pattern = ''] = seriesOf([path + inner]);
    const words = volume ? asEmptyVolume(pattern, volume.name) : asUnknownVolume(folder);
    found.push({ path: path + inner, pattern, ...words, isNeeded: false });
  }
  return found;
}

/** Finds what an entry misses if it names a folder in its data, and not the folder above: Gitea has `gitea/gitea` beside `gitea/git`. */
async function foldersBeside(
  { source }: FilesTarget,
  item: StoredItem,
  { stacks, targets }: Drill,
): Promise<Beside[]> {
  const volume = stacks.flatMap(({ volumes }) => volumes).find(({ fullName }) => fullName === source);
  const names = [posix.basename(source), volume?.name];
  const { dir: above, base: own } = posix.parse(item.path);
  const isInEngine = above.endsWith(`/${source}/_data`);
  if (item.kind !== 'directory' || !(isInEngine || names.includes(posix.basename(above)))) return [];
  const others = ((await item.near?.('*')) ?? []).filter(({ path }) => path !== item.path);
  const ofProject = stacks
    .flatMap(({ files, services }) => [
      ...files,
      ...services.flatMap(({ mounts }) => mounts.map((one) => one.source)),
    ])
    .map((path) => posix.basename(path));
  const isOfProject = ({ path }: StoredFile): boolean =>
    ofProject.includes(posix.basename(path)) ||
    targets.filter(isFromBackup).some((one) => covers(one.path, path));
  // The folder above is that of the whole project, which may be called like its data.
  if (others.some(isOfProject)) return [];
  return others
    .filter(({ type }) => type === 'directory')
    .map(({ path }) => {
      // These are the top-level directories of the volume.
      const [series = path] = seriesOf([path]);
      const pattern = posix.join(posix.dirname(series), shownDirectory(posix.basename(series)));
      return {
        path,
        pattern,
        ...asDirectoryBeside(pattern, own),
        isNeeded: isInEngine || names.includes(own),
      };
    });
}
