// People sign statements about nights of a CI system: the ledger is on a branch, and the runs are artifacts that someone downloads.
import { execFileSync } from 'node:child_process';
import { cp, mkdir, readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { gatherReports } from '../../src/records/evidence/export/reports.ts';
import { createKeyPair, type KeyPair, parseSigningKey } from '../../src/records/evidence/format/keys.ts';
import type { AttestRequest } from '../../src/records/evidence/attest/requirements.ts';
import { attestOnBranch } from '../../src/records/nights/ci/attest-on-branch.ts';
import type { BranchOfOrigin } from '../../src/records/nights/ci/branch.ts';
import { pushLedger } from '../../src/records/nights/ci/ledger-branch.ts';
import { SampleReports } from '../support/evidence/signed-run.ts';
import { pin, problemsOf } from '../support/evidence/verified.ts';
import { MAIN } from '../support/program.ts';
import { notRecoveredSample } from '../support/report/samples.ts';

const [ben, cleo] = [createKeyPair(), createKeyPair()];
let nights: SampleReports;
let home: string;
let where: BranchOfOrigin;
let red: string;
let green: string;
beforeEach(async () => {
  nights = await SampleReports.create();
  home = join(nights.path, '..');
  const repository = join(home, 'shop');
  execFileSync('git', ['init', '--quiet', '--bare', join(home, 'origin.git')]);
  execFileSync('git', ['clone', '--quiet', join(home, 'origin.git'), repository], { stdio: 'ignore' });
  where = { branch: 'swarm-drill-ledger', repository };
  const job = 'https://gitlab.example/shop/-/jobs/1';
  red = basename((await nights.addRun({ job, drills: [notRecoveredSample()] })).directory);
  green = basename((await nights.addRun({ job, startedAt: '2026-11-24T02:00:00Z' })).directory);
  await push();
});
afterEach(() => nights[Symbol.asyncDispose]());

const push = (): Promise<void> =>
  pushLedger(
    { ...where, reports: nights.path, key: parseSigningKey(nights.key.privatePem, 'test') },
    'End a run',
  );

/** Unpacks what the jobs have kept, for one person. */
async function download(name: string): Promise<string> {
  const directory = join(home, name);
  await cp(join(nights.path, red), join(directory, 'job 1/reports', red), { recursive: true });
  await cp(join(nights.path, green), join(directory, 'job 2', green), { recursive: true });
  return directory;
}

const closing = (downloads: string): AttestRequest => ({
  ...by(cleo, 'Cleo'),
  directory: join(downloads, 'job 1/reports', red),
  role: 'closed-by',
  finding: 'total-loss',
  retest: join(downloads, 'job 2', green),
});
const by = ({ privatePem, id }: KeyPair, name: string) => ({
  name,
  key: parseSigningKey(privatePem, 'test'),
  comment: '',
  allowed: [id],
});

test('closes a finding of a night, and an auditor gets the runs, the ledger and what people signed in one folder', async () => {
  const downloads = await download('cleo');
  await attestOnBranch(closing(downloads), where);
  // Ben has artifacts without her statement, and his follows it.
  const other = await download('ben');
  const review = {
    ...by(ben, 'Ben'),
    role: 'reviewer',
    directory: join(other, 'job 1/reports', red),
  } as const;
  expect(await attestOnBranch(review, where)).toMatchObject({
    file: 'attestations/002-reviewer.sigstore.json',
    warnings: [],
  });
  // The next night continues the branch.
  await nights.addRun({ job: 'https://gitlab.example/shop/-/jobs/3', startedAt: '2026-11-25T02:00:00Z' });
  await push();

  const evidence = join(home, 'evidence');
  const gathered = await gatherReports([await download('auditor')], evidence, where);
  expect(gathered).toEqual({
    here: [red, green],
    absent: ['2026-11-25T02-00-00Z'],
    unsealed: [],
    unknown: [],
  });
  const people = { operators: [nights.key], reviewers: [ben], approvers: [cleo] };
  const pinned = await pin(nights, { people, now: Date.parse('2026-11-25T12:00:00Z') });
  expect(await problemsOf(evidence, pinned)).toEqual([]);
  expect(await readFile(join(evidence, red, 'index.html'), 'utf8')).toContain('Reviewed by Ben');

  // Later, another artifact comes to the same folder.
  const third = { recursive: true, filter: (path: string) => !path.includes(red) && !path.includes(green) };
  await cp(nights.path, join(home, 'later'), third);
  expect((await gatherReports([join(home, 'later')], evidence, where)).here).toHaveLength(3);
  expect(await problemsOf(evidence, pinned)).toEqual([]);
});

test('leaves a run as it was if the branch refuses the statement', async () => {
  const downloads = await download('cleo');
  const run = closing(downloads).directory;
  const page = await readFile(join(run, 'index.html'), 'utf8');
  const hook = join(home, 'origin.git/hooks/pre-receive');
  await writeFile(hook, '#!/bin/sh\necho "protected branch" >&2\nexit 1\n', { mode: 0o755 });
  await expect(attestOnBranch(closing(downloads), where)).rejects.toMatchObject({ code: 'ledger-branch' });
  expect(await readdir(run)).not.toContain('attestations');
  expect(await readFile(join(run, 'index.html'), 'utf8')).toBe(page);
  await rm(hook);
  await attestOnBranch(closing(downloads), where);
});

test('leaves out a run that the ledger does not have, and a folder with another ledger as it is', async () => {
  const downloads = await download('auditor');
  await rename(join(downloads, 'job 2', green), join(downloads, 'job 2/2026-11-24T03-00-00Z'));
  const gathered = await gatherReports([downloads], join(home, 'evidence'), where);
  expect(gathered).toEqual({ here: [red], absent: [green], unsealed: [], unknown: ['2026-11-24T03-00-00Z'] });
  await using mine = await SampleReports.create();
  await mine.addRun({ startedAt: '2026-11-26T02:00:00Z' });
  await expect(gatherReports([downloads], mine.path, where)).rejects.toThrow(
    'some of those runs are not recorded on the git branch',
  );
});

test('status and history read the branch, and leave the reports of this machine as they are', async () => {
  const run = (...args: string[]) =>
    execa(process.execPath, [MAIN, ...args, '--ledger-branch', where.branch], {
      cwd: where.repository,
      reject: false,
    });
  await mkdir(join(where.repository, 'drills'));
  expect((await run('status')).stdout).toContain(`last run: ${green}, recovered`);
  expect((await run('history', 'total-loss')).stdout).toContain(red);
  expect(await readdir(where.repository)).not.toContain('reports');
  expect((await run('history', '--page')).exitCode).toBe(64);
  const { stderr } = await execa(process.execPath, [MAIN, 'status', '--ledger-branch', 'ledgr'], {
    cwd: where.repository,
    reject: false,
  });
  expect(stderr).toContain('origin has no branch ledgr');
});

test('the command warns who signs a night without the branch', async () => {
  await writeFile(join(home, 'cleo.pem'), cleo.privatePem, { mode: 0o600 });
  await writeFile(join(home, 'cleo.pub.pem'), cleo.publicPem);
  await writeFile(join(home, 'evidence.yml'), 'people: { approvers: [{ name: Cleo, key: cleo.pub.pem }] }\n');
  const { stderr } = await execa(
    process.execPath,
    [
      MAIN,
      'attest',
      join(nights.path, green),
      '--as',
      'approver',
      '--name',
      'Cleo',
      '--signing-key',
      'cleo.pem',
    ],
    { cwd: home },
  );
  expect(stderr).toContain(
    'your signature was added to your copy of the ledger, but not to the original on its Git branch',
  );
});
