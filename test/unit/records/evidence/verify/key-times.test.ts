// Keys that people replaced: what they sign afterwards does not count.
import { writeFile } from 'node:fs/promises';
import path from 'node:path';
import { expect, test } from 'vitest';
import { createKeyPair } from '../../../../../src/records/evidence/format/keys.ts';
import { readPeople } from '../../../../../src/records/evidence/verify/pinned.ts';
import { SampleReports } from '../../../../support/evidence/signed-run.ts';
import { addAttestation, pin, pointOf } from '../../../../support/evidence/verified.ts';

const RUN = '2026-11-23T02:15:07.120Z';

test.each([
  ['until the day of the run', 'until: 2026-11-23', []],
  ['from the day of the run', 'from: 2026-11-23', []],
  ['until the day before', 'until: 2026-11-22', ['signed at a time when its key was not in use']],
  ['from the day after', 'from: 2026-11-24', ['signed at a time when its key was not in use']],
])('judges a run with a key that signs %s', async (_title, time, problems) => {
  await using reports = await SampleReports.create();
  const people = `people: { operators: [{ name: Night, key: ${reports.key.id}, ${time} }] }\n`;
  const file = path.join(reports.path, '..', 'people.yml');
  await writeFile(file, people);
  const byAuditor = await reports.addRun({ startedAt: RUN });
  const lists = { ...(await pin(reports)), ...readPeople(file) };
  const found = await pointOf(1, byAuditor.directory, lists);
  expect(found.problems.map(({ what }) => what)).toEqual(problems);
  // Without the auditor's list, the list in the run's own plan counts.
  const byPlan = await reports.addRun({ startedAt: '2026-11-23T12:00:00.000Z', facts: people });
  const planned = await pointOf(1, byPlan.directory, await pin(reports));
  expect(planned.problems.map(({ what }) => what)).toEqual(problems);
});

test('finds a review with a key that was replaced before', async () => {
  await using reports = await SampleReports.create();
  const reviewer = createKeyPair();
  const { directory } = await reports.addRun();
  await addAttestation(reports, directory, { role: 'reviewer', key: reviewer, name: 'Rita' });
  const file = path.join(reports.path, '..', 'people.yml');
  const found = [];
  for (const until of ['2026-11-23', '2026-11-24']) {
    await writeFile(
      file,
      `people: { reviewers: [{ name: Rita, key: ${reviewer.id.toUpperCase()}, until: ${until} }] }\n`,
    );
    const pinned = { ...(await pin(reports)), ...readPeople(file) };
    found.push((await pointOf(11, directory, pinned)).problems.map(({ what }) => what));
  }
  expect(found).toEqual([['Rita signed at a time when the key was not in use'], []]);
});
