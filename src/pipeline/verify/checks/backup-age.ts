// Checks that the backup job still runs: no part of the backup is older than the RPO or, without one, than the job's own schedule explains.
import type { Check, Observation } from '../../../model/check.ts';
import { type Finding, joinMessages } from '../../../model/finding.ts';
import { observed, unproven } from '../../../model/observation.ts';
import type { StoredItem } from '../../../sources/store.ts';
import { NEWEST_FILE } from '../../../sources/wording.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';
import { ABOUT_AGE, type Age, describeOldest, found } from './wording/backup-age.ts';

const DAY = 86_400;
/** A nightly job, and the time that it takes. */
const SHORTEST_LIMIT = DAY + 2 * 3600;
/** A week of backups has the weekend. Older ones may have been thinned out by retention. */
const RECENT = 8 * DAY;
/** A longer gap than that of a monthly job is an outage, not a schedule. */
const LONGEST_INTERVAL = 32 * DAY;

/** Returns how old the newest backup may be without an RPO, in seconds. @param times when each backup was made, in ms since 1970 */
function limitWithoutRpo(times: readonly number[]): number {
  const [newest = 0, ...earlier] = [...new Set(times)].map((time) => time / 1000).sort((a, b) => b - a);
  const recent = [newest, ...earlier.filter((time, index) => index === 0 || newest - time <= RECENT)];
  const intervals = recent.slice(1).map((time, index) => (recent[index] ?? time) - time);
  return Math.max(
    SHORTEST_LIMIT,
    ...intervals.filter((one) => one <= LONGEST_INTERVAL).map((one) => one + DAY),
  );
}

/** Does not prove that earlier backups were on time. A backup that the user has chosen may have any age. */
export function backupIsRecent(
  { drill, found: backup }: RestoredStacks,
  { rpo = drill.rpo, isGivenDump, isRealRestore }: CheckContext,
): Check[] {
  const parts = listParts(backup);
  if (parts.length === 0 || backup.at !== undefined || (isGivenDump && rpo === undefined)) return [];
  // Time has passed since the disaster, and no restore can make the backup newer.
  const mayFail = rpo !== undefined && !isRealRestore;
  return [
    {
      kind: 'backup-recent',
      ...ABOUT_AGE,
      required: true,
      covers: [],
      observe: () => judgeAges(parts, { rpo, mayFail }),
    },
  ];
}

interface DatedPart {
  readonly age: Age;
  readonly item: StoredItem;
}

function listParts({ stored, swarm }: RestoredStacks['found']): DatedPart[] {
  const dated = (subject: string, item: StoredItem, madeAt?: string): DatedPart => ({
    item,
    age: {
      subject,
      path: item.path,
      ageSeconds: (Date.now() - Number(new Date(madeAt ?? item.changedAt))) / 1000,
      isDatedByNewestFile: madeAt === undefined && item.datedBy === NEWEST_FILE,
    },
  });
  return [
    ...stored.map(({ target, item }) => dated(target.name, item)),
    ...(swarm ? [dated('swarm', swarm.item, swarm.manifest.createdAt)] : []),
  ];
}

interface AgeRule {
  readonly rpo: number | undefined;
  /** Whether an old backup is a fault. Otherwise it leaves the check unproven. */
  readonly mayFail: boolean;
}

async function judgeAges(parts: readonly DatedPart[], { rpo, mayFail }: AgeRule): Promise<Observation> {
  const old = (await Promise.all(parts.map((part) => findTooOld(part, rpo)))).flat();
  if (!mayFail && old.length > 0) return unproven(old);
  const oldest = Math.max(0, ...parts.map(({ age }) => age.ageSeconds));
  return observed({
    compared: parts.length,
    differences: old,
    excluded: parts.flatMap(({ item }) => item.doubts.map((what) => ({ what, count: 1 }))),
    detail: old.length > 0 ? joinMessages(old) : describeOldest(oldest, rpo),
  });
}

async function findTooOld({ age, item }: DatedPart, rpo: number | undefined): Promise<Finding[]> {
  const limitSeconds = await findPassedLimit(item, age.ageSeconds, rpo);
  if (limitSeconds === undefined) return [];
  return [
    rpo === undefined
      ? found('backup-overdue', { ...age, limitSeconds })
      : found('backup-too-old', { ...age, rpoSeconds: rpo }),
  ];
}

/** Returns the age that the newest backup may have, in seconds, if this one is older. */
export async function findPassedLimit(
  item: StoredItem,
  ageSeconds: number,
  rpo: number | undefined,
): Promise<number | undefined> {
  if (ageSeconds <= (rpo ?? SHORTEST_LIMIT)) return undefined;
  const limit = rpo ?? limitWithoutRpo((await item.backupTimes?.()) ?? []);
  return ageSeconds > limit ? limit : undefined;
}
