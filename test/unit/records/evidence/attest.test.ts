import { readFile, readdir, symlink, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Size } from '../../../../src/drill/plan.ts';
import { attest } from '../../../../src/records/evidence/attest/attest.ts';
import type { AttestRequest } from '../../../../src/records/evidence/attest/requirements.ts';
import { readUnchangedRun } from '../../../../src/records/evidence/sealed-run.ts';
import { readLedger } from '../../../../src/records/history/ledger.ts';
import { payloadOf } from '../../../../src/records/evidence/format/bundle.ts';
import {
  createKeyPair,
  type KeyPair,
  parseSigningKey,
} from '../../../../src/records/evidence/format/keys.ts';
import { sha256 } from '../../../../src/support/sha256.ts';
import { pin, problemsOf } from '../../../support/evidence/verified.ts';
import { SampleReports, withRto, withSize } from '../../../support/evidence/signed-run.ts';
import { notRecoveredSample, recoveredSample } from '../../../support/report/samples.ts';
import { storedSample } from '../../../support/report/stored.ts';

let reports: SampleReports;
const ben = createKeyPair();
beforeEach(async () => {
  reports = await SampleReports.create();
});
afterEach(() => reports[Symbol.asyncDispose]());

const by = ({ privatePem }: KeyPair) => parseSigningKey(privatePem, 'the key of the test');
const review = (directory: string, more: Partial<AttestRequest> = {}): AttestRequest => ({
  directory,
  role: 'reviewer',
  name: 'Ben',
  key: by(ben),
  comment: 'compared with BCP-7',
  allowed: [(more.key ?? ben).id],
  ...more,
});
const failed = () => reports.addRun({ drills: [notRecoveredSample()] });
const exception = (directory: string, more: Partial<AttestRequest> = {}): AttestRequest =>
  review(directory, {
    role: 'exception',
    finding: 'total-loss',
    cause: 'an index is missing in the dump',
    owner: 'Ada',
    dueDate: '2027-01-31',
    ...more,
  });

test('shows who reviewed and approved on the pages, and states their new digests', async () => {
  const { directory, sealed } = await reports.addRun();
  const before = await readFile(join(directory, 'run.json'));
  const first = await attest(review(directory));
  expect(first).toEqual({ file: 'attestations/001-reviewer.sigstore.json', warnings: [] });
  await attest(review(directory, { role: 'approver', name: 'Cleo', comment: '<b>fine</b>' }));

  for (const page of ['index.html', 'total-loss/report.html']) {
    const html = await readFile(join(directory, page), 'utf8');
    expect(html).toMatch(
      /Reviewed by Ben, .* UTC <code>[0-9a-f]{12}<\/code> <small>compared with BCP-7<\/small>/,
    );
    expect(html).toContain('Approved by Cleo');
    expect(html).toContain('&lt;b&gt;fine');
    expect(html).not.toContain('Not in the ledger');
  }
  expect(await readFile(join(directory, 'run.json'))).toEqual(before);
  const names = await readdir(join(directory, 'attestations'));
  expect(names).toEqual(['001-reviewer.sigstore.json', '002-approver.sigstore.json']);
  const [one = '', two = ''] = await Promise.all(
    names.map(async (name) => payloadOf(await readFile(join(directory, 'attestations', name), 'utf8'))),
  );
  const subjects = (JSON.parse(two) as { subject: { name: string; digest: { sha256: string } }[] }).subject;
  expect(Object.fromEntries(subjects.map(({ name, digest }) => [name, digest.sha256]))).toEqual({
    run: sealed.digest,
    previous: sha256(one),
    'index.html': sha256(await readFile(join(directory, 'index.html'))),
    'total-loss/report.html': sha256(await readFile(join(directory, 'total-loss/report.html'))),
  });
  expect((await readLedger(reports.path)).entries.slice(-2)).toMatchObject([
    { event: 'attest', role: 'reviewer', statement: sha256(one), of: sealed.digest, key: ben.id },
    { event: 'attest', role: 'approver', statement: sha256(two) },
  ]);
  expect((await readUnchangedRun(directory)).attestations).toHaveLength(2);
});

test('finds the run behind a link, and names it by its directory', async () => {
  const { directory } = await reports.addRun();
  const link = join(reports.path, 'newest');
  await symlink(directory, link);
  await attest(review(link));
  expect((await readLedger(reports.path)).entries.at(-1)?.directory).toBe('2026-11-23T02-15-07Z');
  expect(await readFile(join(directory, 'index.html'), 'utf8')).toContain(
    '<span>Run 2026-11-23T02-15-07Z</span>',
  );
});

