// Chooses the timeline that a replay follows. Postgres takes the one with the highest number, also if a trial restore has archived it
// while production went on with its own. A failover or a deliberate rewind leaves the same file names: only the clock tells them apart.
import { DrillError, finding, usage } from '../../../support/errors.ts';
import { bytesOf, historyName, isSegment, timelineOf } from '../wal-position.ts';
import type { WalArchive } from './wal-archive.ts';
import { readTimedRecords, startOf } from './wal-records.ts';

/** A timeline with its history. */
export interface Route {
  readonly timeline: number;
  /** Its ancestors, each with the position at which the next timeline branched off. */
  readonly switches: ReadonlyMap<number, bigint>;
}

/** `latest` if the archive leaves no choice. */
export type ReplayTarget =
  | 'latest'
  | (Route & {
      /** All timelines of the archive but the first. */
      readonly used: readonly number[];
    });

/** A timeline that a route leaves, although it had a commit after the promotion that should have ended it. */
interface Conflict {
  readonly timeline: number;
  /** Both in ms since 1970. No promotion is known if the new timeline has archived only its history. */
  readonly lastCommit: number;
  readonly promotion: number | undefined;
}

/**
 * It can't recognise a trial if production has archived no commit since then.
 * @param wanted `timeline` of the restore target
 * @throws DrillError `stray-timeline` if a person has to choose; `usage` if the archive does not have `wanted`
 */
export async function chooseTimeline(wal: WalArchive, wanted: number | undefined): Promise<ReplayTarget> {
  const timelines = timelinesIn(wal.names);
  const newest = timelines.at(-1);
  if (newest === undefined) return 'latest';
  if (wanted !== undefined && !timelines.includes(wanted))
    throw usage(
      `the WAL archive has no timeline ${wanted} (it has ${timelines.join(', ')})`,
      'In the drill file, remove `timeline` from the restore target, or set it to the timeline that production is on.',
    );
  const hasOthers = wal.names.some((name) => isSegment(name) && timelineOf(name) !== newest);
  if (!hasOthers && (wanted ?? newest) === newest) return 'latest';
  const route = await readRoute(wal, wanted ?? newest);
  if (wanted !== undefined) await requireCurrent(wal, route);
  else {
    const [conflict] = await findConflicts(wal, route);
    if (conflict) throw strayTimeline(route, conflict);
  }
  return { ...route, used: timelines.filter((one) => one > 1) };
}

/** Returns the timelines of these WAL files, in ascending order. */
const timelinesIn = (names: readonly string[]): number[] => [...new Set(names.map(timelineOf))];

const segmentsOf = ({ names }: WalArchive, timeline: number): string[] =>
  names.filter((name) => isSegment(name) && timelineOf(name) === timeline);

const isOn = ({ timeline, switches }: Route, other: number): boolean =>
  other === timeline || switches.has(other);

async function readRoute(wal: WalArchive, timeline: number): Promise<Route> {
  const name = historyName(timeline);
  const history = wal.names.includes(name) ? String(await wal.read(name)) : '';
  const lines = history.matchAll(/^\s*(\d+)\s+([\dA-F]+\/[\dA-F]+)/gim);
  return { timeline, switches: new Map(lines.map(([, parent, lsn = '']) => [Number(parent), bytesOf(lsn)])) };
}

/** Returns the conflicts with all older timelines, the one with the latest commit first. */
async function findConflicts(wal: WalArchive, route: Route): Promise<Conflict[]> {
  const conflicts: Conflict[] = [];
  for (const older of timelinesIn(wal.names).filter((one) => one < route.timeline)) {
    const conflict = await findConflict(wal, route, older);
    if (conflict) conflicts.push(conflict);
  }
  return conflicts.toSorted((a, b) => b.lastCommit - a.lastCommit);
}

/** In ms: a checkpoint's time is rounded down. */
const ROUNDING = 1000;

async function findConflict(wal: WalArchive, route: Route, timeline: number): Promise<Conflict | undefined> {
  // Commits before the switch are restored, so it does not matter if the clocks of two servers differ.
  const lastCommit = await findLastCommit(wal, timeline, route.switches.get(timeline) ?? 0n);
  if (lastCommit === undefined) return undefined;
  const promotion = await findPromotion(wal, route, timeline);
  const hadEnded = promotion !== undefined && lastCommit < promotion + ROUNDING;
  return hadEnded ? undefined : { timeline, lastCommit, promotion };
}

