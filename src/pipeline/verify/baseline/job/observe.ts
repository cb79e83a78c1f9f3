// Judges one database, or one node's copy of a mount, by its data and its marker.
import type { Observation } from '../../../../model/check.ts';
import type { Finding } from '../../../../model/finding.ts';
import type { Items } from '../../../../model/item.ts';
import { notChecked, observed, unproven } from '../../../../model/observation.ts';
import { count } from '../../../../support/count.ts';
import type { Policy } from '../compare/aspects.ts';
import { compare, type Versions } from '../compare/compare.ts';
import { type Described, observeTally } from '../compare/observe.ts';
import { type Copy, mismatchedIn, observeCopies, type Subject, summarise } from '../compare/subject.ts';
import { Tally } from '../compare/tally.ts';
import { found as foundOfData } from '../stack/wording/data.ts';
import { showPath } from '../files/entry-list.ts';
import { judgeRewrites, type Rewrites, type Turn } from './rewrites/rewrites.ts';
import { found as foundOfStart } from './rewrites/wording.ts';
import { found } from './wording.ts';

/** A database or a copy of a mount at one time. */
export interface Version extends Copy {
  readonly items: () => Items;
  /** Two versions with the same digest have the same items. */
  readonly digest?: string;
  /** Whether it has the marker that was written into it before the job. */
  readonly hasMarker: boolean;
  readonly hasAnyMarker: boolean;
  /** Whether it has the last marker from before the disaster. */
  readonly isCurrent: boolean;
}

export interface JobSubject extends Subject {
  /** As `rewrites` in the drill names it. */
  readonly path: string;
  readonly before: Version | undefined;
  readonly after: Version | undefined;
  /** Before the fixtures were loaded. */
  readonly unseeded: Version | undefined;
  /** A mount may have a copy on each node. One of them has to match. */
  readonly restored: readonly Version[];
  readonly hasTarget: boolean;
  readonly hasStarted: boolean;
  readonly turn: Turn | undefined;
  /** What the drill lets the application rewrite. */
  readonly rewrites: readonly string[];
  /** Set for data that was not restored. Of data that the failure has `damaged`, no change is put down to the application. */
  readonly survived: 'untouched' | 'damaged' | undefined;
  readonly policy: Policy;
}

export async function observe(subject: JobSubject): Promise<Observation> {
  const { path, before, restored, hasStarted, turn, survived } = subject;
  const hasCounts = subject.unit === 'key' && (survived === 'untouched' || turn !== undefined);
  // When MariaDB starts, it gives back the numbers that a bulk insert has reserved and not used.
  const policy: Policy =
    survived === 'untouched' && !hasCounts ? { ...subject.policy, skips: ['sequences'] } : subject.policy;
  if (!before) return notChecked(foundOfData('not-in-baseline'));
  // What the job has wiped, with its marker, must all be in the backup.
  const isWiped = before.hasMarker && !subject.after?.hasMarker;
  const isUnchanged = before.digest !== undefined && before.digest === subject.after?.digest;
  const after = isWiped || isUnchanged ? undefined : subject.after;
  const isRewritten = hasStarted && survived !== 'damaged';
  const rewriting = { path, declared: subject.rewrites, turn, hasCounts };
  const readability = { error: before.error ?? subject.after?.error, bytes: before.bytes };
  const best = await observeCopies(subject, readability, restored, async (copy) => {
    const versions = (): Versions => ({
      before: before.items(),
      after: after?.items(),
      restored: copy?.items() ?? [],
      unseeded: isRewritten ? subject.unseeded?.items() : undefined,
    });
    const tally = new Tally();
    const rewrites = isRewritten ? await judgeRewrites(versions(), rewriting, tally.take) : undefined;
    await compare(versions(), policy, rewrites?.take ?? tally.take);
    return judge(subject, copy, tally, rewrites);
  });
  const lacksMarker = before.hasMarker && !restored.some(({ hasAnyMarker }) => hasAnyMarker);
  if (
    survived === 'untouched' &&
    before.hasMarker &&
    mismatchedIn(best) === 0 &&
    !restored.some(({ isCurrent }) => isCurrent)
  ) {
    const fault = found('data-rolled-back', { subject: subject.label });
    return observed({ compared: 1, differences: [fault], detail: fault });
  }
  if (hasStarted && !survived && !turn && lacksMarker && mismatchedIn(best) === 0)
    return unproven(foundOfData('marker-not-restored'));
  return 'unproven' in best || best.compared > 0 ? best : notChecked(foundOfData('no-stable-data'));
}

