// Evidence says what was tried and by whom, and what was not checked.
import { expect, test } from 'vitest';
import { mustDiffer } from '../../../../../src/pipeline/verify/baseline/must-differ.ts';
import type { JournalEvent } from '../../../../../src/drill/events.ts';
import { runCheck } from '../../../../../src/drill/run-check.ts';
import { exportCycloneDx } from '../../../../../src/records/evidence/export/cyclonedx.ts';
import { exportOscal } from '../../../../../src/records/evidence/export/oscal.ts';
import { renderRunPage } from '../../../../../src/records/evidence/export/run-page.ts';
import { readRunView, type RunView } from '../../../../../src/records/evidence/export/view.ts';
import type { Check } from '../../../../../src/model/check.ts';
import { AssessmentResults } from '../../../../support/evidence/oscal-model.ts';
import { SampleReports } from '../../../../support/evidence/signed-run.ts';
import { pin, problemsOf } from '../../../../support/evidence/verified.ts';
import { openReleasedProject } from '../../../../support/released.ts';
import { NO_WEB_SERVER, storedSample, storedSampleWith } from '../../../../support/report/stored.ts';

async function viewOf(events: JournalEvent[]): Promise<RunView> {
  await using reports = await SampleReports.create();
  return await readRunView((await reports.addRun({ drills: [events] })).directory);
}

const exportsOf = (view: RunView): string[] => [
  renderRunPage(view),
  exportOscal(view),
  exportCycloneDx(view),
];

test('does not repeat the faults that a released statement credits to its checks', async () => {
  await using project = await openReleasedProject('ad511642');
  const view = await readRunView(project.path('reports/2026-12-29T20-14-12Z'));
  const { faults } = view.predicate.results;
  expect(faults.map(({ kind }) => kind)).toContain('expectation');
  for (const text of exportsOf(view)) {
    expect(text.split('but only on their own sample data')).toHaveLength(2);
    for (const { fault } of faults) expect(text).not.toContain(fault);
  }
  // Consumers still find the observation, without the untrue property.
  expect(exportOscal(view)).toContain('"Whether the checks can fail"');
  expect(exportOscal(view)).not.toContain('fault-found');
});

test.for([
  [true, 'This run recorded 1 negative test'],
  [false, 'an earlier run (from'],
] as const)('says whether this run asked the empty volumes: %s', async ([inThisRun, expected]) => {
  const view = await viewOf(
    storedSample().map((event) =>
      inThisRun && event.event === 'step' ? { ...event, name: 'ask the same of empty volumes' } : event,
    ),
  );
  expect(view.predicate.results.drills[0]?.negativeTests).toMatchObject([{ inThisRun, detected: true }]);
  for (const text of exportsOf(view)) {
    expect(text).toContain(expected);
    expect(text).toContain('holds without any data');
  }
  AssessmentResults.parse(JSON.parse(exportOscal(view)));
});

test.for([
  [{ compared: 1, differences: ['a file is missing'] }, [{ detected: true, inThisRun: true }]],
  [{ compared: 1, differences: [] }, [{ detected: false }]],
  [{ compared: 0, differences: [] }, []],
] as const)('lists a check that must differ and observes %j', async ([observed, expected]) => {
  const files: Check = {
    name: 'files',
    required: true,
    covers: [],
    doesNotProve: '',
    observe: async () => observed,
  };
  const result = await runCheck(mustDiffer([files], ['files'])[0] as Check);
  expect((await viewOf(storedSampleWith(result))).tried.tests.slice(1)).toMatchObject(expected);
});

test('names the snapshot and the measured numbers on the page', async () => {
  const view = await viewOf(
    storedSampleWith({ kind: 'dump-loaded', detail: '2 tables with 1034 rows' }).map((event) =>
      event.event === 'artifact'
        ? { ...event, artifact: { ...event.artifact, recoveryPoint: 'snapshot 1a2b3c4d' } }
        : event,
    ),
  );
  expect(renderRunPage(view)).toMatch(/Snapshot 1a2b3c4d[^]*2 tables with 1034 rows/);
});

test('lists a check that no longer applies as not checked, without a finding', async () => {
  await using reports = await SampleReports.create();
  const { name, kind, detail } = NO_WEB_SERVER;
  await reports.addRun({ drills: [storedSampleWith({ name, kind })], startedAt: '2026-11-23T02:15:07.120Z' });
  const { directory } = await reports.addRun({
    drills: [storedSampleWith(NO_WEB_SERVER)],
    startedAt: '2026-11-24T02:15:07.120Z',
  });
  expect(await problemsOf(reports.path, await pin(reports))).toEqual([]);
  const view = await readRunView(directory);
  expect(view).toMatchObject({ isSatisfied: true, circumstances: [], predicate: { exceptions: [] } });
  expect(view.predicate.results.drills[0]?.checks.at(-1)).toMatchObject({ notChecked: true, reason: detail });
  for (const text of exportsOf(view)) expect(text).toContain(`${name}: ${detail}`);
  expect(renderRunPage(view)).toContain('2 passed, 0 failed, 1 not checked');
});
