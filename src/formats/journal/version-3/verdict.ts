// Frozen: the verdict and its sentence, as releases up to 0.4.0 derived and signed them. `verify` derives both again.
import type { JournalEvent } from '../../../drill/events.ts';
import { type EventOf, selectEvents } from '../reader.ts';
import type { Report, Step } from '../../../pipeline/report/schema.ts';
import { count } from '../../../support/count.ts';
import { UNFINISHED } from '../../released-words.ts';
import { type Basis, describeBasis } from './basis.ts';

/** What 0.3.0 reworded. */
const WORDS = {
  'up to 0.2.0': {
    more: (others: number) => `${others} more`,
    stopped: (phase: string) => `the harness stopped in ${phase}`,
    cutOff: 'the journal stops',
    noDisaster: 'the disaster did not take hold',
    noCheck: 'no check has run to its end',
    open: 'is open',
    leaked: (leaked: readonly string[]) =>
      `clean-up left ${count(leaked.length, 'object')}, first ${leaked[0]}`,
    format: formatExactly,
  },
  'from 0.3.0': {
    more: (others: number) => count(others, 'more problem'),
    stopped: (phase: string) => `the drill could not finish its ${phase} phase`,
    cutOff: 'the drill did not finish: the journal stops',
    noDisaster: 'the simulated failure did not take effect',
    noCheck: 'no check finished',
    open: 'could not be checked',
    leaked: ([first, ...others]: readonly string[]) =>
      `the clean-up could not remove ${first}${others.length > 0 ? ` and ${count(others.length, 'other Docker object')}` : ''} from the lab`,
    format: formatRoughly,
  },
};
type Words = (typeof WORDS)[keyof typeof WORDS];

/** A reason, and how many problems it stands for. */
type Problem = readonly [reason: string, things: number];

/** @param basis undefined for a journal of 0.2.0 or earlier */
export function judge(
  report: Report,
  events: readonly JournalEvent[],
  basis: Basis | undefined,
): Pick<Report, 'verdict' | 'reason'> {
  const words = WORDS[basis ? 'from 0.3.0' : 'up to 0.2.0'];
  const facts = { ...report, basis, words, failures: selectEvents(events, 'failed') };
  const problems = [...listProblems(facts)];
  if (problems[0]) {
    const others = problems.reduce((sum, [, things]) => sum + things, -1);
    const more = others > 0 ? ` (and ${words.more(others)})` : '';
    return { verdict: 'not-recovered', reason: problems[0][0] + more };
  }
  const [doubt] = listDoubts(facts);
  return doubt === undefined
    ? { verdict: 'recovered', reason: describeRecovery(facts) }
    : { verdict: 'inconclusive', reason: doubt };
}

interface Facts extends Report {
  readonly words: Words;
  readonly failures: readonly EventOf<'failed'>[];
}

const isOfUser = ({ stored, job }: Facts): boolean => stored !== undefined || job !== undefined;

function* listProblems(facts: Facts): Generator<Problem> {
  const { failures, checks, basis, words } = facts;
  for (const { phase, blame, reason } of failures)
    if (blame === 'finding') yield [isOfUser(facts) ? reason : `${phase} failed: ${reason}`, 1];
  const failed = checks.filter(({ result }) => result === 'fail');
  for (const { name, kind, detail, differences, mismatched } of failed) {
    const [first] = differences;
    if (!isOfUser(facts) || first === undefined) yield [`check "${name}" failed: ${detail}`, 1];
    else if (kind === 'own-tests') yield [first.replace(/\n.*/s, ''), mismatched];
    else yield [first, kind?.startsWith('baseline-') ? differences.length : mismatched];
  }
  const countUnless = (kind: string): number => (basis && failed.some((one) => one.kind === kind) ? 0 : 1);
  const { rtoSeconds: rto, rpoSeconds: rpo } = facts.objectives;
  const { rtaSeconds: rta, rpaSeconds: rpa, rpaIsLowerBound, lostWrites, acknowledgedWrites } = facts.actual;
  if (rto !== null && rta !== null && rta > rto)
    yield [
      `RTO missed: RTA is ${words.format(rta)}, ${formatObjective(rto, words)} allowed`,
      countUnless('whole-in-time'),
    ];
  if (rpo !== null && rpa !== null && (rpaIsLowerBound || rpa > rpo)) {
    const bound = `${lostWrites === acknowledgedWrites ? 'everything lost, ' : ''}at least `;
    const loss = (rpaIsLowerBound ? bound : '') + (rpa === 0 ? '0 s' : words.format(rpa));
    yield [
      `RPO missed: RPA is ${loss}, ${formatObjective(rpo, words)} allowed`,
      countUnless('backup-recent'),
    ];
  }
}

