// Whether a drill that recovered shows that an earlier finding is gone, and whether a night asked less than the one before.
import { type Size, SIZES } from '../../../drill/plan.ts';
import { isShownAs } from '../../../formats/expectation-names.ts';
import type { CheckResult } from '../../../model/check.ts';
import { nameInLedger, type StoredCheck, isExpectation } from '../../../formats/released-words.ts';
import type { DrillResult } from './ledger.ts';

/** What a drill had to meet. The size is empty if the drill did not get as far as to record it. */
type Task = Pick<DrillResult, 'rto' | 'rpo' | 'size' | 'expected' | 'earlier' | 'inParts'>;

/** Returns what `retest` had to meet, and `finding`, if that was less: a finding must not go away because less is asked. Null if it was as much. */
export function findLess(retest: Task, finding: Task) {
  if (retest.earlier && !finding.earlier)
    return { retest: 'an earlier backup', finding: 'the newest backup' };
  const inParts = retest.inParts?.find((name) => !finding.inParts?.includes(name));
  if (inParts !== undefined) return { retest: `a part of ${inParts}`, finding: 'all of it' };
  if (SIZES.indexOf(retest.size as Size) < SIZES.indexOf(finding.size as Size))
    return { retest: `size ${retest.size || 'unknown'}`, finding: `size ${finding.size}` };
  const isAsStrict = (['rto', 'rpo'] as const).every((name) => {
    const [now, then] = [retest[name], finding[name]];
    return then === null || (now !== null && now <= then);
  });
  if (!isAsStrict) return { retest: describeObjectives(retest), finding: describeObjectives(finding) };
  const { expected } = retest;
  if (!expected) return null;
  // Equal names first: a thousand nights are compared for one page.
  const dropped = finding.expected?.find(
    (name) => !expected.includes(name) && !expected.some((other) => asksAsMuch(other, name)),
  );
  if (dropped === undefined) return null;
  const instead = expected.find((name) => isAbout(name, dropped));
  return { retest: instead ?? `without "${readBounds(dropped).subject}"`, finding: dropped };
}

type MadeCheck = StoredCheck & Pick<CheckResult, 'result'>;

/** Returns the checks of what the user expects of a stored backup, by name. */
export const listExpected = (checks: readonly MadeCheck[]): string[] => namesOf(checks.filter(isExpectation));

/** Returns the checks that a retest has to pass, which need not be all: what the user expects, and what failed. */
export const listFailed = (checks: readonly MadeCheck[] = []): string[] =>
  namesOf(checks.filter((check) => check.result === 'fail' || isExpectation(check)));

/**
 * Returns the checks that show that a finding is gone. One that compared nothing does not, even if it is only "not checked": that is also
 * the result after the history was deleted, or when so many files are lost that no row matches any.
 */
export const listPassed = (checks: readonly MadeCheck[]): string[] =>
  namesOf(checks.filter(({ result }) => result === 'pass'));

export const namesOf = (checks: readonly StoredCheck[]): string[] => checks.map(nameInLedger);

/** Returns the checks of `before` that `now` has under no bounds. */
export const listGone = ({ expected: now }: Task, { expected: before = [] }: Task): string[] =>
  now ? before.filter((name) => !now.includes(name) && !now.some((other) => isAbout(other, name))) : [];

/** Returns e.g. `RTO 60 s, no RPO`. */
export const describeObjectives = ({ rto, rpo }: Pick<Task, 'rto' | 'rpo'>): string =>
  [rto === null ? 'no RTO' : `RTO ${rto} s`, rpo === null ? 'no RPO' : `RPO ${rpo} s`].join(', ');

/** Two expectations as their checks are named: `select count(*) from orders: at least 20000`. */
function asksAsMuch(now: string, before: string): boolean {
  const [one, other] = [readBounds(now), readBounds(before)];
  return (
    isAbout(now, before) &&
    isShownAs(one.rest, other.rest) &&
    (one.least ?? -Infinity) >= (other.least ?? -Infinity) &&
    (one.most ?? Infinity) <= (other.most ?? Infinity)
  );
}

/** Whether both ask the same, under any bounds. */
const isAbout = (now: string, before: string): boolean =>
  isShownAs(readBounds(now).subject, readBounds(before).subject);

function readBounds(name: string) {
  const [, subject = name, bounds = ''] = /^([^]*): ((?:at least|at most) [^]*)$/.exec(name) ?? [];
  const [, least] = /at least ([-\d.]+)/.exec(bounds) ?? [];
  const [, most] = /at most ([-\d.]+)/.exec(bounds) ?? [];
  return {
    subject,
    least: least === undefined ? undefined : Number(least),
    most: most === undefined ? undefined : Number(most),
    rest: bounds.replaceAll(/at (least|most) [-\d.]+(, )?/g, ''),
  };
}
