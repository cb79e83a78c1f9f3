// Decides how old a backup is, for every store, from the best evidence that there is. Reports say which one it was.
import type { Readable } from 'node:stream';
import { dateOfDump, type DumpHeader } from '../support/date-of-dump.ts';
import { HOUR, type WrittenDate } from '../support/dates-in-names.ts';
import { decrypt } from './archives/decrypt.ts';
import type { Evidence, RecoveryPoint, StoredFile } from './store.ts';
import { isCalledZip } from '../support/file-extensions.ts';
import { isNamedAsManifest } from './manifest-name.ts';
import {
  DATE_IN_NAME,
  describeConflict,
  describeFuture,
  DUMP_HEADER,
  FILE_TIME,
  nameBoth,
  nameTimeOf,
  NEWEST_FILE,
} from './wording.ts';

export type Age = NonNullable<ReturnType<typeof decideAge>>;

/** What jobs write beside a backup, about it. */
export const ABOUT = /(?<=[^/])\.(?:counts|(?:md5|sha\d+)(?:sums?)?|sig|log)$/i;

export const DAY = 24 * HOUR;
/** How far in the future a date may seem to be: it may have the time of a zone far in the east. */
const AHEAD = 14 * HOUR;
const isPast = (at: number, now: Date): boolean => at <= Number(now) + AHEAD;

/** @param evidence the best first @returns undefined if there is none, or only from the future */
export function decideAge(evidence: readonly Evidence[], now: Date) {
  const past = evidence.filter(({ at }) => isPast(at, now));
  const future = evidence.filter(({ at }) => !isPast(at, now));
  const [best, ...others] = past;
  if (!best) return undefined;
  const { within } = best;
  // The time of a file tells the hour that a name leaves open.
  const finer = others.find(
    (one) => one.within < within && one.at >= best.at - AHEAD && one.at <= best.at + within,
  );
  const by = finer ? nameBoth(best.by, finer.by) : best.by;
  const at = Math.min((finer ?? best).at, Number(now));
  const differing = others.filter((one) => Math.abs(one.at - at) > DAY + one.within);
  return {
    at: new Date(at),
    by,
    /** What speaks against it, one sentence each: a date in the future, evidence that differs by more than a day. */
    doubts: [...future.map(describeFuture), ...differing.map((one) => describeConflict({ by, at }, one))],
  };
}

export const says = (by: string, date: WrittenDate | Date | undefined): Evidence[] =>
  date === undefined ? [] : [{ by, ...(date instanceof Date ? { at: Number(date), within: 0 } : date) }];

const headers = new WeakMap<StoredFile, Promise<DumpHeader | undefined>>();

/** Returns what a dump says of itself. All of a zip may have to be fetched for its first byte, so it says nothing; nor do settings. */
export async function readHeader(point: RecoveryPoint, file: StoredFile): Promise<DumpHeader | undefined> {
  if (
    file.type === 'file' &&
    !isCalledZip(file.path) &&
    !/\.(?:ya?ml|env)$/.test(file.path) &&
    !headers.has(file)
  )
    headers.set(file, dateInside(await point.open(file), file, point));
  return headers.get(file);
}

/** Returns the evidence for an export or a directory of a recovery point. @param name the date in its name */
export async function evidenceOf(
  point: RecoveryPoint,
  file: StoredFile,
  name: WrittenDate | undefined,
  now: Date,
): Promise<Evidence[]> {
  if (file.type !== 'directory') {
    return [
      ...says(DUMP_HEADER, await readHeader(point, file)),
      ...says(DATE_IN_NAME, name),
      ...says(FILE_TIME, new Date(file.changedAt)),
    ];
  }
  const known = [...point.evidence];
  // The time of a directory changes with each file that is removed from it.
  if (known.length === 0) known.push(...says(DATE_IN_NAME, name), ...(await timeOfCopy(point, file)));
  const [best] = known;
  const isDated = best !== undefined && best.by !== FILE_TIME;
  // 2026-12-22 may be from the last minute of that day: the files in it tell the hour.
  const isVague = best?.by === DATE_IN_NAME && best.within > DAY;
  if (isDated && !point.isSlow && !isVague) return known;
  let [oldest, newest, newestLink] = [Infinity, 0, 0];
  let future: number | undefined;
  for (const { type, path, changedAt } of await point.listAll(point.isSlow ? '/' : file.path)) {
    if (type === 'symlink' && isPast(changedAt, now)) newestLink = Math.max(newestLink, changedAt);
    if (type !== 'file' || isNamedAsManifest(path)) continue;
    oldest = Math.min(oldest, changedAt);
    if (isPast(changedAt, now)) newest = Math.max(newest, changedAt);
    else future ??= changedAt;
  }
  // No file of a folder is of its day or before: they were copied without their times, which say nothing then.
  if (isVague && !point.isSlow && oldest >= best.at + DAY && newest - oldest < HOUR) return known;
  // A directory with only symlinks would date from 1970.
  if (!isDated && oldest === Infinity) newest = newestLink;
  const files = [future, newest].flatMap((at) => says(NEWEST_FILE, at === undefined ? at : new Date(at)));
  // An archive is not older than what is in it. It may be newer: some nights, nobody uploads anything.
  if (!isDated || newest > best.at + best.within + DAY) return [...files, ...known];
  return isVague && newest >= best.at ? [...known, ...says(NEWEST_FILE, new Date(newest))] : known;
}

/** Without the key, there is none: the drill asks for it before it starts. */
const dateInside = (stored: Readable, file: StoredFile, point: RecoveryPoint) =>
  decrypt(stored, file, point).then(
    (dump) => dateOfDump(dump, file.bytes),
    () => undefined,
  );

/** rsnapshot sets the time of `daily.0` with each copy. */
async function timeOfCopy(point: RecoveryPoint, { path }: StoredFile): Promise<Evidence[]> {
  const [copy = ''] = /^.*?\/[a-z]+\.\d+(?=\/|$)/i.exec(path) ?? [];
  const self = copy && Iterator.from(await point.list([copy])).find((one) => one.path === copy);
  return self ? says(nameTimeOf(copy), new Date(self.changedAt)) : [];
}
