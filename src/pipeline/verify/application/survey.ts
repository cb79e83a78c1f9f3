// What the lists of the restored folders show: the names of all files, the days on which they came, and the folders that are empty.
import { folderOf } from '../trends/count-files.ts';
import { embeddedDatabaseAt } from '../../../databases/recognise.ts';
import { RECORDS_DIRECTORY } from '../../../model/own-writes.ts';
import { DAY } from '../../../sources/age.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { asWallTime, type DatabaseFile, type Folder, type RestoredApplication } from './application.ts';
import { type ListedFile, listFiles } from './list-files.ts';
import { FileNames } from './rows/file-names.ts';

export interface Survey {
  readonly folders: readonly SurveyedFolder[];
  readonly names: FileNames;
  /** Files that are called like SQLite databases, the largest first. */
  readonly databaseFiles: readonly DatabaseFile[];
}

export interface SurveyedFolder extends Pick<Folder, 'name' | 'entry' | 'copiedAt'> {
  /** Time of its newest file, in ms since 1970; undefined if no file has kept its time. */
  readonly newest: number | undefined;
  /** By folder at its top: how many files are of each day since 1970. */
  readonly days: ReadonlyMap<string, ReadonlyMap<number, number>>;
  /** Paths of folders near its top that have no file with contents below them; `.` if it has none at all. */
  readonly empty: readonly string[];
}

/** Applications keep what people bring no deeper than this. */
const DEPTH = 3;
/** Of folders near the top: a cache may have a million. */
const MOST_FOLDERS = 20_000;
const MOST_DATABASES = 5;

/** @throws as `listFiles` */
export async function surveyFolders(application: RestoredApplication): Promise<Survey> {
  const restoredAt = asWallTime(application.startedAt - application.seconds);
  const names = new FileNames();
  const databases: (DatabaseFile & { readonly bytes: number })[] = [];
  const folders: SurveyedFolder[] = [];
  for (const folder of (await application.findFolders?.()) ?? []) {
    const { volume, copiedAt } = folder;
    const collector = folderCollector(folder);
    await listFiles(folder, restoredAt, (file) => {
      const { path, type, bytes, changedAt } = file;
      collector.add(file);
      if (type === 'file' || type === 'symlink') names.add(path, { changedAt, copiedAt: Number(copiedAt) });
      const database = type === 'file' && embeddedDatabaseAt(path);
      if (database) databases.push({ database, volume, path, bytes });
    });
    const surveyed = collector.surveyed();
    const isMeant = (path: string): boolean =>
      application.meantEmpty.some((one) => isWithin(`${folder.entry}/${path}`, one));
    folders.push({ ...surveyed, empty: surveyed.empty.filter((path) => !isMeant(path)) });
  }
  return {
    folders,
    names,
    databaseFiles: databases.sort((a, b) => b.bytes - a.bytes).slice(0, MOST_DATABASES),
  };
}

export function folderCollector({ name, entry, copiedAt }: Pick<Folder, 'name' | 'entry' | 'copiedAt'>) {
  const days = new Map<string, Map<number, number>>();
  const all = new Set<string>(['.']);
  const filled = new Set<string>();
  let newest: number | undefined;
  const fill = (path: string): void => {
    filled.add('.');
    for (let depth = 0, end = path.indexOf('/'); depth < DEPTH && end >= 0; depth++) {
      const folder = path.slice(0, end);
      if (all.has(folder) || filled.size < MOST_FOLDERS) filled.add(folder);
      end = path.indexOf('/', end + 1);
    }
  };
  return {
    add({ path, type, bytes, changedAt }: ListedFile): void {
      if (type === 'directory' && all.size < MOST_FOLDERS && path.split('/').length <= DEPTH) all.add(path);
      if (type === 'symlink' || (type === 'file' && bytes > 0)) fill(path);
      if (type !== 'file' || changedAt === undefined) return;
      newest = Math.max(newest ?? changedAt, changedAt);
      const top = days.size < MOST_FOLDERS ? folderOf(path) : '.';
      const ofTop = days.get(top) ?? new Map<number, number>();
      const day = Math.floor(changedAt / DAY);
      days.set(top, ofTop.set(day, (ofTop.get(day) ?? 0) + 1));
    },
    surveyed: (): SurveyedFolder => ({
      name,
      entry,
      copiedAt,
      newest,
      days,
      empty: [...all].filter((folder) => !filled.has(folder) && folder !== RECORDS_DIRECTORY).sort(),
    }),
  };
}
