// What a drill restores of one machine: the newest match, unless a newer backup of the same job lacks it. An older one would hide that.
import { HOUR } from '../support/dates-in-names.ts';
import { describePoint } from './machines.ts';
import { type Limits, type Match, newestIn, newestOfSeries } from './match.ts';
import { nightlyFolders } from './nightly-folders.ts';
import { coverageOf, overlap, type Standing, standingOf } from './same-job.ts';
import type { RecoveryPoint } from './store.ts';

export interface OfLastNight {
  readonly match: Match;
  /** Set if it is of an earlier night, and something newer should have one: names both. */
  readonly missing?: string | undefined;
}

export interface Wanted extends Limits {
  readonly pattern: string;
  /** How old it may be, in ms. */
  readonly rpo: number;
}

/** @param points of one machine, newest first */
export async function findOfLastNight(
  points: readonly RecoveryPoint[],
  wanted: Wanted,
): Promise<OfLastNight | undefined> {
  const { pattern, now, rpo } = wanted;
  const isOld = ({ takenAt }: RecoveryPoint): boolean => Number(now) - Number(takenAt) > rpo;
  const newest = newestOfSeries(points);
  const lacking: Lacking[] = [];
  for (const [index, point] of newest.entries()) {
    const match = await newestIn(point, pattern, wanted);
    if (match) {
      const inBackups = await compareWithNewer(match, lacking, {
        ...wanted,
        points,
        before: newest.slice(index + 1),
      });
      return inBackups.missing === undefined ? compareWithFolders(inBackups.match, wanted) : inBackups;
    }
    // Looking into an archive means reading all of it, and older archives are too old as well.
    if (point.isSlow && isOld(point) && newest[0] && !isOld(newest[0])) return undefined;
    lacking.push({ newer: point, covers: await coverageOf(point) });
  }
  return undefined;
}

/** A newer backup without a match, and what it covers. */
type Lacking = Readonly<{ newer: RecoveryPoint; covers: readonly string[] }>;

/** @param wanted.before the newest of each series that is older than the match */
async function compareWithNewer(
  match: Match,
  lacking: readonly Lacking[],
  { points, before, ...wanted }: Wanted & Readonly<Record<'points' | 'before', readonly RecoveryPoint[]>>,
): Promise<OfLastNight> {
  if (lacking.length === 0) return { match };
  const { point } = match;
  const covers = await coverageOf(point);
  const doubts: string[] = [];
  for (const { newer } of lacking.filter((one) => overlap(one.covers, covers))) {
    const standing = standingOf(newer, point, points);
    const last = before.find(({ paths }) => !paths || overlap(paths, covers));
    // One that can't be read says nothing about those after it.
    const isInLast = async () =>
      last &&
      newestIn(last, wanted.pattern, wanted).then(
        (one) => one !== undefined,
        () => undefined,
      );
    if (await shouldHaveIt(standing, wanted.rpo, isInLast))
      return { match, missing: missingIn(describePoint(newer), describePoint(point), wanted) };
    if (standing.is === 'unclear')
      doubts.push(`${describePoint(newer)} has no matching file, and may come from the same backup job`);
  }
  return { match: withDoubts(match, doubts) };
}

/** In a directory or a snapshot with a folder for each night. The job may still be writing to that of this night. */
async function compareWithFolders(match: Match, { pattern, rpo, now }: Wanted): Promise<OfLastNight> {
  const outer = match.tar ?? match;
  const folders = await nightlyFolders(outer, pattern);
  const [newer] = folders;
  const own = folders.find(({ series }) => series === 'with');
  if (!newer || !own || newer === own) return { match };
  const standing = standingOf(newer, own, folders);
  if (Number(now) - Number(match.age.at) < standing.waited) return { match };
  if (await shouldHaveIt(standing, rpo, async () => undefined))
    return { match, missing: missingIn(newer.path, own.path, { pattern }) };
  return {
    match: standing.is === 'unclear' ? withDoubts(match, [`${newer.path} has no matching file`]) : match,
  };
}

const missingIn = (newer: string, last: string, { pattern }: Pick<Wanted, 'pattern'>): string =>
  `no ${pattern} in ${newer}; the newest backup that contains it is ${last}`;

const withDoubts = (match: Match, doubts: readonly string[]): Match => ({
  ...match,
  age: { ...match.age, doubts: [...match.age.doubts, ...doubts] },
});

/** Backups that are this close may be of two jobs of one night. */
const ONE_NIGHT = 12 * HOUR;

/**
 * Whether a newer backup should have what it lacks. If no interval is known, it should if the drill needs data that young, or if
 * the backup before has it, too.
 * @param isInLast undefined if there is none before
 */
async function shouldHaveIt(
  { is, waited }: Standing,
  rpo: number,
  isInLast: () => Promise<boolean | undefined>,
): Promise<boolean> {
  if (is !== 'unclear') return is === 'in its turn';
  if (waited < ONE_NIGHT) return false;
  return rpo < 2 * waited || ((await isInLast()) ?? rpo === Infinity);
}
