// Point 8: each drill that a rule of evidence.yml is about recovered as often as that requires. A rule with no recovery to show for it does
// not pass.
import { count } from '../../../../support/count.ts';
import { findClockSteps } from '../../format/circumstances.ts';
import { nameOfRule } from '../../format/duration.ts';
import { LEDGER_FILE } from '../../format/files.ts';
import { type Gap, listObligations, listPlans, type Obligation } from '../frequency.ts';
import { endOf, type Ledger } from '../ledger.ts';
import type { Findings, Scene } from '../result.ts';

const MINUTE_MS = 60_000;

/** @returns whether the point is essential: it is not without a rule, or if it is unproven only because no recovery is known to be due */
export function checkCadence(reports: Scene, findings: Findings): boolean {
  const { ledger, pinned, whole } = reports;
  const plans = listPlans(reports);
  const hasRule = (plans.at(-1)?.facts?.frequency ?? []).length > 0;
  if (!ledger) {
    findings.cannotShow('no ledger: see point 7');
    return hasRule;
  }
  const [single] = whole ? [] : reports.runs;
  const end = single && endOf(ledger, single.name);
  const until = end ? Date.parse(end.endedAt) : pinned.now;
  const obligations = listObligations(reports, until);
  if (obligations.length === 0) {
    const isBeforeRuns =
      whole && plans.length > 0 && plans.every(({ recordedAt }) => Date.parse(recordedAt) > until);
    findings.cannotShow(
      isBeforeRuns
        ? `no run that is here had started by ${format(until)}: check the time that you pass with --at`
        : 'no required frequency is recorded: set `frequency` in evidence.yml before the next run',
    );
    return hasRule && isBeforeRuns;
  }
  checkClock(ledger, findings);
  for (const obligation of obligations) checkObligation(obligation, until, ledger, findings);
  const excused = listExcused(obligations, whole);
  const isEssential = excused.length === 0 || !findings.isClear();
  for (const reason of excused) findings.cannotShow(reason);
  return isEssential;
}

/**
 * Without time-stamps, all times come from the machines' clocks: somebody could set a clock back to make up for a missed run. A run that a
 * person signed is fine: that person has seen it.
 */
function checkClock(ledger: Ledger, findings: Findings): void {
  const signed = new Set(
    ledger.entries.flatMap((entry) => (entry.event === 'attest' ? entry.directory : [])),
  );
  const back = findClockSteps(ledger.entries).find(({ directory }) => !signed.has(directory));
  if (back)
    findings.cannotShow(
      `${LEDGER_FILE}:${back.entry}: the clock went back to ${back.at}, so nobody can tell when runs took place. A person who knows the real time can sign ${back.directory} with \`attest\``,
    );
}

const ADD_TAG = 'Add the tag to the drills that the rule is meant for, or correct the rule in evidence.yml.';

function checkObligation(obligation: Obligation, until: number, ledger: Ledger, findings: Findings): void {
  const { rule, drill, results, gaps, earlierGaps, state } = obligation;
  const where = placeOf(obligation);
  // Who looks at an archive may not know that time went on for it.
  const hint =
    Math.abs(Date.now() - until) < MINUTE_MS ? ' (to verify a past period, pass its end with --at)' : '';
  for (const gap of gaps) {
    const { from, to } = gap;
    if (to === until && isLeftOut(obligation, from, ledger)) {
      findings.cannotShow(
        `${where}: not started since ${format(from)}, although other drills ran. If the drill was retired, record that in evidence.yml, under \`pauses\``,
      );
      continue;
    }
    const vain = results
      .filter(({ at }) => at > from && at < to)
      .map(({ run, verdict }) => `${run}: ${verdict}`);
    findings.fail({
      where,
      what: describeGap(gap) + (to === until ? hint : ''),
      expected: `a recovery every ${rule.every}`,
      got: drill === null ? 'no run of a drill with this tag' : vain.join(', ') || 'no result',
      ...(drill === null && to === until && { advice: ADD_TAG }),
    });
  }
  if (drill === null) {
    if (gaps.length === 0)
      findings.cannotShow(`${where}: no drill with this tag has run\nwhat to do: ${ADD_TAG}`);
    return;
  }
  if (state !== 'waiting' || gaps.length > 0) findings.see(describeRecoveries(obligation));
  else if (earlierGaps.length > 0)
    findings.cannotShow(`${describeRecoveries(obligation)}, and these runs do not show since when`);
}

/** Returns why the point does not pass, even if no recovery is known to be missing. @param isWhole false if only one run is verified */
function listExcused(obligations: readonly Obligation[], isWhole: boolean): string[] {
  const reasons = obligations.flatMap((obligation) => {
    const { drill, state, gaps, earlierGaps } = obligation;
    if (state === 'waiting')
      return drill !== null && gaps.length + earlierGaps.length === 0
        ? `${describeRecoveries(obligation)}, and the first one is not due yet`
        : [];
    return (isWhole ? earlierGaps : []).map(
      (gap) =>
        `${placeOf(obligation)}: ${describeGap(gap)}, if the rule applied then: the plans of that time are not here`,
    );
  });
  return obligations.every(({ state }) => state === 'paused')
    ? [...reasons, 'every drill that has a rule is paused or retired, and none has recovered recently']
    : reasons;
}

function describeRecoveries({ rule, drill, results, state }: Obligation): string {
  const source = 'tag' in rule ? `the rule for its tag "${rule.tag}"` : 'the rule for this drill';
  const recovered = results.filter(({ verdict, isCopy }) => verdict === 'recovered' && !isCopy).length;
  const closed = results.filter(({ verdict, counts }) => counts && verdict !== 'recovered').length;
  if (state === 'paused') return `${drill}: paused or retired, so ${source} does not apply at present`;
  if (state === 'waiting')
    return `${drill}: no recovery is recorded ${recovered + closed === 0 ? 'yet' : 'since the rule was added'}; ${source} requires one every ${rule.every}`;
  const more =
    closed > 0
      ? ` and ${count(closed, 'failed run')} that ${closed === 1 ? 'was' : 'were'} later marked as fixed`
      : '';
  return `${drill}: ${count(recovered, 'recovery', 'recoveries')}${more}; ${source} requires a recovery every ${rule.every}`;
}

const placeOf = ({ rule, drill }: Obligation): string =>
  'tag' in rule && drill !== null ? `${nameOfRule(rule)}: ${drill}` : nameOfRule(rule);

const describeGap = ({ due, from, to }: Gap): string =>
  `${count(due, 'due recovery', 'due recoveries')} missing between ${format(from)} and ${format(to)}`;

/** Returns whether later runs with the tag of a rule were not even started with this drill. */
function isLeftOut({ drill, rule }: Obligation, since: number, { entries, ends }: Ledger): boolean {
  const isLater = (at: string): boolean => Date.parse(at) > since;
  return (
    drill !== null &&
    'tag' in rule &&
    ends.some(
      ({ startedAt, drills }) => isLater(startedAt) && drills.some(({ tags }) => tags.includes(rule.tag)),
    ) &&
    !entries.some((entry) => entry.event === 'start' && isLater(entry.at) && entry.drills.includes(drill))
  );
}

const format = (time: number): string => new Date(time).toISOString();
