// What a drill did, and with whose data, as its statement records it.
import { usesFixtures } from '../../../pipeline/report/fixtures.ts';
import { ungroup } from '../../../pipeline/report/measure/timeline.ts';
import type { Report } from '../../../pipeline/report/schema.ts';
import { listSources } from '../../../pipeline/report/view/drill/backup-view.ts';
import type { Procedure } from '../format/predicate.ts';
import { OWN_CODE } from '../../../formats/released-words.ts';

export function describeProcedure(report: Report): Procedure {
  const { stored, job, runbooks = [], steps, failureClass, file } = report;
  return {
    kind: job ? 'backup-job' : stored ? 'stored-backup' : 'scenario',
    data: usesFixtures(report) ? 'fixtures' : 'production',
    scenario: failureClass,
    ...(job?.disaster && { disaster: { ...job.disaster, file } }),
    sources: listSources(report),
    runbooks: runbooks.map((runbook) => runbook.file),
    steps: ungroup(steps)
      .filter(({ phase, harness, gap, name }) => phase === 'restore' && !harness && !gap && name !== OWN_CODE)
      .map(({ name }) => name),
  };
}