test('refuses a reviewer who ran the drills: by key, as operator of evidence.yml, and by name', async () => {
  const facts = `people: { operators: [{ name: Ada, key: ${reports.key.id} }] }`;
  const { directory } = await reports.addRun({ facts });
  for (const request of [review(directory, { key: by(reports.key) }), review(directory, { name: 'Ada' })])
    await expect(attest(request)).rejects.toMatchObject({
      blame: 'usage',
      message: expect.stringContaining('the operator who ran the drills') as string,
    });
  expect(await readdir(directory)).not.toContain('attestations');
  await attest(review(directory));
});

test('refuses a key that is not listed for the role', async () => {
  const { directory } = await reports.addRun();
  const other = createKeyPair().id;
  await expect(attest(review(directory, { allowed: [other] }))).rejects.toThrow(
    'is not listed under `people.reviewers` in evidence.yml, or is not valid today',
  );
  await expect(attest(review(directory, { allowed: [] }))).rejects.toThrow('is not listed');
  await attest(review(directory, { allowed: [other, ben.id] }));
});

test.each([
  ['a page', 'index.html'],
  ['a journal', 'total-loss/journal.jsonl'],
  ['a file that was added', 'notes.txt'],
])('signs nothing after %s was changed', async (_, file) => {
  const { directory } = await reports.addRun();
  await attest(review(directory));
  await writeFile(join(directory, file), 'changed');
  await expect(attest(review(directory))).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringContaining(`changed since its evidence was recorded: ${file}`) as string,
  });
});

test('shows an exception with cause, owner and date, and the run that closes it', async () => {
  const { directory } = await failed();
  await attest(exception(directory, { ticket: 'OPS-17', suppressedUntil: '2027-02-28' }));
  const open = await readFile(join(directory, 'index.html'), 'utf8');
  for (const text of [
    'an index is missing in the dump',
    'OPS-17',
    '2027-01-31',
    'accepted until 2027-02-28',
    'open',
  ])
    expect(open).toContain(text);

  const later = await reports.addRun({ startedAt: '2026-11-24T02:00:00Z' });
  await attest(
    review(directory, { role: 'closed-by', finding: 'total-loss', retest: later.directory, name: 'Ada' }),
  );
  const closed = await readFile(join(directory, 'index.html'), 'utf8');
  expect(closed).toContain(`closed by <a href="../${basename(later.directory)}/index.html">`);
  expect((await readUnchangedRun(directory)).attestations.at(-1)?.retest).toBe(later.sealed.digest);
});

test.each([
  [
    'did not recover',
    '2026-11-24T02:00:00Z',
    notRecoveredSample(),
    '"total-loss": the drill has the verdict "not-recovered" in that run',
  ],
  ['was earlier', '2026-11-22T02:00:00Z', recoveredSample(), 'before the finding'],
  [
    'was less strict',
    '2026-11-24T02:00:00Z',
    withRto(recoveredSample(), 900),
    'it was less strict (RTO 900 s, RPO 30 s) than the failed run (RTO 90 s, RPO 30 s)',
  ],
  [
    'had no RTO',
    '2026-11-24T02:00:00Z',
    withRto(recoveredSample(), null),
    'than the failed run (RTO 90 s, RPO 30 s)',
  ],
])('refuses to close a finding by a run that %s', async (_, startedAt, events, reason) => {
  const { directory } = await failed();
  const other = await reports.addRun({ startedAt, drills: [events] });
  const request = review(directory, { role: 'closed-by', finding: 'total-loss', retest: other.directory });
  await expect(attest(request)).rejects.toMatchObject({
    blame: 'finding',
    message: expect.stringContaining(reason) as string,
  });
});

test('refuses to close a finding by a run with less data', async () => {
  const { directory } = await reports.addRun({ drills: [withSize(notRecoveredSample(), 'medium')] });
  const close = async (size: Size, startedAt: string) => {
    const { directory: retest } = await reports.addRun({
      startedAt,
      drills: [withSize(recoveredSample(), size)],
    });
    return attest(review(directory, { role: 'closed-by', finding: 'total-loss', retest }));
  };
  await expect(close('small', '2026-11-24T02:00:00Z')).rejects.toThrow(
    'it was less strict (size small) than the failed run (size medium)',
  );
  await expect(close('large', '2026-11-25T02:00:00Z')).resolves.toMatchObject({ warnings: [] });
});

