// Decides a drill's verdict, and the one sentence that explains it, from recorded facts only.
import { formatSeconds } from '../../support/clock.ts';
import { count } from '../../support/count.ts';
import type { CheckResult } from '../../model/check.ts';
import type { Fact } from '../../model/fact.ts';
import { formatRpa, type DataLoss } from '../writes/data-loss.ts';
import type { CleanupFact, FailureFact, ProofRow, RecordedObjectives } from '../events.ts';
import { type Basis, describeBasis } from './basis.ts';

export const VERDICTS = ['recovered', 'not-recovered', 'inconclusive'] as const;
export type Verdict = (typeof VERDICTS)[number];

export interface Actual extends DataLoss {
  readonly rtaSeconds: number | null;
  /** The lost writes that were acknowledged before the backup began. The backup interval does not explain these. */
  readonly lostBeforeBackup: number | null;
}

export interface VerdictFacts {
  /** Whether the drill restored a user's own backup. Its reasons then use the user's names, and need no prefix. */
  readonly stored?: boolean;
  /** Whether it restored dumps alone. */
  readonly hasNoApplication?: boolean;
  /** Set after a power cut. One that drops no writes is only a process crash. */
  readonly powerCut?: { readonly dropsWrites: boolean } | undefined;
  /** Whether the lab gave way to production, so that no time of the recovery can be held against it. */
  readonly isLowPriority?: boolean | undefined;
  readonly basis: Basis;
  readonly objectives: RecordedObjectives;
  readonly actual: Actual;
  readonly checks: readonly CheckResult[];
  readonly failures: readonly Pick<Fact<typeof FailureFact>, 'phase' | 'blame' | 'reason'>[];
  /** Whether the disaster was marked as done. */
  readonly disaster: boolean;
  readonly proof: readonly ProofRow[];
  /** Null if the clean-up was not reached. */
  readonly cleanup: CleanupFact | null;
  /** Where the journal ends, if it is truncated. */
  readonly cutOff: string | null;
  /** Lines of the journal that can't be read: their facts are missing here. */
  readonly damagedLines: number;
}

interface Objection {
  readonly verdict: Exclude<Verdict, 'recovered'>;
  readonly reason: string;
  /** How many things are wrong, if the reason names the first of them. */
  readonly things: number;
  /** The required check that is unproven, the clean-up that has left something, or the RTO that was missed at low priority. */
  readonly about?: CheckResult | 'cleanup' | 'priority';
}
const red = (reason: string, things = 1): Objection => ({ verdict: 'not-recovered', reason, things });
const unclear = (reason: string): Objection => ({ verdict: 'inconclusive', reason, things: 1 });

export const AT_LOW_PRIORITY = 'at low priority, beside an engine that is in use';
export const MEASURE_ELSEWHERE =
  'The drill gave way to production, so a real recovery may be faster. To test the RTO, run the drill on a spare engine with --engine, or when this machine is less busy.';
const late = (reason: string): Objection => ({ ...unclear(reason), about: 'priority' });

/** Whether the check says only that the recovery is too slow, in a drill that can't tell. */
export const isSlowAtLowPriority = (check: CheckResult, isLowPriority = false): boolean =>
  isLowPriority && check.kind === 'whole-in-time' && check.result === 'fail';

const listObjections = (facts: VerdictFacts): Objection[] => [
  ...ofFailures(facts),
  ...ofFailedChecks(facts),
  ...ofJournal(facts),
  ...ofDisaster(facts),
  ...ofProofGaps(facts),
  ...ofObjectives(facts),
  ...ofCleanup(facts),
];

/** Returns `recovered` if there is no objection. Of several objections the worst decides, then the first. */
export function judge(facts: VerdictFacts): { verdict: Verdict; reason: string } {
  const objections = listObjections(facts);
  if (objections.length === 0)
    return { verdict: 'recovered', reason: recoveredReason(facts) + describeOpenEnd(facts) };
  const verdict = worstOf(objections.map((objection) => objection.verdict));
  const worst = objections.filter((objection) => objection.verdict === verdict);
  const others = worst.reduce((sum, { things }) => sum + things, -1);
  const more = verdict === 'not-recovered' && others > 0 ? ` (and ${count(others, 'more problem')})` : '';
  return { verdict, reason: `${worst[0]?.reason}${more}` };
}

/** Returns what the reason of an inconclusive verdict is about. */
export function findDeciding(facts: VerdictFacts): Objection['about'] {
  const objections = listObjections(facts);
  return objections.every(({ verdict }) => verdict === 'inconclusive') ? objections[0]?.about : undefined;
}