function judge(
  subject: JobSubject,
  restored: Version | undefined,
  tally: Tally,
  rewrites: Rewrites | undefined,
): Observation {
  const { unit, before, after, hasTarget, hasStarted, turn, survived } = subject;
  const wasMarked = Boolean(before?.hasMarker && after?.hasMarker);
  const lacksMarker = wasMarked && !restored?.hasMarker;
  const { equal, changed } = tally.amountsOf(unit === 'file' ? 'file' : 'row');
  // Without an entry in `restore` or a runbook, equal data comes from the image, the project or an init script.
  const isFromBackup = turn === 'after-start' || ((hasTarget || hasStarted) && equal + changed > 0);
  const isLost = (!restored && tally.mismatched > 0) || (lacksMarker && !isFromBackup);
  const { described: ofRestore, data } = summarise(subject, tally, { isLost });
  const ofFailure =
    survived && ofRestore.faults.length > 0
      ? { ...ofRestore, faults: [describeDamage(subject, tally)] }
      : ofRestore;
  const described = rewrites && !isLost ? addRewrites(ofFailure, subject, restored, rewrites) : ofFailure;
  const hasMarker = wasMarked && !lacksMarker;
  const compared = Math.max(tally.compared, described.faults.length) + Number(hasMarker);
  const withoutMarker = {
    what: "the drill's marker: the job does not back it up, and may also miss new data",
    count: 1,
  };
  return observeTally(tally, described, {
    compared,
    data,
    excluded: lacksMarker && !survived && described.faults.length === 0 ? [withoutMarker] : [],
    summary:
      equal > 0 || hasMarker
        ? `${count(equal, unit)}${hasMarker ? ' and the marker' : ''} ${survived ? 'survived' : 'restored'} unchanged`
        : `${compared} compared, nothing is missing`,
  });
}

/** Names the application as the cause if the data is known to have reached it, or if a file was emptied. */
function addRewrites(
  described: Described,
  { label: subject, turn, survived }: JobSubject,
  restored: Version | undefined,
  rewrites: Rewrites,
): Described {
  const [lost, unclear] = [rewrites.lost.list(), rewrites.unclear.list()];
  const doubts = [
    ...(described.doubts ?? []),
    ...(unclear ? [foundOfStart('data-rewritten', { subject, ...unclear })] : []),
  ];
  const hasArrived = turn === 'after-start' || (survived !== undefined && restored?.isCurrent === true);
  if (!lost || turn === 'before-start' || !(hasArrived || rewrites.hasEmptied))
    return { ...described, doubts };
  const destroyed = foundOfStart('data-destroyed', { subject, ...lost });
  return { ...described, doubts, faults: [destroyed, ...(hasArrived ? [] : described.faults)] };
}

/** The findings of a restore would blame the backup. */
function describeDamage({ label, unit }: Subject, { groups }: Tally): Finding {
  const failing = groups.filter(({ seen }) => seen?.weight === 'fail');
  const names = failing.flatMap(({ examples }) => examples.map(({ item }) => item.name));
  if (unit === 'file') {
    const total = failing.reduce((sum, group) => sum + group.count, 0);
    return found('data-not-survived', { subject: label, names: names.slice(0, 5).map(showPath), total });
  }
  // The table of a key-value server has no name.
  const distinct = [...new Set(names.map((name) => name || 'keys'))];
  return found('data-not-survived', { subject: label, names: distinct.slice(0, 5), total: distinct.length });
}