test('refuses to close a finding of the newest backup by a run that restored an earlier one', async () => {
  const red = storedSample().map((event) =>
    event.event === 'check' ? { ...event, check: { ...event.check, result: 'fail' as const } } : event,
  );
  const { directory } = await reports.addRun({ drills: [red] });
  const earlier = storedSample().map((event) =>
    event.event === 'plan' ? { ...event, earlier: '2026-12-18' } : event,
  );
  const { directory: retest } = await reports.addRun({
    drills: [earlier],
    startedAt: '2026-12-21T03:00:00Z',
  });
  const closing = review(directory, { role: 'closed-by', finding: 'shop', retest });
  await expect(attest(closing)).rejects.toThrow('it restored an older backup instead of the newest one');
});

test('asks for what an exception needs, and for a drill that did not recover', async () => {
  const { directory } = await failed();
  const { cause: _, owner: __, ...without } = exception(directory);
  await expect(attest(without)).rejects.toThrow('attest --as exception: missing --cause, --owner');
  await expect(attest(exception(directory, { finding: 'worker-loss' }))).rejects.toThrow(
    '--finding "worker-loss" does not name a drill that failed to recover in this run (these failed: "total-loss")',
  );
});

test('passes every point of the verifier: a finding, its exception, the retest that closes it, a review and an approval', async () => {
  const cleo = createKeyPair();
  const { directory } = await failed();
  await attest(exception(directory, { key: by(cleo), name: 'Cleo' }));
  const later = await reports.addRun({ startedAt: '2026-11-24T02:00:00Z' });
  const closing = { role: 'closed-by', finding: 'total-loss', retest: later.directory } as const;
  await attest(review(directory, { ...closing, key: by(cleo), name: 'Cleo' }));
  for (const run of [directory, later.directory]) {
    await attest(review(run));
    await attest(review(run, { role: 'approver', key: by(cleo), name: 'Cleo' }));
  }
  const people = { operators: [reports.key], reviewers: [ben], approvers: [cleo] };
  expect(await problemsOf(reports.path, await pin(reports, { people }))).toEqual([]);
});

test('refuses a run that is not sealed', async () => {
  const { directory } = await reports.startRun();
  await expect(attest(review(directory))).rejects.toThrow('the run has not written its evidence');
});

test('says of a wrong path what is there, and does not advise to seal it', async () => {
  const { directory } = await reports.addRun();
  const wrong = {
    [join(reports.path, 'nowhere')]: 'no such directory',
    [reports.path]: 'not a run: it has neither plan.json nor run.json',
    [join(directory, 'run.json')]: 'not a directory',
    [join(directory, 'total-loss')]: 'not a run: it has neither plan.json nor run.json',
  };
  for (const [path, reason] of Object.entries(wrong))
    await expect(attest(review(path))).rejects.toMatchObject({
      blame: 'usage',
      message: `${path}: ${reason}`,
      hint: 'Pass the directory of a finished run, e.g. reports/latest.',
    });
});

test('warns of an exception that is over when it is signed', async () => {
  const { directory } = await failed();
  const { warnings } = await attest(exception(directory, { dueDate: '2020-01-31' }));
  expect(warnings).toEqual([expect.stringContaining('--due 2020-01-31 is in the past') as string]);
  const until = { dueDate: '9999-01-31', suppressedUntil: '2020-02-01' };
  expect((await attest(exception(directory, until))).warnings.join()).toContain('--until 2020-02-01');
  expect((await attest(exception(directory, { dueDate: '9999-01-31' }))).warnings).toEqual([]);
});

test('signs nothing that could not be read again', async () => {
  const { directory } = await reports.addRun();
  await expect(attest(review(directory, { name: '' }))).rejects.toThrow();
  await expect(attest(review(directory))).resolves.toMatchObject({
    file: 'attestations/001-reviewer.sigstore.json',
  });
});

test('names a damaged attestation', async () => {
  const { directory } = await reports.addRun();
  const { file } = await attest(review(directory));
  await writeFile(join(directory, file), '{"payload":');
  await expect(attest(review(directory))).rejects.toMatchObject({
    message: expect.stringContaining(`${join(directory, file)}: damaged: `) as string,
    blame: 'usage',
  });
});
