// A sample of each page of evidence, as HTML: of a run that people reviewed, and of a period with a finding.
import { createKeyPair } from '../../../src/records/evidence/format/keys.ts';
import { readPeriod } from '../../../src/records/evidence/export/period.ts';
import { renderPeriodPage } from '../../../src/records/evidence/export/period-page.ts';
import { renderRunPage } from '../../../src/records/evidence/export/run-page.ts';
import { readRunView } from '../../../src/records/evidence/export/view.ts';
import { failureSamples } from '../report/disasters.ts';
import { notRecoveredSample, recoveredSample } from '../report/samples.ts';
import { named, SampleReports } from './signed-run.ts';
import { addAttestation } from './verified.ts';

export const FACTS = `system: Shop
owner: Platform team
policy: { document: BCP-7 }
controls: [{ framework: SOC 2, id: A1.3, evidence-for: recovery is tested, not-evidence-for: how it is approved }]
frequency: [{ tag: nightly, every: 26h }]
exclusions: [{ object: registry logins, reason: none in use, accepted-by: Ada, until: 2027-06-01 }]
environment: one machine instead of five
`;

export async function sampleEvidencePages(): Promise<[string, string][]> {
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({
    facts: FACTS,
    drills: [named(notRecoveredSample(), 'total-loss'), named(recoveredSample(), 'quorum-loss')],
  });
  await addAttestation(reports, directory, { role: 'reviewer', key: createKeyPair(), name: 'Rita' });
  await reports.addRun({ facts: FACTS, startedAt: '2026-11-24T02:15:07.120Z' });
  await using ofJob = await SampleReports.create();
  await ofJob.addRun({ drills: failureSamples() });
  const second = await ofJob.addRun({ drills: failureSamples(), startedAt: '2026-11-24T02:15:07.120Z' });
  return [
    ['the evidence of a run of every failure', renderRunPage(await readRunView(second.directory))],
    ['the evidence of a run', renderRunPage(await readRunView(directory))],
    [
      'the evidence of a period',
      renderPeriodPage(await readPeriod(reports.path, '2026-11-01', '2026-11-30')),
    ],
  ];
}