/** Returns the time of the timeline's last commit at or after that position. */
async function findLastCommit(wal: WalArchive, timeline: number, from: bigint): Promise<number | undefined> {
  for (const name of segmentsOf(wal, timeline).toReversed()) {
    const segment = await wal.read(name);
    const commit = readTimedRecords(segment).findLast(({ kind, lsn }) => kind === 'commit' && lsn >= from);
    const start = startOf(segment);
    if (commit || (start !== undefined && start <= from)) return commit?.at;
  }
  return undefined;
}

/** Returns the time of the route's first checkpoint after that timeline. It is the promotion, unless that segment has expired. */
async function findPromotion(wal: WalArchive, route: Route, after: number): Promise<number | undefined> {
  const later = timelinesIn(wal.names).filter((one) => one > after && isOn(route, one));
  for (const name of later.flatMap((one) => segmentsOf(wal, one))) {
    const records = readTimedRecords(await wal.read(name));
    const checkpoint = records.find((one) => one.kind === 'checkpoint' && one.timeline > after);
    if (checkpoint) return checkpoint.at;
  }
  return undefined;
}

/**
 * `timeline` stays in the drill file when production moves on, as it does with each restore. It would then hide all later commits.
 * Only if there is nothing else for it to settle, it means that the user wants to go back.
 */
async function requireCurrent(wal: WalArchive, chosen: Route): Promise<void> {
  const newer = timelinesIn(wal.names).filter((one) => one > chosen.timeline);
  for (const timeline of newer.toReversed()) {
    const route = await readRoute(wal, timeline);
    if (!isOn(route, chosen.timeline) || (await findConflict(wal, route, chosen.timeline))) continue;
    const hasOtherReason =
      newer.some((one) => !isOn(route, one)) || (await findConflicts(wal, chosen)).length > 0;
    if (!hasOtherReason) return;
    throw unsettled(
      `the restore target has \`timeline: ${chosen.timeline}\`, but timeline ${timeline} has taken over from it, so the restore would lack all later commits`,
      `Each restore or failover begins a new timeline. In the drill file, change the restore target to \`timeline: ${timeline}\`.`,
    );
  }
}

const unsettled = (reason: string, hint: string): DrillError =>
  new DrillError(reason, { code: 'stray-timeline', blame: 'usage', hint });

const formatTime = (at: number): string => `${new Date(at).toISOString().slice(0, 19).replace('T', ' ')} UTC`;

function strayTimeline(
  { timeline: newest }: Route,
  { timeline, lastCommit, promotion }: Conflict,
): DrillError {
  const left =
    promotion === undefined
      ? 'which it lacks, and it has archived no WAL that says when it began'
      : `after the promotion at ${formatTime(promotion)}`;
  return unsettled(
    `timeline ${newest} of the WAL archive may not be production's: timeline ${timeline} has a commit at ${formatTime(lastCommit)}, ${left}`,
    `In the drill file, add \`timeline: ${timeline}\` to the restore target if timeline ${newest} comes from a trial restore, or \`timeline: ${newest}\` if production has moved to it. On a running server, \`select timeline_id from pg_control_checkpoint()\` shows its timeline.`,
  );
}

export interface BaseBackup {
  readonly id: string;
  /** Where it ends. */
  readonly timeline: number;
  readonly lsn: string;
}

/** @param backups the oldest first @throws DrillError `wal-incomplete`, a finding, if none of them leads to the route's timeline */
export function newestOn(route: Route, backups: readonly BaseBackup[]): BaseBackup {
  const found = backups.findLast(
    ({ timeline, lsn }) =>
      timeline === route.timeline || bytesOf(lsn) <= (route.switches.get(timeline) ?? -1n),
  );
  if (found) return found;
  const lacksHistory = route.timeline > 1 && route.switches.size === 0;
  throw finding(
    `no base backup leads to timeline ${route.timeline}${lacksHistory ? `, because the WAL file ${historyName(route.timeline)} is missing` : ''}`,
    {
      code: 'wal-incomplete',
      hint: 'Take a new full backup of production now. To restore an older timeline instead, set `timeline` in the restore target.',
    },
  );
}