/** Returns the worst verdict: not recovered, then inconclusive, then recovered. No verdict at all is inconclusive. */
export function worstOf(verdicts: readonly Verdict[]): Verdict {
  if (verdicts.includes('not-recovered')) return 'not-recovered';
  return verdicts.length === 0 || verdicts.includes('inconclusive') ? 'inconclusive' : 'recovered';
}

const EXIT_CODES = { recovered: 0, 'not-recovered': 1, inconclusive: 2 } as const;
export const exitCode = (verdict: Verdict): 0 | 1 | 2 => EXIT_CODES[verdict];

const ofFailures = ({ failures, stored = false }: VerdictFacts): Objection[] =>
  failures.map(({ phase, blame, reason }) => {
    if (blame === 'finding') return red(stored ? reason : `${phase} failed: ${reason}`);
    // Nothing has run yet in the plan phase, so the reason needs no prefix.
    if (phase === 'plan' || stored) return unclear(reason);
    return unclear(`the drill could not finish its ${phase} phase: ${reason}`);
  });

/** A test suite has its output below the first line. */
const ofFailedChecks = ({ checks, stored = false, isLowPriority }: VerdictFacts): Objection[] =>
  checks
    .filter((check) => check.result === 'fail' && !isSlowAtLowPriority(check, isLowPriority))
    .map((check) =>
      stored && check.differences[0] !== undefined
        ? red(
            check.kind === 'own-tests' ? check.differences[0].replace(/\n.*/s, '') : check.differences[0],
            countProblems(check, stored),
          )
        : red(`check "${check.name}" failed: ${check.detail}`),
    );

/** Returns how many problems a failed check stands for. @param isStored whether the drill tests a stored backup or a backup job */
export function countProblems({ kind, differences, mismatched }: CheckResult, isStored: boolean): number {
  if (!isStored || differences.length === 0) return 1;
  // A comparison with a baseline counts rows and files, and sums up many of them in one sentence.
  return kind?.startsWith('baseline-') ? differences.length : mismatched;
}

function* ofObjectives(facts: VerdictFacts): Generator<Objection> {
  // An old backup fails its check and misses the RPO, which is one problem. The same holds for a slow restore of a part and the RTO.
  const isCounted = (objective: string): boolean =>
    facts.checks.some(
      ({ kind, result }) =>
        kind === (objective === 'RPO' ? 'backup-recent' : 'whole-in-time') && result === 'fail',
    );
  for (const { objective, asked, name, measured, words, isMissed } of listObjectives(facts))
    if (measured === null)
      yield unclear(`${objective} of ${plain(asked)} could not be checked: ${name} was ${words}`);
    else if (isMissed && objective === 'RTO' && facts.isLowPriority)
      yield late(`RTO missed ${AT_LOW_PRIORITY}: ${name} is ${words}, ${plain(asked)} allowed`);
    else if (isMissed)
      yield red(
        `${objective} missed: ${name} is ${words}, ${plain(asked)} allowed`,
        isCounted(objective) ? 0 : 1,
      );
  for (const check of facts.checks)
    if (isSlowAtLowPriority(check, facts.isLowPriority)) yield late(`${AT_LOW_PRIORITY}: ${check.detail}`);
}

/** Returns the objectives that were set, each with what was measured. A lower bound of the RPA meets no RPO, however small it is. */
export function listObjectives({ objectives, actual }: Pick<VerdictFacts, 'objectives' | 'actual'>) {
  const { rtaSeconds: rta, rpaSeconds: rpa, rpaIsLowerBound } = actual;
  const unmeasured = 'not measured';
  const time = rta === null ? unmeasured : formatSeconds(rta);
  return [
    { objective: 'RTO', asked: objectives.rtoSeconds, name: 'RTA', measured: rta, words: time },
    {
      objective: 'RPO',
      asked: objectives.rpoSeconds,
      name: 'RPA',
      measured: rpa,
      words: formatRpa(actual, unmeasured),
    },
  ].flatMap(({ asked, ...one }) => {
    if (asked === null) return [];
    const isOpenEnded = one.name === 'RPA' && rpaIsLowerBound;
    return { ...one, asked, isMissed: one.measured !== null && (isOpenEnded || one.measured > asked) };
  });
}

/** Formats an objective as it was set: `90 s`. */
const plain = (seconds: number): string =>
  Number.isInteger(seconds) && seconds < 600 ? `${seconds} s` : formatSeconds(seconds);

