// Tars with the files of a volume, which a store may have in place of its folder: `init` proposes them in the form that a drill restores rightly.
import { posix } from 'node:path';
import { isDataDirectory } from '../../../databases/recognise.ts';
import { isCalledZip, isTar, withoutArchiveExtension } from '../../../support/file-extensions.ts';
import { openInside } from '../../../sources/archives/inside.ts';
import type { RecoveryPoint, StoredFile } from '../../../sources/store.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { DataPlace } from '../../../project/mounts/data.ts';
import { readPaths } from './dated-paths.ts';
import { commonFolders, folderOfPlace, OF_TOOLS } from './top-folder.ts';

export type Stored = Readonly<{ point: RecoveryPoint; file: StoredFile }>;

/** The newest tar of a series. */
export interface Tar {
  /** What it is called, without date and ending. */
  readonly name: string;
  /** Its path, with `*` for the date. */
  readonly series: string;
  readonly path: string;
  /** Lists its files, with paths that begin with its own. All of it may have to be read. */
  readonly list: () => Promise<readonly Stored[]>;
}

/** The newest tar of a volume. */
export interface FoundTar {
  /** Where in it the top of the volume may be: each with `*` for the date, and as the newest tar has it. */
  readonly folders: readonly Readonly<Record<'pattern' | 'path', string>>[];
  readonly files: readonly Stored[];
}

/** Returns the name without its folder, and without the ending of a tar. */
export const bareNameOf = (path: string): string => withoutArchiveExtension(posix.basename(path));

/** Applications keep archives, too: those of a backup say so, or have a date. */
export const isCalledBackup = (path: string): boolean =>
  /backup|bkp|dump|export|\d{6}|\d\d-\d\d/i.test(posix.basename(path));

const isCalledArchive = (path: string): boolean =>
  isTar(path) || (isCalledZip(path) && (isCalledBackup(path) || posix.dirname(path) === '/'));

/** Returns the newest tar of each series among the files of a store. @param isArchive default: tars, and zips that are named as a backup */
export function tarsAmong(files: Iterable<Stored>, isArchive = isCalledArchive): Tar[] {
  const tars = [...files]
    .filter(({ file }) => file.type === 'file' && file.bytes > 0 && isArchive(file.path))
    .toSorted((a, b) => b.file.changedAt - a.file.changedAt);
  const names = readPaths(tars.map(({ file }) => file.path));
  const newest = new Map<string, Tar>();
  for (const [index, { point, file }] of tars.entries()) {
    const { series = '' } = names[index] ?? {};
    if (newest.has(series)) continue;
    let listed: Promise<readonly Stored[]> | undefined;
    const list = async (): Promise<readonly Stored[]> => {
      const inside = openInside(point, file);
      return filesIn(inside, await inside.listAll('/'), file.path);
    };
    const name = bareNameOf(series);
    newest.set(series, { name, series, path: file.path, list: () => (listed ??= list()) });
  }
  return [...newest.values()];
}

export const filesIn = (point: RecoveryPoint, listed: Iterable<StoredFile>, path: string): Stored[] =>
  Array.from(listed, (one) => ({ point, file: { ...one, path: path + one.path } }));

/** `shop_uploads`, `shop-uploads-*` and `Uploads` may be one volume. */
const wordsOf = (name: string): string[] => name.toLowerCase().match(/[\p{L}\p{N}]+/gu) ?? [];
const joined = (name: string): string => wordsOf(name).join('-');
/** Only says that it is a volume, or a backup: `backup_vmail` has that of `vmail-vol-1`. */
const SAYS_NOTHING = /^(?:vol|volumes?|backups?|data|\d)$/;
const coreOf = (name: string): string =>
  wordsOf(name)
    .filter((word) => !SAYS_NOTHING.test(word))
    .join('-');

/** Returns the tar of each place, by its name; none for a place that tars of several names may belong to. */
export async function findTars(
  tars: readonly Tar[],
  places: readonly DataPlace[],
  stack: StackFacts,
): Promise<ReadonlyMap<string, FoundTar>> {
  const found = new Map<string, FoundTar>();
  for (const place of places) {
    const names = namesOf(place, stack);
    const [fullName = ''] = names;
    const calledLike = (own: readonly string[], nameIn: (text: string) => string): Tar[] => {
      // The tar of the whole stack has more than its volume `data`.
      const wanted = own.map(nameIn).filter((name) => name !== '' && name !== nameIn(stack.name));
      return tars.filter(({ name }) => wanted.includes(nameIn(name)));
    };
    const steps = [calledLike([fullName], joined), calledLike(names, joined), calledLike(names, coreOf)];
    const [one, other] = steps.find(({ length }) => length > 0) ?? [];
    if (!one || other) continue;
    const tar = await lookInside(one, names, [posix.basename(place.path), ...names.map(coreOf)]);
    if (tar) found.set(place.name, tar);
  }
  return found;
}

/** Returns what a backup may call the place: as the volume, the directory, or the kind of the database whose files it has. */
function namesOf({ name, service, path }: DataPlace, { volumes }: StackFacts): string[] {
  const { fullName = name } = volumes.find((volume) => volume.name === name) ?? {};
  const { database } = service;
  const isOfDatabase = database !== undefined && isDataDirectory(service, path);
  return [fullName, posix.basename(name), ...(isOfDatabase ? [database] : [])];
}

/** A damaged or encrypted tar is no reason for `init` to fail: the drill says what is wrong with it. */
async function lookInside(
  { series, path, list }: Tar,
  names: readonly string[],
  otherNames: readonly string[],
): Promise<FoundTar | undefined> {
  const files = await list().catch(() => undefined);
  if (!files) return undefined;
  let folders: readonly string[] | undefined;
  for (const { file } of files)
    if (file.type !== 'directory') folders = commonFolders(folders, file.path.slice(path.length + 1));
  const own = [...names, ...otherNames, bareNameOf(path)].map((name) => name.toLowerCase());
  const top = (folders ?? []).join('/');
  const folder = folderOfPlace(top, [...own, ...OF_TOOLS]);
  const at = (inside: string): FoundTar['folders'][number] => ({
    pattern: series + inside,
    path: path + inside,
  });
  if (folder !== undefined) return { folders: [at(`/${folder}`)], files };
  // The job may have packed the volume's folder beside other things, or under another name. A year is no such name.
  const inner = [...new Set([...names, ...(/^\D/.test(top) ? [top] : [])])].filter((name) =>
    files.some(({ file }) => file.path.startsWith(`${path}/${name}/`)),
  );
  return { folders: [...inner.map((name) => at(`/${name}`)), at('')], files };
}
