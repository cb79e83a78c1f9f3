// What the exports say about whether a run's checks can fail. It comes from the reports, which have only the negative tests that the
// drills made. A statement also lists those of swarm-drill's own test suite.
import type { Run } from '../../../pipeline/report/schema.ts';
import { count } from '../../../support/count.ts';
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
    summary: `A negative test confirms that a check fails when data is missing or wrong. This run recorded ${made}. The developers of swarm-drill also run negative tests for the built-in checks, but only on their own sample data.`,
    tests,
  };
}
