// A runbook that a drill rehearsed, from the journal to the report.
import { expect, test } from 'vitest';
import { buildReport } from '../../../../src/pipeline/report/build.ts';
import { Report } from '../../../../src/pipeline/report/schema.ts';
import { directoryRunbook, shopRunbook } from '../../../support/report/rehearsed.ts';
import { recoveredSample } from '../../../support/report/samples.ts';

test('the report has each runbook as it was recorded, and no field where there was none', () => {
  const runbooks = [shopRunbook(), directoryRunbook()];
  const events = runbooks.map((runbook) => ({ t: 60, event: 'runbook' as const, ...runbook }));
  expect(Report.parse(buildReport([...recoveredSample(), ...events])).runbooks).toEqual(runbooks);
  expect(buildReport(recoveredSample())).not.toHaveProperty('runbooks');
});