function* ofJournal({ cutOff, damagedLines }: VerdictFacts): Generator<Objection> {
  if (cutOff !== null) yield unclear(`the drill did not finish: the journal stops ${cutOff}`);
  if (damagedLines > 0) yield unclear(`${count(damagedLines, 'line')} of the journal can't be read`);
}

export const NO_DISASTER = 'the simulated failure did not take effect';

function* ofDisaster({ disaster, proof }: VerdictFacts): Generator<Objection> {
  const unharmed = proof.filter((row) => row.after === row.before);
  if (!disaster) yield unclear(`${NO_DISASTER}: it was never reached`);
  else if (proof.length === 0) yield unclear(`${NO_DISASTER}: there is no proof of it`);
  else if (unharmed[0])
    yield unclear(
      `${NO_DISASTER}: ${unharmed.length} of ${proof.length} objects are unchanged, first ${unharmed[0].what}`,
    );
}

function* ofProofGaps({ checks }: VerdictFacts): Generator<Objection> {
  if (checks.length === 0) yield unclear('no check finished');
  // A service that does not even run says more than its missing expectation.
  const rank = ({ kind }: CheckResult): number => Number(kind === 'services-asked');
  for (const check of checks.toSorted((a, b) => rank(a) - rank(b)))
    if (check.required && check.result === 'unproven')
      yield { ...unclear(`required check "${check.name}" is unproven: ${check.detail}`), about: check };
}

function* ofCleanup({ cleanup }: VerdictFacts): Generator<Objection> {
  const [first, ...others] = cleanup?.leaked ?? [];
  if (first === undefined || cleanup?.shellCommand !== undefined) return;
  const more = others.length > 0 ? ` and ${count(others.length, 'other Docker object')}` : '';
  yield { ...unclear(`the clean-up could not remove ${first}${more} from the lab`), about: 'cleanup' };
}

function recoveredReason(facts: VerdictFacts): string {
  const {
    objectives: { rtoSeconds },
    actual,
    checks,
    basis,
  } = facts;
  const { rtaSeconds, lostWrites, lostBeforeBackup, acknowledgedWrites } = actual;
  const allowed = rtoSeconds === null ? '' : ` of ${plain(rtoSeconds)} allowed`;
  const recovered = facts.powerCut?.dropsWrites === false ? 'recovered from a process crash' : 'recovered';
  const time = rtaSeconds === null ? recovered : `${recovered} in ${formatSeconds(rtaSeconds)}${allowed}`;
  const when = lostBeforeBackup === 0 && !facts.powerCut ? ', all from after the backup began' : '';
  const passed = `${count(checks.filter((check) => check.result === 'pass').length, 'check')} passed`;
  const writes =
    lostWrites === null
      ? passed
      : lostWrites === 0
        ? 'no acknowledged write lost'
        : `${lostWrites === acknowledgedWrites ? 'all ' : ''}${count(lostWrites, 'acknowledged write')} lost${when}`;
  // Those writes are made to be lost: they show that the data came from the backup.
  if (lostWrites && lostBeforeBackup === 0 && !facts.powerCut?.dropsWrites) {
    // A stored backup is older than every write of the drill, so the writes say nothing about it.
    const result = basis.subjects ? passed : 'every write from before the backup was restored';
    return `${time}; ${result}; ${describeBasis(basis)}`;
  }
  const limit = facts.hasNoApplication ? '; no application was tested' : '';
  return `${time}; ${writes}${limit}; ${describeBasis(basis)}`;
}

/**
 * Warns that a dump without an end marker may be truncated. A comparison with fixtures or production would
 * have detected that.
 */
function describeOpenEnd({ checks, basis }: VerdictFacts): string {
  const isCompared =
    basis.comparedWith === 'fixtures' || (basis.comparedWith === 'production' && !basis.isPartial);
  const isOpen = checks.some(({ reasons = [] }) => reasons.some(({ code }) => code === 'dump-has-no-end'));
  return isOpen && !isCompared ? '; the dump marks no end, so a cut between statements cannot be seen' : '';
}

/** Splits the reason of a verdict into its first problem and the number of the others, such as "2 more problems". */
export function splitReason(reason: string): { readonly first: string; readonly more: string | undefined } {
  const [, first = reason, more] = /^(.*) \(and (\d+ more problems?)\)$/s.exec(reason) ?? [];
  return { first, more };
}
