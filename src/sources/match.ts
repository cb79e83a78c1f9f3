// The recovery points of a store by their age, and the newest of what a pattern matches in one of them.
import { readNames } from '../support/dates-in-names.ts';
import { finding } from '../support/errors.ts';
import { verbatim } from '../support/verbatim.ts';
import { ABOUT, type Age, DAY, decideAge, evidenceOf } from './age.ts';
import { formatDate } from './wording.ts';
import { openInside, splitAtTar } from './archives/inside.ts';
import { ageOfCopy, isNamedAs, type LiveFile } from './copied-file.ts';
import { findIn, openPart } from './find.ts';
import type { RecoveryPoint, StoredFile } from './store.ts';
import { tellApart } from './of-database.ts';
import { isNamedAsManifest, mentionsManifest } from './manifest-name.ts';

export interface Match {
  readonly point: RecoveryPoint;
  readonly file: StoredFile;
  readonly age: Age;
  /** Whether it is a plain copy of `Limits.live`, and so as old as its backup. */
  readonly isCopy?: boolean;
  /** The tar that has it, if it is inside of one: `point` is that tar then. */
  readonly tar?: Match | undefined;
}

export interface Limits {
  readonly now: Date;
  /** Matches that were made later don't count. */
  readonly until?: number | undefined;
  /** Default: every file is an export. */
  readonly live?: LiveFile | undefined;
}

/**
 * A pattern may go on inside of a tar: then that of the newest tar counts.
 * @throws DrillError a finding if all matches have a date in the future
 */
export async function newestIn(
  point: RecoveryPoint,
  pattern: string,
  limits: Limits,
): Promise<Match | undefined> {
  const parts = splitAtTar(pattern);
  if (!parts) return newestListed(point, pattern, limits);
  const tar = await newestListed(point, parts.tar, limits);
  // A directory may be called like a tar.
  if (tar?.file.type === 'directory') return newestListed(point, pattern, limits);
  return tar && matchInside(tar, parts.inside, limits);
}

/** A folder in a tar is as old as the tar, whatever the files in it say. */
export async function matchInside(
  tar: Match,
  inside: string,
  { now, live }: Limits,
): Promise<Match | undefined> {
  const point = openInside(tar.point, tar.file);
  const [first] = await findIn(point, inside);
  if (first?.type === 'directory') return { point, file: first, age: tar.age, tar };
  const found = first && (await newestListed(point, inside, { now, live }, tar));
  return found && { ...found, tar };
}

async function newestListed(
  point: RecoveryPoint,
  pattern: string,
  { now, until = Infinity, live }: Limits,
  tar?: Match,
): Promise<Match | undefined> {
  const found = await findIn(point, pattern);
  const paths = new Set(found.map(({ path }) => path));
  const files = found
    .filter(({ path }) => !ABOUT.test(path) || !paths.has(path.replace(ABOUT, '')))
    .filter(({ path }) => !isNamedAsManifest(path) || mentionsManifest(pattern));
  const names = readNames(
    files.map(({ path, type, changedAt }) => ({
      name: openPart(pattern, path),
      // The time of a directory says nothing.
      ...(type !== 'directory' && { changedAt }),
    })),
  );
  const candidates = files.map((file, index) => {
    const date = names[index]?.date;
    // No dump is newer than its file. The time of a directory or a plain copy says nothing.
    const latest = file.type === 'directory' || isNamedAs(live, file) ? Infinity : file.changedAt;
    return { file, date, latest: date?.at ?? latest };
  });
  const sorted = candidates
    .sort((a, b) => b.latest - a.latest || 0)
    .filter(({ date }) => !date || date.at <= until + DAY);
  const { isOwn, remarks } = await tellApart(
    sorted.map(({ file }) => ({ point, file })),
    [point.database ?? []].flat(),
  );
  let newest: Match | undefined;
  const ignored: string[] = [];
  for (const { file, date, latest: at } of sorted) {
    if (newest && at <= Number(newest.age.at)) break;
    if (!(await isOwn({ point, file }))) continue;
    const ofCopy = await ageOfCopy(point, file, { live, name: date, tar, now, until });
    const age = ofCopy ?? decideAge(await evidenceOf(point, file, date, now), now);
    if (!age) ignored.push(fromFuture(file.path, file.changedAt));
    if (!age || Number(age.at) > until || (newest && newest.age.at >= age.at)) continue;
    // Only a name says that it is newer: an old dump was copied in place of the new one.
    if (newest && date)
      ignored.push(`${newest.file.path}: ignored, since ${newest.age.by} says ${formatDate(newest.age.at)}`);
    newest = { point, file, age, isCopy: ofCopy !== undefined };
  }
  if (!newest && ignored[0] !== undefined) throw missing(`${ignored[0]} (${point.name})`);
  return (
    newest && { ...newest, age: { ...newest.age, doubts: [...newest.age.doubts, ...ignored, ...remarks] } }
  );
}

export const missing = (reason: string, hint = 'Correct the path in the drill file, or fix the backup.') =>
  finding(verbatim(reason), { code: 'not-in-store', hint });

export const fromFuture = (name: string, date: Date | number): string =>
  `${name}: ignored, since its date is in the future (${formatDate(date)})`;

/** Newest first, without those that are dated in the future. */
export function datePoints(listed: readonly RecoveryPoint[], now: Date) {
  const ignored: string[] = [];
  const points = listed.flatMap((point): RecoveryPoint[] => {
    const takenAt = decideAge(point.evidence, now)?.at;
    const [first] = point.evidence;
    if (takenAt || !first) return [{ ...point, takenAt }];
    ignored.push(fromFuture(point.name, first.at));
    return [];
  });
  return { points: points.sort((a, b) => Number(b.takenAt) - Number(a.takenAt)), ignored };
}

/** An older one would hide that something is missing since. @param points newest first */
export const newestOfSeries = (points: readonly RecoveryPoint[]): RecoveryPoint[] =>
  [...Map.groupBy(points, ({ series }) => series).values()].flatMap(([newest]) => newest ?? []);
