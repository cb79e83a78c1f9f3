// `verify` derives each verdict by rules of its own, which must agree about an RTO that is missed at low priority.
import { expect, test } from 'vitest';
import type { JournalEvent } from '../../../../../src/drill/events.ts';
import { buildReport } from '../../../../../src/pipeline/report/build.ts';
import { SampleReports } from '../../../../support/evidence/signed-run.ts';
import { pin, problemsOf } from '../../../../support/evidence/verified.ts';
import { recoveredSample } from '../../../../support/report/samples.ts';

test.for([
  [{ isLowPriority: true }, 'inconclusive'],
  [{}, 'not-recovered'],
] as const)('verifies a missed RTO in a lab with %j as %s', async ([priority, verdict]) => {
  const events = recoveredSample().map((one): JournalEvent => {
    if (one.event === 'plan') return { ...one, objectives: { ...one.objectives, rtoSeconds: 1 } };
    return one.event === 'environment' ? { ...one, environment: { ...one.environment, ...priority } } : one;
  });
  expect(buildReport(events).verdict).toBe(verdict);
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ drills: [events] });
  const problems = await problemsOf(directory, await pin(reports));
  expect(problems.filter((one) => !one.includes('nobody has marked it as fixed'))).toEqual([]);
});
