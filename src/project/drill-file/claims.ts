// Which paths of which backup the drill files of a directory restore or exclude. It reads only their fields, and opens no backup.
import { readdir } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { DRILL_SUFFIX, toDrillFile } from '../../drill/file-name.ts';
import { namesFiles } from '../../sources/archives/archives.ts';
import { storeKindOf, type StoreSource } from '../../sources/kinds.ts';
import { resolvePath } from '../../sources/tool.ts';
import { isWithin } from '../mounts/project.ts';
import type { BackupDrill, RestoreEntry, Source } from './definition.ts';
import { composeFilesOf, isInBackup, patternOf } from './in-backup.ts';
import { readFields } from './read-fields.ts';
import { readWithoutDrill } from './without-drill.ts';

export interface Claim {
  /** Absolute, in the backup. */
  readonly pattern: string;
  /** Undefined for a line of without-drill.yml, which holds for every backup. */
  readonly source?: StoreSource;
  /** It holds only for snapshots with one of these tags. Default: for all. */
  readonly tags?: readonly string[] | undefined;
  readonly drill?: string;
  /** Set if the path is excluded instead of restored. */
  readonly reason?: string;
  readonly isComposeFile?: boolean;
}

export interface NamedDrill {
  readonly name: string;
  readonly drill: BackupDrill;
}

/** Leaves out the files with a mistake, and drills of a backup job, which use no stored backup. */
export async function readDrillsIn(base: string): Promise<NamedDrill[]> {
  const names = (await readdir(base).catch(() => [])).filter(
    (name) => DRILL_SUFFIX.test(name) && !/\.ts$/i.test(name),
  );
  const drills: NamedDrill[] = [];
  for (const { name, file } of names.sort().map((one) => toDrillFile(join(base, one)))) {
    const drill = await readFields(file).catch(() => undefined);
    if (drill && !drill.backup) drills.push({ name, drill });
  }
  return drills;
}

/** @param base directory of the drills @throws DrillError `usage` for a mistake in without-drill.yml */
export async function readClaims(base: string, drills: readonly NamedDrill[]): Promise<Claim[]> {
  const excuses = Object.entries(await readWithoutDrill(base)).map(([key, reason]): Claim => {
    const [, pattern = key, tag] = /^(.*?\.ya?ml) (\S.*)$/i.exec(key) ?? [];
    return { pattern: posix.resolve('/', pattern), tags: tag === undefined ? undefined : [tag], reason };
  });
  return [...drills.flatMap((one) => claimsOf(one, base)), ...excuses];
}

function claimsOf({ name, drill }: NamedDrill, base: string): Claim[] {
  const claim = (written: string, from: Source | undefined, more: Partial<Claim> = {}): Claim[] => {
    const source = from ?? drill.from;
    if (!source || 'swarm-state' in source || written.includes('TODO-')) return [];
    const tags = 'tags' in source ? source.tags : undefined;
    return [{ pattern: inStore(written, source, base), source, tags, drill: name, ...more }];
  };
  const backedUp = (paths: readonly unknown[]): string[] =>
    paths.flatMap((one) => (typeof one === 'string' && isInBackup(one) ? patternOf(one) : []));
  const entries = Object.values(drill.restore);
  return [
    ...backedUp(composeFilesOf(drill)).flatMap((path) => claim(path, undefined, { isComposeFile: true })),
    ...backedUp([drill.env].flat()).flatMap((path) => claim(path, undefined)),
    ...entries.flatMap((entry) => patternsOf(entry).flatMap((path) => claim(path, fromOf(entry)))),
    ...Object.values(drill.copies ?? {}).flatMap((copy) =>
      typeof copy === 'object' && 'backup' in copy ? claim(copy.backup, copy.from) : [],
    ),
    ...(drill.swarm ? claim(drill.swarm.state, drill.swarm.from) : []),
    ...Object.entries(drill.unused ?? {}).flatMap(([path, reason]) =>
      [...new Set([undefined, ...entries.map(fromOf)])].flatMap((from) => claim(path, from, { reason })),
    ),
  ];
}

const fromOf = (entry: RestoreEntry): Source | undefined => ('from' in entry ? entry.from : undefined);

/** The first field of each kind of entry has its paths. */
function patternsOf(entry: RestoreEntry): string[] {
  if ('empty' in entry || 'project' in entry) return [];
  // The runbook gets the whole snapshot.
  if ('repository' in entry) return ['/'];
  const [first] = Object.values(entry) as (string | Readonly<Record<string, string>>)[];
  const roles = 'roles' in entry ? entry.roles : undefined;
  return [typeof first === 'object' ? Object.values(first) : first, roles]
    .flat()
    .filter((one) => one !== undefined);
}

/** In a directory of this machine, a drill may write the full path. */
function inStore(written: string, source: StoreSource, base: string): string {
  const root = 'directory' in source ? resolvePath(base, source.directory) : '/';
  return posix.resolve('/', isWithin(written, root) ? posix.relative(root, written) : written);
}

/** Returns the same for all sources of one repository or directory, whichever host, tags or keys they name. */
export function locationOf(source: StoreSource, base: string): string {
  const kind = storeKindOf(source);
  const address = String(source[kind.field as keyof StoreSource]);
  const { path } = kind.placeOf(source);
  return `${kind.field} ${path === undefined ? address : resolvePath(base, path)}`;
}

/** Returns a claim inside of archives as one of those archives in their directory; any other as it is. */
export function seenFromDirectory(claim: Claim): Claim {
  if (!claim.source || !('archives' in claim.source)) return claim;
  const { archives, ...others } = claim.source;
  const { dir, base } = namesFiles(archives) ? posix.parse(archives) : { dir: archives, base: '*' };
  return {
    ...claim,
    source: { directory: dir || '.', ...others },
    pattern: `/${base}`,
    isComposeFile: false,
  };
}
