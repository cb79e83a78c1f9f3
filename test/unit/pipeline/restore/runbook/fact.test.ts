// What the journal keeps of a runbook.
import { expect, test } from 'vitest';
import { RunbookFact } from '../../../../../src/model/runbook.ts';
import { factOf } from '../../../../../src/pipeline/restore/runbook/fact.ts';
import type { PlannedRunbook } from '../../../../../src/pipeline/restore/runbook/plan.ts';
import type { Ended } from '../../../../../src/pipeline/restore/runbook/run.ts';
import { sha256 } from '../../../../../src/support/sha256.ts';

test('each line is as written, without secrets, with its time, exit code and one note', () => {
  const lines = ['export PGPASSWORD=tulip', 'psql -h 10.0.0.5', 'docker service scale web=3', ''];
  const runbook = { name: 'restore.sh', digest: sha256(''), steps: [], lines } as unknown as PlannedRunbook;
  const traced = {
    lines: [
      { line: 1, seconds: 0, times: 1 },
      { line: 2, seconds: 1.23456, times: 2 },
    ],
    failures: [{ line: 2, exitCode: 2, said: 'customer Anna' }],
    last: 2,
  };
  const ended: Ended = { exitCode: 2, seconds: 2, traced, said: '', differences: [] };
  const trouble = [{ line: 2, text: '', note: 'the runbook ended here', exitCode: 2, isOfLab: false }];
  const foreign = [1, 2].map((line) => ({ line, what: '10.0.0.5, an address', fix: '' }));
  const fact = factOf(runbook, ended, trouble, foreign);
  expect(RunbookFact.parse(fact).lines).toEqual([
    {
      line: 1,
      text: 'export PGPASSWORD=…',
      seconds: 0,
      times: 1,
      exitCode: null,
      note: 'it names 10.0.0.5, an address',
    },
    {
      line: 2,
      text: 'psql -h 10.0.0.5',
      seconds: 1.235,
      times: 2,
      exitCode: 2,
      note: 'the runbook ended here',
    },
    { line: 3, text: 'docker service scale web=3', seconds: null, times: 0, exitCode: null },
  ]);
});