function* listDoubts(facts: Facts): Generator<string> {
  const { failures, checks, disaster: proof, objectives, actual, cleanup, damagedLines, words } = facts;
  for (const { phase, reason } of failures)
    yield phase === 'plan' || isOfUser(facts) ? reason : `${words.stopped(phase)}: ${reason}`;
  if (!facts.complete) yield `${words.cutOff} ${describeCutOff(facts.steps)}`;
  if (damagedLines > 0) yield `${count(damagedLines, 'line')} of the journal can't be read`;
  const unharmed = proof.filter(({ before, after }) => before === after);
  if (facts.marks.disaster === null) yield `${words.noDisaster}: it was never reached`;
  if (proof.length === 0) yield `${words.noDisaster}: there is no proof of it`;
  if (unharmed[0])
    yield `${words.noDisaster}: ${unharmed.length} of ${proof.length} objects are unchanged, first ${unharmed[0].what}`;
  if (checks.length === 0) yield words.noCheck;
  for (const { name, detail } of checks.filter(({ required, result }) => required && result === 'unproven'))
    yield isOfUser(facts) && !facts.basis
      ? `not proven that ${name}: ${detail}`
      : `required check "${name}" is unproven: ${detail}`;
  if (objectives.rtoSeconds !== null && actual.rtaSeconds === null)
    yield `RTO of ${formatObjective(objectives.rtoSeconds, words)} ${words.open}: RTA was not measured`;
  if (objectives.rpoSeconds !== null && actual.rpaSeconds === null)
    yield `RPO of ${formatObjective(objectives.rpoSeconds, words)} ${words.open}: RPA was not measured`;
  if (cleanup && cleanup.leaked.length > 0 && cleanup.shellCommand === undefined)
    yield words.leaked(cleanup.leaked);
}

function describeRecovery({ objectives, actual, checks, stored, basis, words }: Facts): string {
  const { rtaSeconds, lostWrites, lostBeforeBackup, acknowledgedWrites } = actual;
  const rto = objectives.rtoSeconds;
  const allowed = rto === null ? '' : ` of ${formatObjective(rto, words)} allowed`;
  const time = rtaSeconds === null ? 'recovered' : `recovered in ${words.format(rtaSeconds)}${allowed}`;
  const passed = `${count(checks.filter(({ result }) => result === 'pass').length, 'check')} passed`;
  const compared = basis ? `; ${describeBasis(basis)}` : '';
  if (basis && lostWrites && lostBeforeBackup === 0)
    return `${time}; ${basis.subjects ? passed : 'every write from before the backup was restored'}${compared}`;
  const all = lostWrites === acknowledgedWrites ? 'all ' : '';
  const when = lostBeforeBackup === 0 ? ', all from after the backup began' : '';
  const lost = lostWrites
    ? `${all}${count(lostWrites, 'acknowledged write')} lost${when}`
    : 'no acknowledged write lost';
  const limit = stored?.hasNoApplication ? '; no application was tested' : '';
  return `${time}; ${lostWrites === null ? passed : lost}${limit}${compared}`;
}

function describeCutOff(steps: readonly Step[]): string {
  const row = steps.at(-1);
  if (!row) return 'before the first step';
  const innermost = (among: readonly Step[]): Step | undefined => {
    const step = among.findLast(({ error }) => error === UNFINISHED);
    return step && (innermost(step.parts) ?? step);
  };
  const step = innermost([row]);
  return step ? `in ${row.phase}, in the step "${step.name}"` : `in ${row.phase}`;
}

const formatObjective = (seconds: number, { format }: Words): string =>
  Number.isInteger(seconds) && seconds < 600 ? `${seconds} s` : format(seconds);

/** `15 min 0.0 s`. */
function formatExactly(seconds: number): string {
  if (seconds < 1) return `${Math.round(seconds * 1000)} ms`;
  const tenths = Math.round(seconds * 10);
  if (tenths < 600) return `${(tenths / 10).toFixed(1)} s`;
  if (tenths < 72_000) return `${Math.floor(tenths / 600)} min ${((tenths % 600) / 10).toFixed(1)} s`;
  if (seconds < 172_800) return `${Math.floor(seconds / 3600)} h ${Math.floor((seconds % 3600) / 60)} min`;
  return `${Math.floor(seconds / 86_400)} d ${Math.floor((seconds % 86_400) / 3600)} h`;
}

/** `15 min`. */
function formatRoughly(seconds: number): string {
  if (Math.round(seconds * 10) < 600) return formatExactly(seconds);
  const whole = Math.round(seconds);
  const inUnits = (large: string, length: number, small: string, part: number): string => {
    const rest = Math.floor((whole % length) / part);
    return `${Math.floor(whole / length)} ${large}${rest === 0 ? '' : ` ${rest} ${small}`}`;
  };
  if (whole < 3600) return inUnits('min', 60, 's', 1);
  return whole < 172_800 ? inUnits('h', 3600, 'min', 60) : inUnits('d', 86_400, 'h', 3600);
}
