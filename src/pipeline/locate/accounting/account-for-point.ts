// Sorts everything in one recovery point into restored, excluded and unclaimed.
import { posix } from 'node:path';
import type { AccountedBackup, AccountedItem } from '../../../model/accounting.ts';
import { isNamedAsManifest } from '../../../sources/manifest-name.ts';
import type { RecoveryPoint, StoredFile } from '../../../sources/store.ts';
import { count } from '../../../support/count.ts';
import { isCalledZip, isTar, withoutEncryption } from '../../../support/file-extensions.ts';
import { shownDirectory } from '../../../support/redaction/directory-name.ts';
import { noteNames } from '../../../support/redaction/file-name.ts';
import { shownPath } from '../../../support/redaction/path.ts';
import type { Claim } from '../../../project/drill-file/claims.ts';
import { newestOfEach } from '../search/candidates.ts';
import { dumpName, isNamedAsDump } from '../search/stored-dumps.ts';
import { commonFolders } from '../search/top-folder.ts';
import { ClaimTree } from './claim-tree.ts';
import { type ComposeFile, findComposeFiles, mayDescribeProject, partsFinder } from './compose-files.ts';

/** In bytes. Less, beside the files that drills use, is a README, a checksum or a log. */
const FEWEST_LOOSE = 1e6;

interface Tally {
  readonly path: string;
  readonly kind: AccountedItem['kind'];
  readonly reason: string | undefined;
  /** The compose file without a drill whose data it is. */
  readonly project?: string | undefined;
  bytes: number;
  files: number;
  changedAt: number;
  dumps: number;
  archives: number;
  /** The directories below `path` that all its files are in. */
  common: readonly string[] | undefined;
}

/** @param drillNames a drill with its compose file in git claims the project of the same name */
export async function accountForPoint(
  point: RecoveryPoint,
  claims: readonly Claim[],
  drillNames: ReadonlySet<string>,
): Promise<Omit<AccountedBackup, 'name'>> {
  const composeFiles = await findComposeFiles(
    Iterator.from(await point.listAll('/'))
      .filter(mayDescribeProject)
      .map((file) => ({ point, file }))
      .toArray(),
  );
  const projects = accountForProjects(composeFiles, claims, drillNames);
  const tree = new ClaimTree([...claims, ...projects.claims]);
  const withoutDrill = new ClaimTree(projects.dataWithoutDrill);
  const restored = { files: 0, bytes: 0, drills: new Set<string>() };
  const restoredDumps: StoredFile[] = [];
  const tallies = new Map<string, Tally>();
  const damaged: AccountedItem[] = [];
  for (const file of await point.listAll('/')) {
    if (file.type !== 'file' || file.path.includes('/.git/') || isNamedAsManifest(file.path)) continue;
    const { claim, top } = tree.ofFile(file.path);
    const kind = kindOf(file.path);
    if (claim && claim.reason === undefined) {
      // A file browser's drill restores all of /srv, but never starts the project that keeps its data in /srv/notes.
      const data = withoutDrill.ofFile(file.path);
      if (top !== undefined && data.claim && data.top && data.top.length > top.length) {
        const place = {
          path: shownIn(tree, data.top),
          kind: data.top === file.path ? kind : 'directory',
        } as const;
        add(tallies, { ...place, reason: undefined, project: shownIn(tree, data.claim.reason) }, file);
        continue;
      }
      restored.files++;
      restored.bytes += file.bytes;
      if (claim.drill !== undefined) restored.drills.add(claim.drill);
      if (top === file.path && kind !== 'files') restoredDumps.push(file);
    } else if (!projects.listed.has(file.path)) {
      const isAlone = top === undefined || top === file.path;
      const path = top ?? (kind === 'files' ? posix.dirname(file.path) : file.path);
      add(tallies, { path, kind: isAlone ? kind : 'directory', reason: claim?.reason }, file);
      if (file.damage !== undefined && isAlone)
        damaged.push({ kind, path: file.path, bytes: file.bytes, status: 'unreadable', note: file.damage });
    }
  }
  const ofProjects = projects.items.map((one) => ({ ...one, path: shownIn(tree, one.path) }));
  const items = [...ofProjects, ...damaged, ...toItems([...tallies.values()], restoredDumps)];
  return { restored: { ...restored, drills: [...restored.drills].sort() }, items };
}

/** A compose file in a restored volume may be a user's upload. Only harmless names are shown of its path in the volume. */
function shownIn(tree: ClaimTree, path = ''): string {
  const { claim, top } = tree.ofFile(path);
  if (!claim || claim.reason !== undefined || top === undefined || top === path) return path;
  const [directory = '', ...below] = posix.relative(top, path).split('/');
  const shown = posix.join(top, shownDirectory(directory), shownPath(below.join('/')));
  noteNames(path, shown);
  return shown;
}

function kindOf(path: string): 'dump' | 'archive' | 'files' {
  if (isTar(path) || isCalledZip(path)) return 'archive';
  return isNamedAsDump(withoutEncryption(path)) ? 'dump' : 'files';
}

function add(
  tallies: Map<string, Tally>,
  place: Pick<Tally, 'path' | 'kind' | 'reason' | 'project'>,
  file: StoredFile,
): void {
  const tally = tallies.get(place.path) ?? {
    ...place,
    bytes: 0,
    files: 0,
    changedAt: 0,
    dumps: 0,
    archives: 0,
    common: undefined,
  };
  tallies.set(place.path, tally);
  tally.bytes += file.bytes;
  tally.files++;
  tally.changedAt = Math.max(tally.changedAt, file.changedAt);
  if (place.kind !== 'directory') return;
  const kind = kindOf(file.path);
  if (kind !== 'files') tally[`${kind}s`]++;
  tally.common = commonFolders(tally.common, posix.relative(place.path, file.path));
}

