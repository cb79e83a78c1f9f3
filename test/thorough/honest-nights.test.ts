// Fifty nights of a CI system, each in a fresh clone, with all that goes wrong there. Nobody has cheated, so nobody is accused.
import { execFileSync } from 'node:child_process';
import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { rebuildRun } from '../../src/runner/rebuild.ts';
import { readPeriod } from '../../src/records/evidence/export/period.ts';
import { renderPeriodPage } from '../../src/records/evidence/export/period-page.ts';
import { gatherReports } from '../../src/records/evidence/export/reports.ts';
import { createKeyPair, parseSigningKey, readPublicKey } from '../../src/records/evidence/format/keys.ts';
import { renderVerification } from '../../src/records/evidence/verify/print.ts';
import { verifyEvidence } from '../../src/records/evidence/verify/verify.ts';
import { attestOnBranch } from '../../src/records/nights/ci/attest-on-branch.ts';
import { keepOnBranch } from '../../src/records/nights/ci/ledger-branch.ts';
import type { Run } from '../../src/pipeline/report/schema.ts';
import { countBackup, nightOf, shopNight, unstartedNight } from '../support/evidence/shop-nights.ts';
import { atTime, SampleReports } from '../support/evidence/signed-run.ts';
import { pin, writeKey } from '../support/evidence/verified.ts';

const NIGHTS = 50;
const FIRST_PUSH_FAILS = [4, 33];
const LAST_PUSH_FAILS = [7, 8, 21, NIGHTS];
/** The backup job has paused, and the drill counts the same backup again. */
const SAME_BACKUP = [11, 12];
/** A time limit stops it. */
const STOPPED = 15;
const KILLED = 40;
/** Its last push fails, too. */
const RED = 21;
const ARTIFACT_IS_LATE = [8, 17, 18];
const NEW_KEY = 25;
/** A second job runs at the same time. */
const OVERLAPS = 29;
const branch = 'swarm-drill-ledger';

test('fifty honest nights', { timeout: 900_000 }, async () => {
  const home = await mkdtemp(join(tmpdir(), 'swarm-drill-nights-'));
  onTestFinished(() => rm(home, { recursive: true }));
  const git = (...args: string[]) => execFileSync('git', args, { cwd: home, stdio: 'ignore' });
  git('init', '--initial-branch=main', 'first');
  git('-C', 'first', '-c', 'user.name=a', '-c', 'user.email=a@b', 'commit', '--allow-empty', '-m', 'Start');
  git('clone', '--bare', 'first', 'origin.git');
  const hook = join(home, 'origin.git/hooks/pre-receive');
  const refusePushes = (refuses: boolean) =>
    writeFile(hook, `#!/bin/sh\nexit ${Number(refuses)}\n`, { mode: 0o755 });
  const [old, second, cleo] = [createKeyPair(), createKeyPair(), createKeyPair()];
  const facts = 'frequency: [{ tag: nightly, every: 50h }]\n';
  const warnings: string[] = [];
  const runs = new Map<number, string>();

  async function job(
    night: number,
    { hour = 2, meanwhile = async (): Promise<void> => undefined } = {},
  ): Promise<void> {
    const name = `job-${night}-${hour}`;
    git('clone', '--depth=1', `file://${join(home, 'origin.git')}`, name);
    const pair = night < NEW_KEY ? old : second;
    const reports = SampleReports.at(join(home, name, 'reports'), pair);
    const where = {
      branch,
      reports: reports.path,
      repository: join(home, name),
      key: parseSigningKey(pair.privatePem, ''),
    };
    await refusePushes(FIRST_PUSH_FAILS.includes(night));
    const observer = await keepOnBranch(where, (text) => warnings.push(text));
    const during = async (): Promise<void> => {
      await observer.begins?.();
      await meanwhile();
      const isSame = SAME_BACKUP.includes(night);
      if (![STOPPED, KILLED].includes(night))
        await countBackup(reports.path, isSame ? 10 : night + hour * 100, night);
      await refusePushes(LAST_PUSH_FAILS.includes(night));
    };
    const drills = [
      [STOPPED, KILLED].includes(night) ? unstartedNight() : shopNight(night === RED ? 'fail' : 'pass'),
    ];
    // Both jobs are within what two clocks may differ by.
    const startedAt = new Date(Date.parse(nightOf(night)) + (hour - 2) * 60_000).toISOString();
    const sample = { drills, facts, startedAt, job: `https://ci.example/${name}`, during };
    const { directory } = night === KILLED ? await reports.startRun(sample) : await reports.addRun(sample);
    await (night === KILLED ? during() : observer.ended?.({} as Run));
    runs.set(night, basename(directory));
    await cp(reports.path, join(home, ARTIFACT_IS_LATE.includes(night) ? 'late' : 'downloads', name), {
      recursive: true,
    });
  }
  for (let night = 1; night <= NIGHTS; night++)
    await job(night, night === OVERLAPS ? { meanwhile: () => job(night, { hour: 3 }) } : {});
  expect(warnings).toHaveLength(FIRST_PUSH_FAILS.length + LAST_PUSH_FAILS.length);

  await refusePushes(false);
  git('clone', 'origin.git', 'laptop');
  const where = { branch, repository: join(home, 'laptop') };
  const evidence = SampleReports.at(join(home, 'evidence/reports'), old);
  await mkdir(evidence.path, { recursive: true });
  const gather = (folder: string) => gatherReports([join(home, folder)], evidence.path, where);
  const pathOf = (night: number): string => join(evidence.path, runs.get(night) ?? '');
  await gather('downloads');
  const pinned = await pin(evidence, {
    people: { operators: [old, second], approvers: [cleo], reviewers: [] },
    now: Date.parse(nightOf(NIGHTS, 12)),
  });
  const keys = [...pinned.keys, readPublicKey(await writeKey(evidence, second))];

  // What the manual tells people to do.
  const signer = { key: parseSigningKey(second.privatePem, ''), facts: null, authority: undefined };
  await atTime(nightOf(NIGHTS, 9), async () => {
    await rebuildRun(pathOf(KILLED), signer, () => undefined);
    const request = {
      role: 'closed-by',
      finding: 'shop',
      name: 'Cleo',
      comment: 'the job has its rights again',
      allowed: [cleo.id],
    } as const;
    await attestOnBranch(
      {
        ...request,
        directory: pathOf(RED),
        retest: pathOf(RED + 1),
        key: parseSigningKey(cleo.privatePem, ''),
      },
      where,
    );
  });

  for (const folder of ['downloads', 'late']) {
    await gather(folder);
    const verification = await verifyEvidence(evidence.path, { ...pinned, keys });
    const { exitCode, circumstances, red } = verification;
    expect(exitCode, renderVerification(verification)).toBe(0);
    expect(circumstances.map(({ text }) => text)).toEqual([expect.stringMatching(/^sealed late/)]);
    expect(red).toMatchObject([
      { outcome: expect.stringContaining('the job has its rights again') as string },
    ]);
  }
  const page = renderPeriodPage(
    await readPeriod(evidence.path, '2026-10-01', '2026-11-19', nightOf(NIGHTS, 12)),
  );
  expect(page).toContain('51 runs started, 51 ended, 48 recovered');

  // The artifact is the only witness of such an end, so it must not be believed without its signature.
  await cp(join(pathOf(20), 'run.json'), join(pathOf(RED), 'run.json'));
  expect((await verifyEvidence(evidence.path, { ...pinned, keys })).exitCode).toBe(1);
});
