// Point 8: each drill that a rule of evidence.yml is about recovered as often as that requires. What counts is when the last drill of a run
// ended: it may have been merged or sealed much later.
import { count } from '../../../support/count.ts';
import { findClockSteps } from '../../format/circumstances.ts';
import { drillsOfRule, findGaps, nameOfRule } from '../../format/duration.ts';
import type { Frequency } from '../../format/facts.ts';
import { LEDGER_FILE } from '../../format/files.ts';
import { countedTime, type Pause } from '../../format/pauses.ts';
import type { Plan } from '../../format/plan.ts';
import { laterName } from '../../format/renames.ts';
import { plansOf } from '../../format/run.ts';
import { closedIn, endOf, type Ledger } from '../ledger.ts';
import type { Reports } from '../reports.ts';
import type { Findings, Scene } from '../result.ts';

const MINUTE_MS = 60_000;

type Requirement = ReturnType<typeof listRequirements>[number];
type Result = ReturnType<typeof listResults>[number];

export function checkCadence(reports: Scene, findings: Findings): void {
  const { ledger, pinned } = reports;
  if (!ledger) return findings.cannotShow('no ledger: see point 7');
  const requirements = listRequirements(reports);
  if (requirements.length === 0)
    return findings.cannotShow(
      'no required frequency is recorded: set `frequency` in evidence.yml before the next run',
    );
  checkClock(ledger, findings);
  const pauses = newestFacts(reports)?.pauses ?? [];
  const [single] = reports.whole ? [] : reports.runs;
  const end = single && endOf(ledger, single.name);
  const until = end ? Date.parse(end.endedAt) : pinned.now;
  const results = listResults(ledger, reports.find).filter(({ at }) => at <= until);
  // A drill counts also if it never had a result.
  const planned = reports.runs
    .flatMap(plansOf)
    .flatMap(({ drills, recordedAt }) =>
      drills.map(({ name, tags }) => ({ drill: laterName(ledger.renames, name, recordedAt), tags })),
    );
  for (const requirement of requirements)
    for (const drill of drillsOfRule(requirement.rule, [...results, ...planned])) {
      const own = results.filter((result) => result.drill === drill);
      checkDrill(drill, { ...requirement, pauses }, own, until, ledger, findings);
    }
}

/** Returns the results of all drills, oldest first. */
function listResults(ledger: Ledger, find: Reports['find']) {
  return ledger.ends
    .flatMap(({ startedAt, endedAt, directory: run, drills }) => {
      const closed = closedIn({ ledger, find }, run);
      return drills
        .filter(({ earlier }) => !earlier)
        .map((result) => ({
          ...result,
          drill: laterName(ledger.renames, result.drill, startedAt),
          run,
          at: Date.parse(endedAt),
          /** Whether it recovered, or a person closed its finding. */
          counts: result.verdict === 'recovered' || closed.includes(result.drill),
        }));
    })
    .toSorted((a, b) => a.at - b.at);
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

const listPlans = ({ runs }: Reports): Plan[] =>
  runs.flatMap(plansOf).toSorted((a, b) => a.recordedAt.localeCompare(b.recordedAt));

/** Returns what the newest plan requires. What it requires less than the plans before stands next to the results. */
const newestFacts = (reports: Reports) => listPlans(reports).at(-1)?.facts;

/** Returns whether it has a rule about how often drills have to recover: without one, nobody can say whether some are missing. */
export const requiresFrequency = (reports: Reports): boolean =>
  (newestFacts(reports)?.frequency ?? []).length > 0;

function listRequirements(reports: Reports) {
  const { ledger, find } = reports;
  const plans = listPlans(reports);
  const starts = ledger?.entries.filter(({ event }) => event === 'start') ?? [];
  return (newestFacts(reports)?.frequency ?? []).map((rule) => {
    const hasRule = ({ facts }: Plan): boolean =>
      facts?.frequency?.some((other) => nameOfRule(other) === nameOfRule(rule)) ?? false;
    const first = plans.find(hasRule);
    const before = starts[starts.findIndex(({ run }) => run === first?.run) - 1];
    const planBefore = before && find(before.directory);
    return {
      rule,
      /** Milliseconds since the epoch, when a plan first had it. */
      since: Date.parse(first?.recordedAt ?? ''),
      /** Whether it may be older: the plan of the run before that one is not here. */
      older: before !== undefined && (!planBefore || plansOf(planBefore).some(hasRule)),
    };
  });
}

/** @param results of the drill */
function checkDrill(
  drill: string,
  { rule, since, older, pauses }: Requirement & { readonly pauses: readonly Pause[] },
  results: readonly Result[],
  until: number,
  ledger: Ledger,
  findings: Findings,
): void {
  const where = 'tag' in rule ? `${nameOfRule(rule)}: ${drill}` : nameOfRule(rule);
  const counted = results.filter(({ counts }) => counts);
  const before = older ? counted.findLast(({ at }) => at <= since)?.at : undefined;
  const first = 'tag' in rule ? Math.max(since, results[0]?.at ?? since) : since;
  const times = [before ?? first, ...counted.map(({ at }) => at).filter((at) => at > since), until];
  // Who looks at an archive may not know that time went on for it.
  const hint =
    Math.abs(Date.now() - until) < MINUTE_MS ? ' (to verify a past period, pass its end with --at)' : '';
  const gaps = findGaps(rule, times, (time) => countedTime(pauses, drill, time));
  const isFirstPeriod = gaps.length === 0 && !older;
  for (const { from, to, due } of gaps) {
    if (to === until && isLeftOut(drill, rule, from, ledger)) {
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
      what: `${count(due, 'due recovery', 'due recoveries')} missing between ${format(from)} and ${format(to)}${to === until ? hint : ''}`,
      expected: `a recovery every ${rule.every}`,
      got: vain.join(', ') || 'no result',
    });
  }
  const source = 'tag' in rule ? `the rule for its tag "${rule.tag}"` : 'the rule for this drill';
  // What is due and missing has failed above.
  if (counted.length === 0)
    findings.see(
      isFirstPeriod
        ? `${drill}: no successful run yet; ${source} requires one every ${rule.every}, and the first one is not due yet`
        : `${drill}: no recovery is recorded yet; ${source} requires one every ${rule.every}`,
    );
  else {
    const recovered = counted.filter(({ verdict }) => verdict === 'recovered').length;
    const closed = counted.length - recovered;
    const more =
      closed > 0
        ? ` and ${count(closed, 'failed run')} that ${closed === 1 ? 'was' : 'were'} later marked as fixed`
        : '';
    findings.see(
      `${drill}: ${count(recovered, 'recovery', 'recoveries')}${more}; ${source} requires a recovery every ${rule.every}`,
    );
  }
}

/** Returns whether later runs with the tag of a rule were not even started with this drill. */
function isLeftOut(drill: string, rule: Frequency, since: number, { entries, ends }: Ledger): boolean {
  const isLater = (at: string): boolean => Date.parse(at) > since;
  return (
    'tag' in rule &&
    ends.some(
      ({ startedAt, drills }) => isLater(startedAt) && drills.some(({ tags }) => tags.includes(rule.tag)),
    ) &&
    !entries.some((entry) => entry.event === 'start' && isLater(entry.at) && entry.drills.includes(drill))
  );
}

const format = (time: number): string => new Date(time).toISOString();
