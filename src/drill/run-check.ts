// Runs one check and turns what it saw into a result. An exception never becomes a pass, and neither does comparing nothing.
import {
  type Check,
  CHECK_STEP,
  type CheckResult,
  type Observation,
  summariseDifferences,
} from '../model/check.ts';
import { DataFact } from '../model/data.ts';
import type { Finding } from '../model/finding.ts';
import { adviseOnDoubts, notChecked, observed, unproven } from '../model/observation.ts';
import { monotonic } from '../support/clock.ts';
import { reasonOf } from '../support/errors.ts';
import { currentSignal, step } from '../support/trace.ts';
import { hashDefinition, ruleOf } from './check-definition.ts';
import { hasStoredData } from './current-run.ts';
import { failedWith } from './define-check.ts';
import { readObservation } from './read-observation.ts';
import { describeAssertion, isAssertionFailure } from './verdict/assertion.ts';
import { blameFor, wasTooSlow } from './verdict/blame.ts';
import { excuseLateError } from './verdict/low-priority.ts';
import { reasonWithPlace } from './verdict/own-code.ts';
import { describeUnasked, isUnasked, askOwn } from '../support/own-question.ts';
import { publishReasons } from './publish-reasons.ts';
import { found } from './wording.ts';

const SHOWN_DIFFERENCES = 50;

const observe = async (check: Check, isLast: boolean): Promise<Observation> =>
  check.observe({ isLast, ...(check.mustDiffer && { mustDiffer: true }) });

/**
 * For built-in checks of a stored backup. They return their findings, so `askOwn` decides whether an error
 * blames the backup.
 */
export const observeOwn: typeof observe = (check, isLast) =>
  askOwn('make this check', () => observe(check, isLast));

/** @param isLast whether the swarm is no longer needed after this check */
export async function runCheck(check: Check, isLast = false, ask = observe): Promise<CheckResult> {
  const began = monotonic();
  const observation = await step(`${CHECK_STEP}${check.name}`, () =>
    ask(check, isLast).catch((error: unknown) => failOnAssertion(check, error)),
  ).then(
    (returned) => withAdvice(check, readObservation(returned)),
    (error: unknown) => observationOf(error, check),
  );
  currentSignal().throwIfAborted();
  const { name, kind, subject, claim, doesNotProve } = check;
  const required = check.required && !('isOpen' in observation && observation.isOpen && !check.mustDiffer);
  const seen = withoutEmptyPass(observation);
  const result = resultOf(seen);
  const [outcome, reasoned] = check.mustDiffer ? invert(result, seen) : [result, seen];
  // A drill's own check may have a `data` of another shape.
  const { data } = DataFact.safeParse(observation.data);
  const judged: CheckResult = {
    name,
    ...(ruleOf(check) && {
      kind,
      ...(subject !== undefined && { subject }),
      ...(claim !== undefined && { claim }),
    }),
    required,
    doesNotProve,
    definition: hashDefinition(check),
    seconds: monotonic() - began,
    ...outcome,
    excluded: (observation.excluded ?? []).filter(({ count }) => count > 0),
    aspects: aspectsOf(check, observation, result),
    ...('comparison' in observation && { comparison: observation.comparison }),
    ...(data && { data }),
    ...(Array.isArray(observation.findings) &&
      observation.findings.length > 0 && { findings: observation.findings }),
  };
  return { ...judged, ...publishReasons(reasoned, judged) };
}

export const withAdvice = ({ adviceIfUnproven: advice }: Check, seen: Observation): Observation =>
  advice === undefined ? seen : adviseOnDoubts(seen, advice);

/**
 * Turns a failed assertion in a user's check into a failure.
 * @throws any other error; in a built-in check, an assertion fails only for a bug in a library
 */
function failOnAssertion(check: Check, error: unknown): Observation {
  if (ruleOf(check) || !isAssertionFailure(error)) throw error;
  return failedWith(check.name, describeAssertion(error, { showsValues: !hasStoredData() }));
}

/**
 * An error fails the check if the restore is at fault, as with a damaged table. Any other error leaves it unproven.
 * @throws DrillError `late-at-low-priority`
 */
function observationOf(error: unknown, { mustDiffer = false }: Check): Observation {
  if (isUnasked(error)) return unproven(found('check-could-not-ask', { error: describeUnasked(error) }));
  // Not with `mustDiffer`, which would then pass on any error.
  const isFault = blameFor(error, 'verify') === 'finding' && !mustDiffer;
  const late = isFault ? excuseLateError(error) : undefined;
  if (late) throw late;
  if (isFault) return failedBy(found('check-could-not-read', { error: reasonOf(error) }));
  return unproven(found('check-crashed', { error: reasonWithPlace(error), isTimeout: wasTooSlow(error) }));
}

const failedBy = (fault: Finding, compared = 1): Observation =>
  observed({ compared, differences: [fault], detail: fault });

/** A check that compared nothing must not pass. */
function withoutEmptyPass(seen: Observation): Observation {
  if ('unproven' in seen || seen.compared > 0 || seen.differences.length > 0 || seen.mismatched) return seen;
  const open = notChecked(found('nothing-to-compare'));
  return {
    ...open,
    reasons: [...(open.reasons ?? []), ...(Array.isArray(seen.reasons) ? seen.reasons : [])],
  };
}

function aspectsOf(
  { aspect }: Check,
  observation: Observation,
  { compared, mismatched }: Pick<CheckResult, 'compared' | 'mismatched'>,
): CheckResult['aspects'] {
  if ('unproven' in observation) return [];
  return [...(aspect ? [{ aspect, compared, mismatched }] : []), ...(observation.aspects ?? [])].filter(
    (seen) => seen.compared > 0,
  );
}

type Outcome = Pick<
  CheckResult,
  'result' | 'notChecked' | 'compared' | 'mismatched' | 'detail' | 'differences'
>;

function resultOf(observation: Observation): Outcome {
  if ('unproven' in observation)
    return {
      result: 'unproven',
      ...(observation.isOpen && { notChecked: true }),
      compared: 0,
      mismatched: 0,
      detail: observation.unproven,
      differences: [],
    };
  const { compared, differences, detail } = observation;
  const mismatched = Math.max(differences.length, observation.mismatched ?? 0);
  const counts = { compared, mismatched, differences: differences.slice(0, SHOWN_DIFFERENCES) };
  if (mismatched > 0)
    return {
      ...counts,
      result: 'fail',
      detail: detail ?? summariseDifferences(counts),
    };
  return { ...counts, result: 'pass', detail: detail ?? `${compared} compared, all equal` };
}

/**
 * Inverts the result for `mustDiffer`. An unproven check stays unproven. Also returns the observation with
 * the matching findings.
 */
function invert(outcome: Outcome, observation: Observation): [Outcome, Observation] {
  const { result, compared, mismatched, differences } = outcome;
  if (result === 'unproven') return [outcome, observation];
  if (result === 'pass') {
    const equal = failedBy(found('equal-but-must-differ', { compared }), compared);
    return [resultOf(equal), equal];
  }
  const first = differences[0] === undefined ? '' : `; first: ${differences[0]}`;
  // If everything is missing, `compared` may be 0.
  const seen = Math.max(compared, mismatched);
  const detail = `${mismatched} of ${seen} differ, as they have to${first}`;
  return [{ result: 'pass', compared: seen, mismatched: 0, detail, differences: [] }, observation];
}