/** Of each series, only the newest is listed. A weekly copy of a restored dump is not. */
function toItems(tallies: readonly Tally[], restoredDumps: readonly StoredFile[]): AccountedItem[] {
  const restoredNames = new Set(newestOfEach(restoredDumps).map(({ pattern }) => dumpName(pattern)));
  const newestRestored = restoredDumps.reduce((newest, { changedAt }) => Math.max(newest, changedAt), 0);
  const worthListing = tallies.filter(
    ({ kind, bytes, reason, project }) =>
      kind !== 'files' || bytes >= FEWEST_LOOSE || (reason ?? project) !== undefined,
  );
  return [...Map.groupBy(worthListing, ({ kind }) => kind).values()]
    .flatMap((all) => newestOfEach(all.map((one) => ({ ...one, path: shownPathOf(one) }))))
    .filter(
      ({ kind, pattern, changedAt }) =>
        !(
          ['dump', 'archive'].includes(kind) &&
          restoredNames.has(dumpName(pattern)) &&
          changedAt <= newestRestored
        ),
    )
    .map(({ kind, pattern, bytes, reason, project, ...tally }) => {
      const note =
        reason ??
        (project && `data of ${project}, which has no drill`) ??
        (kind === 'directory' || kind === 'files' ? describeContents(tally) : undefined);
      return {
        kind,
        path: reason === undefined ? pattern.replace(IN_VOLUME, shownDirectory) : pattern,
        bytes,
        status: reason === undefined ? 'unclaimed' : 'excluded',
        ...(note !== undefined && { note }),
      };
    });
}

/** Returns `/srv/dumps` if `/srv` has nothing else. It goes no deeper into a volume or mount: names there may be those of customers. */
function shownPathOf({ path, reason, common = [] }: Tally): string {
  const parts = [path, ...common];
  const end = parts.findIndex((_, index) => !ABOVE_DATA.test(posix.join(...parts.slice(0, index + 1))));
  return reason === undefined ? posix.join(...parts.slice(0, end < 0 ? undefined : end + 1)) : path;
}

/** A top-level directory of a volume of which a drill restores only others. */
const IN_VOLUME = /(?<=\/_data\/)[^/]+/;

const ABOVE_DATA = /^\/(?:srv|opt|mnt|home|var(?:\/lib(?:\/docker(?:\/volumes)?)?)?)$/;

const describeContents = ({ files, dumps, archives }: Pick<Tally, 'files' | 'dumps' | 'archives'>): string =>
  [count(files, 'file'), dumps > 0 && count(dumps, 'dump'), archives > 0 && count(archives, 'archive')]
    .filter(Boolean)
    .join(', ');

/** A compose file in a restored volume is still a project of its own: only `compose`, `stack` or an exclusion claims it. */
function accountForProjects(
  all: readonly ComposeFile[],
  claims: readonly Claim[],
  drillNames: ReadonlySet<string>,
) {
  const tree = new ClaimTree(
    claims.filter(({ isComposeFile, reason }) => isComposeFile === true || reason !== undefined),
  );
  const claimOf = ({ path }: ComposeFile): Claim | undefined => {
    const drill = posix.basename(posix.dirname(path));
    const isInGit = drillNames.has(drill) && !claims.some((one) => one.drill === drill && one.isComposeFile);
    return tree.ofFile(path).claim ?? (isInGit ? { pattern: path, drill } : undefined);
  };
  const partsOf = partsFinder(all);
  const parts = new Set(all.flatMap((one) => [...partsOf(one)]));
  const ofProjects = all.flatMap((file) => {
    const claim = claimOf(file);
    const paths = [file, ...partsOf(file)].flatMap(({ path, references }) => [path, ...references]);
    return claim
      ? paths.filter((path) => !path.startsWith('*')).map((pattern): Claim => ({ ...claim, pattern }))
      : [];
  });
  const items = all.flatMap((file): AccountedItem[] => {
    const claim = claimOf(file);
    if (claim ? claim.reason === undefined : parts.has(file) && file.cause === undefined) return [];
    const variant = file.variantOf && `a variant of ${posix.basename(file.variantOf)}`;
    const note = claim?.reason ?? file.cause ?? variant;
    const status = claim ? 'excluded' : file.cause === undefined ? 'unclaimed' : 'unreadable';
    return [
      {
        kind: 'compose file',
        path: file.pattern,
        bytes: file.bytes,
        status,
        ...(note !== undefined && { note }),
      },
    ];
  });
  const read = ofProjects.filter(({ reason }) => reason !== undefined).map(({ pattern }) => pattern);
  const dataWithoutDrill = all
    .filter((file) => !claimOf(file) && !parts.has(file) && file.variantOf === undefined)
    .flatMap((file) =>
      [file, ...partsOf(file)]
        .flatMap(({ dataPaths }) => dataPaths)
        .map((pattern): Claim => ({ pattern, reason: file.pattern })),
    );
  return {
    items,
    claims: ofProjects,
    dataWithoutDrill,
    listed: new Set([...all.map(({ path }) => path), ...read]),
  };
}
