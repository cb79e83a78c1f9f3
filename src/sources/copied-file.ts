// Dates a plain copy of an application's file by the backup that contains it: its own time only says when somebody last edited it.
import { posix } from 'node:path';
import type { WrittenDate } from '../support/dates-in-names.ts';
import { reiterable } from '../support/reiterable.ts';
import { ABOUT, type Age, DAY, decideAge, evidenceOf, says } from './age.ts';
import { DATE_IN_NAME, FILE_TIME } from './wording.ts';
import type { RecoveryPoint, StoredFile } from './store.ts';

/** A file that the application uses, which a backup may contain as a plain copy or as an export. */
export interface LiveFile {
  /** A file with another name is an export. */
  readonly name: string;
  /** True for a database in a volume, false for a file that is mounted alone. */
  readonly isInVolume: boolean;
  /** Whether a file with that name is a plain copy. @param path includes the tar that contains it */
  isCopy(point: RecoveryPoint, file: StoredFile, path: string): Promise<boolean>;
}

export const isNamedAs = (live: LiveFile | undefined, { type, path }: StoredFile): boolean =>
  type === 'file' && posix.basename(path) === live?.name;

interface CopyOptions {
  readonly live: LiveFile | undefined;
  /** The date in the part of its path that the pattern leaves open. */
  readonly name: WrittenDate | undefined;
  readonly tar: { readonly file: StoredFile; readonly age: Age } | undefined;
  readonly now: Date;
  /** The latest date that the caller accepts, in ms. */
  readonly until: number;
}

/** Returns undefined for an export, which has an age of its own. */
export async function ageOfCopy(
  point: RecoveryPoint,
  file: StoredFile,
  { live, name, tar, now, until }: CopyOptions,
): Promise<Age | undefined> {
  if (!live || !isNamedAs(live, file)) return undefined;
  if (!(await live.isCopy(point, file, (tar?.file.path ?? '') + file.path))) return undefined;
  const folder: StoredFile = { ...file, path: posix.dirname(file.path), type: 'directory' };
  const undated: RecoveryPoint = { ...point, evidence: [], isSlow: false };
  const ageIn = async (backup: RecoveryPoint): Promise<Age | undefined> =>
    decideAge(await evidenceOf(backup, folder, name, now), now);
  // A database has exactly the date of its volume. A later snapshot can still contain the dated directory of an earlier day.
  if (live.isInVolume) return tar?.age ?? ageIn(name && Number(point.takenAt) > until ? undated : point);
  // The innermost backup counts: a new snapshot does not renew a dated directory or a tar.
  if (!name && !tar && point.takenAt) return ageIn(point);
  const age = !name && tar ? tar.age : await ageIn(onlyBeside(undated, file));
  // The job may have copied the file some hours after it named the backup.
  const own = decideAge([...says(DATE_IN_NAME, name), ...says(FILE_TIME, new Date(file.changedAt))], now);
  const delay = Number(own?.at) - Number(age?.at);
  return delay > 0 && delay < DAY ? own : age;
}

/** Hides subdirectories, which may be the backups of other machines, and logs, which a failing job still writes. */
const onlyBeside = (point: RecoveryPoint, file: StoredFile): RecoveryPoint => ({
  ...point,
  listAll: async (folder) => {
    const listed = await point.list([folder]);
    return reiterable(() =>
      Iterator.from(listed).filter(({ path }) => path === file.path || !ABOUT.test(path)),
    );
  },
});
