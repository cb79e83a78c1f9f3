// What the exports say about whether a run's checks can fail. It comes from the reports, because the statements of version 0.2.0 credit
// users' expectations with faults that only swarm-drill's test suite tried.
import type { Run } from '../../report/schema.ts';
import { count } from '../../support/count.ts';
import type { NegativeTest } from '../format/predicate.ts';
import { listNegativeTests } from '../statement/negative-tests.ts';

interface ShownTest extends NegativeTest {
  readonly drill: string;
  readonly by: string;
  /** All of it in one line. */
  readonly text: string;
}

export interface Tried {
  readonly summary: string;
  readonly tests: readonly ShownTest[];
}

export function buildTried({ drills }: Run): Tried {
  const tests = drills.flatMap((report) =>
    listNegativeTests(report).map((test): ShownTest => {
      const by = test.inThisRun ? 'this run' : 'an earlier run (from the drill’s proof.json)';
      const text = `${report.name}: ${test.check}: ${by} tried ${test.tried}: ${test.detail}`;
      return { ...test, drill: report.name, by, text };
    }),
  );
  const own = tests.filter(({ inThisRun }) => inThisRun).length;
  const made = own === 0 ? 'no negative test' : count(own, 'negative test');
  return {
    summary: `This run recorded ${made}${own === 0 ? ', so this run alone does not show that the checks can fail' : ''}. A negative test runs the checks against missing or wrong data on purpose. The test suite of swarm-drill tests the built-in checks on damaged sample data, but that suite was not part of this run, and did not use the backups or expectations of this run.`,
    tests,
  };
}
