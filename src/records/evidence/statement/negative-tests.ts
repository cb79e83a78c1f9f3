// The negative tests of a drill: where it ran its own checks against missing or different data, to see whether they notice.
import { type CheckResult, isOfKind } from '../../../model/check.ts';
import { EMPTY_VOLUMES_STEP } from '../../../model/empty-volumes-step.ts';
import { isMustDiffer } from '../../../model/must-differ.ts';
import type { Report } from '../../../pipeline/report/schema.ts';
import type { NegativeTest } from '../format/predicate.ts';

export const SELF_TESTS =
  'swarm-drill’s own test suite tries its built-in kinds of check on damaged sample data; those tests were not part of this run, and used neither its backups nor its expectations';

export const listNegativeTests = ({ checks, steps }: Report): NegativeTest[] =>
  checks.flatMap((check) => {
    if (isMustDiffer(check) && check.result !== 'unproven')
      return toTest(check, 'a comparison with data that the drill expects to differ', true);
    if (!isOfKind(check, 'needs-data')) return [];
    const inThisRun = hasAskedEmptyVolumes(steps);
    return inThisRun || check.result === 'pass'
      ? toTest(check, 'the expectations against empty volumes', inThisRun)
      : [];
  });

const hasAskedEmptyVolumes = (steps: Report['steps']): boolean =>
  steps.some(({ name, ok, parts }) => (name === EMPTY_VOLUMES_STEP && ok) || hasAskedEmptyVolumes(parts));

const toTest = (
  { name, result, detail, excluded }: CheckResult,
  tried: string,
  inThisRun: boolean,
): NegativeTest => ({
  check: name,
  tried,
  inThisRun,
  detected: result === 'pass',
  detail: [detail, ...excluded.map(({ what }) => `not counted: ${what}`)].join('; '),
});
