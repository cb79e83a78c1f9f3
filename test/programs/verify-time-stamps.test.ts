// Points 2 and 3 of the verifier, with time-stamps of a real authority (`openssl ts`).
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { readChain } from '../../src/records/evidence/format/certificates.ts';
import { OpensslAuthority } from '../support/evidence/openssl-authority.ts';
import { named, SampleReports } from '../support/evidence/signed-run.ts';
import { pin, pointOf, problemsOf } from '../support/evidence/verified.ts';
import { recoveredSample } from '../support/report/samples.ts';

test.each([
  ['an accuracy', { digest: 'sha512' }],
  ['whole seconds only', { asPublic: true }],
] as const)(
  'points 2 and 3: accepts time-stamps of a pinned authority around a run, with %s',
  async (_title, options) => {
    using authority = new OpensslAuthority(options);
    await using reports = await SampleReports.create();
    const { directory } = await reports.addRun({ authority, live: true });
    const pinned = await pin(reports, { timeAuthority: readChain(authority.chain), now: Date.now() });
    expect(await problemsOf(directory, pinned)).toEqual([]);
    const { outcomes, seen } = await pointOf(3, directory, pinned);
    expect(outcomes).toEqual(['passed']);
    expect(seen).toHaveLength(2);
  },
);

test.each([
  [
    'a plan that was stamped after the first step',
    '2026-11-23T02:15:07.120Z',
    'plan.tsr: the plan was stamped after',
  ],
  [
    'an end that was stamped before the last step',
    '2039-11-23T02:15:07.120Z',
    'evidence.sigstore.json: the end was stamped before',
  ],
])('point 3: finds %s', async (_title, startedAt, problem) => {
  using authority = new OpensslAuthority({ key: 'ecdsa' });
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun({ authority, startedAt });
  const problems = await problemsOf(
    directory,
    await pin(reports, { timeAuthority: readChain(authority.chain), now: Date.parse(startedAt) + 3_600_000 }),
  );
  expect(problems).toEqual([expect.stringContaining(`3: ${problem}`)]);
});

test('points 2 and 3: a run without time-stamps is not decided if the auditor pins an authority', async () => {
  using authority = new OpensslAuthority({ key: 'ecdsa' });
  await using reports = await SampleReports.create();
  const { directory } = await reports.addRun();
  const pinned = await pin(reports, { timeAuthority: readChain(authority.chain) });
  expect(await pointOf(2, directory, pinned)).toMatchObject({ exitCode: 2, outcomes: ['not shown'] });
});

test('point 3: is not decided if the journal of one drill is of another version', async () => {
  using authority = new OpensslAuthority({ key: 'ecdsa' });
  await using reports = await SampleReports.create();
  const drills = [recoveredSample(), named(recoveredSample(), 'wiki')];
  const { directory } = await reports.addRun({ authority, live: true, drills });
  const journal = join(directory, 'wiki/journal.jsonl');
  await writeFile(journal, (await readFile(journal, 'utf8')).replace('"journal":4', '"journal":99'));
  const pinned = await pin(reports, { timeAuthority: readChain(authority.chain), now: Date.now() });
  expect(await pointOf(3, directory, pinned)).toMatchObject({
    outcomes: ['not shown'],
    notShown: [expect.stringContaining('a journal of another version')],
  });
});
