// `clean --old-runs`, then `verify`: the evidence holds without the files that were removed, and says which those were.
import { existsSync } from 'node:fs';
import { mkdir, readdir, readFile, rm, utimes, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createKeyPair } from '../../../src/records/evidence/format/keys.ts';
import { named, SampleReports } from '../../support/evidence/signed-run.ts';
import { addAttestation, writeKey } from '../../support/evidence/verified.ts';
import { swarmDrill } from '../../support/program.ts';
import { notRecoveredSample, recoveredSample } from '../../support/report/samples.ts';

const OLD = '2026-11-20T02-15-07Z';
let reports: SampleReports;
let key: string;
let publicKey: string;
beforeEach(async () => {
  reports = await SampleReports.create();
  for (const day of [20, 21, 22, 23]) await reports.addRun({ startedAt: `2026-11-${day}T02:15:07.120Z` });
  publicKey = await writeKey(reports, reports.key);
  key = join(reports.path, '..', 'night.pem');
  await writeFile(key, reports.key.privatePem, { mode: 0o600 });
});
afterEach(() => reports[Symbol.asyncDispose]());

const clean = (...args: string[]) =>
  swarmDrill('clean', '--old-runs', '--keep', '1d', '--reports', reports.path, ...args);
const verify = (...options: string[]) => swarmDrill('verify', reports.path, '--key', publicKey, ...options);

test('removes old runs so that the rest verifies, and the removed ones are named', async () => {
  const cleaned = await clean('--signing-key', key);
  expect(cleaned).toMatchObject({ exitCode: 0, stderr: '' });
  expect(cleaned.stdout).toMatch(/^runs removed: 3, older ones kept: 1$/m);
  expect(existsSync(join(reports.path, OLD))).toBe(false);
  const { exitCode, stdout } = await verify();
  expect(exitCode, stdout).toBe(0);
  expect(stdout).toMatch(/2026-11-22T02-15-07Z: recovered, .*, removed: older than 24 h\n +2026-11-21/);
  // The page of all runs has no link to what is gone.
  const page = await readFile(join(reports.path, 'index.html'), 'utf8');
  expect(page).toContain('<a href="2026-11-23T02-15-07Z');
  expect(page).not.toContain(`<a href="${OLD}`);
});

test('removes the drill files of dumps that were last run before the retention period', async () => {
  const dumps = join(reports.path, 'dumps');
  for (const name of ['old', 'new']) {
    await mkdir(join(dumps, name), { recursive: true });
    await writeFile(join(dumps, name, 'shop-dump.drill.yml'), '');
  }
  await utimes(join(dumps, 'old'), new Date('2026-11-20'), new Date('2026-11-20'));
  await clean('--dry-run');
  expect(await readdir(dumps)).toEqual(['new', 'old']);
  await clean('--signing-key', key);
  expect(await readdir(dumps)).toEqual(['new']);
});

test('warns if the ledger is signed and no key is passed, since the removals are not signed then', async () => {
  const { exitCode, stderr } = await clean();
  expect(exitCode).toBe(0);
  expect(stderr).toContain(
    'warning: the old runs were removed, but the removal is not signed, because you did not pass --signing-key',
  );
  expect(stderr).toContain('--signing-key');
  const unsigned = await verify();
  expect(unsigned.exitCode).toBe(2);
  expect(unsigned.stdout).toContain('the ledger ends with 3 unsigned entries');
  // The next run signs the ledger, and can't know who removed them.
  await reports.addRun({ startedAt: '2026-11-24T02:15:07.120Z' });
  const later = await verify();
  expect(later.exitCode).toBe(2);
  expect(later.stdout).toContain('nobody signed the removal of 3 runs');
  expect((await clean('--signing-key', key)).stdout).toContain(`signed: the earlier removal of ${OLD}`);
  expect((await verify()).exitCode).toBe(0);
});

test('refuses to remove runs before the time that evidence.yml promised, also after it was changed', async () => {
  await reports.addRun({ startedAt: '2026-11-24T02:15:07.120Z', facts: 'retention: { keep: 400d }\n' });
  const evidence = join(reports.path, '..', 'evidence.yml');
  for (const [keep, reason] of [
    ['400d', '--keep 1d is shorter than the retention period of 400d in evidence.yml'],
    [
      '1d',
      '--keep 1d is shorter than the retention period of 400d that the last run (2026-11-24T02-15-07Z) recorded in its evidence',
    ],
  ]) {
    await writeFile(evidence, `retention: { keep: ${keep} }\n`);
    const { exitCode, stderr } = await clean('--signing-key', key, '--evidence', evidence);
    expect(exitCode).toBe(64);
    expect(stderr).toContain(reason);
  }
  expect(existsSync(join(reports.path, OLD))).toBe(true);
});

test('finds a run that was removed without the program', async () => {
  await clean('--signing-key', key);
  await rm(join(reports.path, '2026-11-23T02-15-07Z'), { recursive: true });
  const { exitCode, stdout } = await verify();
  expect(exitCode).toBe(1);
  expect(stdout).toContain('the run 2026-11-23T02-15-07Z is hidden');
});

test('keeps the run that closes a finding of a run that stays', async () => {
  // The first run stays, as the last one with quorum-loss. Its finding was closed by a run that nothing else keeps.
  const failed = await reports.addRun({
    startedAt: '2026-11-24T02:15:07.120Z',
    drills: [notRecoveredSample(), named(recoveredSample(), 'quorum-loss')],
  });
  const retest = await reports.addRun({ startedAt: '2026-11-25T02:15:07.120Z' });
  await reports.addRun({ startedAt: '2026-11-26T02:15:07.120Z' });
  const approver = createKeyPair();
  await addAttestation(reports, failed.directory, {
    role: 'closed-by',
    key: approver,
    finding: 'total-loss',
    retest: retest.directory,
    at: '2026-11-25T09:00:00.000Z',
  });
  const { stdout } = await clean('--signing-key', key);
  expect(stdout).toContain(
    'kept: 2026-11-25T02-15-07Z: it closes a finding of 2026-11-24T02-15-07Z, which stays',
  );
  const people = join(reports.path, 'people.yml');
  await writeFile(people, `people: { approvers: [{ name: Cleo, key: '${approver.id}' }] }`);
  expect((await verify('--people', people)).stdout).toMatch(/^10 {2}passed /m);
  // Anybody may have signed it.
  expect((await verify()).stdout).toMatch(/^10 {2}unproven /m);
});

test('shows a finding that no one closed before its run was removed', async () => {
  await reports.addRun({ startedAt: '2026-11-24T02:15:07.120Z', drills: [notRecoveredSample()] });
  await reports.addRun({ startedAt: '2026-11-25T02:15:07.120Z' });
  await clean('--signing-key', key);
  const { exitCode, stdout } = await verify();
  expect(exitCode, stdout).toBe(0);
  expect(stdout).toMatch(/^10 {2}unproven /m);
  expect(stdout).toContain('2026-11-24T02-15-07Z/total-loss: did not recover');
});
