// Backups that have one volume each: archives of loomchild/volume-backup and vackup, snapshots of autorestic. `from` names that of each volume.
import { posix } from 'node:path';
import { type ArchivesSource, namesFiles } from '../../../sources/archives/archives.ts';
import { LOCATION, type ResticSource } from '../../../sources/restic/restic.ts';
import type { StoreSource } from '../../../sources/kinds.ts';
import type { RecoveryPoint, StoredFile } from '../../../sources/store.ts';
import { readPaths } from './dated-paths.ts';
import { bareNameOf, filesIn, type Stored, type Tar } from './tars.ts';
import { yamlLine } from '../../../support/yaml.ts';
import type { Candidate } from './candidates.ts';

export type ListedArchive = Readonly<{ point: RecoveryPoint; files: Iterable<StoredFile> }>;

/** As if it was a tar in the store, whose path begins with its name. */
export interface OwnArchive extends Tar {
  /** The folder of the volume in it. */
  readonly top: string;
  /** Undefined if it is all that the store has. */
  readonly from?: object;
}

export function findOwnArchives(source: StoreSource, listed: readonly ListedArchive[]): OwnArchive[] {
  if ('archives' in source) return archivesOf(source, listed);
  return 'restic' in source ? snapshotsOf(source, listed) : [];
}

function archivesOf(source: ArchivesSource, listed: readonly ListedArchive[]): OwnArchive[] {
  const names = readPaths(listed.map(({ point }) => `/${point.id}`));
  const folder = namesFiles(source.archives) ? posix.dirname(source.archives) : source.archives;
  return listed.map(({ point, files }, index) => {
    const path = `/${point.id}`;
    const { series = path } = names[index] ?? {};
    return {
      name: bareNameOf(series),
      series,
      path,
      top: '',
      list: async () => filesIn(point, files, path),
      ...(listed.length > 1 && { from: { ...source, archives: folder.replace(/\/$/, '') + series } }),
    };
  });
}

/** autorestic mounts each volume at `/data`, and Arcane has each at `/`: only a tag or a label says which one it was. */
function snapshotsOf(source: ResticSource, listed: readonly ListedArchive[]): OwnArchive[] {
  return listed.flatMap(({ point, files }): OwnArchive | [] => {
    const { label } = point;
    if (label !== undefined && point.paths?.join() === '/') {
      const path = `/label:${label}`;
      const list = async (): Promise<Stored[]> => filesIn(point, files, path);
      return { name: label, series: path, path, top: '', list, from: { ...source, labels: [label] } };
    }
    const tag = point.tags?.find((one) => one.startsWith(LOCATION));
    if (tag === undefined || point.paths?.length !== 1 || !point.paths[0]?.endsWith('/data')) return [];
    const path = `/${tag}`;
    const list = async (): Promise<Stored[]> => {
      const inside = Iterator.from(files).filter((file) => file.path.startsWith('/data/'));
      return filesIn(
        point,
        inside.map((file) => ({ ...file, path: file.path.slice('/data'.length) })),
        path,
      );
    };
    return {
      name: tag.slice(LOCATION.length),
      series: path,
      path,
      top: '/data',
      list,
      from: { ...source, tags: [tag] },
    };
  });
}

/** Returns how an entry of `restore` names a path in one of these; undefined for another path. */
export function inOwnArchive(
  path: string,
  archives: readonly OwnArchive[],
): { readonly path: string; readonly from?: object | undefined } | undefined {
  const own = archives.find(({ series }) => `${path}/`.startsWith(`${series}/`));
  return own && { path: own.top + path.slice(own.series.length) || '/', from: own.from };
}

/** People copy a candidate from a TODO into its entry, where a path does not begin with the name of its archive. */
export function asEntryHasIt(candidate: Candidate, archives: readonly OwnArchive[]): Candidate {
  const own = inOwnArchive(candidate.value, archives);
  if (!own?.from) return { ...candidate, value: own?.path ?? candidate.value };
  return { ...candidate, note: yamlLine({ write: { files: own.path, from: own.from } }) };
}
