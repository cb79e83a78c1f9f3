// `clean --published` with what released versions wrote: test/fixtures/released/README.md lists the secrets in their reports.
import { globSync, readFileSync, statSync } from 'node:fs';
import { cp, readFile, rm } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import { swarmDrill } from '../support/program.ts';
import { openReleasedProject, type ReleasedProject } from '../support/released.ts';

const SECRETS = /leaked-|Anna Sample/;
const [SIGNED, UNSIGNED] = ['reports/2026-12-23T09-43-58Z', 'unsigned/2026-12-23T09-48-17Z'];

const filesOf = (project: ReleasedProject, folder: string): Map<string, string> =>
  new Map(
    globSync(`${folder}/**`, { cwd: project.path('.'), exclude: ['**/latest'] })
      .filter((name) => statSync(project.path(name)).isFile())
      .map((name) => [name, readFileSync(project.path(name), 'utf8')]),
  );
const showing = (project: ReleasedProject, folder: string, secrets = SECRETS): string[] =>
  [...filesOf(project, folder)].flatMap(([name, text]) => (secrets.test(text) ? name : []));

/** Returns the result of each point, and its problems. */
async function verified(project: ReleasedProject, reports: string): Promise<string[]> {
  const { stdout } = await project.run('verify', reports);
  return stdout.split('\n').filter((line) => /^ ?\d+ {2}|^(?:failed|passed)/.test(line));
}

/** Leaves of a signed run what a run without a key and without a ledger has. */
async function copyUnsigned(project: ReleasedProject, run: string): Promise<string> {
  const copy = run.replace('reports/', 'copied/');
  const filter = (path: string): boolean => !/sigstore|attestations/.test(path);
  await cp(project.path(run), project.path(copy), { recursive: true, filter });
  return copy;
}

describe('what 3110a09c has published', () => {
  test('is offered by `clean`, and listed without the secrets by --dry-run, which changes nothing', async () => {
    await using project = await openReleasedProject('3110a09c');
    const before = filesOf(project, '{reports,unsigned}');
    const own = { SWARM_DRILL_CACHE: project.path('cache'), TMPDIR: project.path('ops') };
    await using offering = await openReleasedProject('3110a09c', own);
    expect((await offering.run('clean')).stdout).toMatch(
      /^found: 1 run of an older release in .*reports may show passwords or rows: .*clean --published --dry-run/m,
    );
    const { exitCode, stdout } = await project.run(
      'clean',
      '--published',
      '--dry-run',
      '--reports',
      'unsigned',
    );
    expect(exitCode).toBe(0);
    expect(stdout).toContain(
      `${UNSIGNED}: the reports may contain passwords or database rows; repeat this command without --dry-run to remove them from the reports. Anyone with a copy of the original reports can read the following text, including any password (shown here as "…"):\n  drill by-hand: line 4 of restore.sh: `,
    );
    expect(stdout).toContain('by-hand: line 5 of restore.sh: unzip -q -o -P … uploads.zip -d /srv/uploads');
    expect(stdout).not.toMatch(SECRETS);
    expect(filesOf(project, '{reports,unsigned}')).toEqual(before);
  });

  test('is removed from a run without a signature, which verifies as before, also with the runs after it', async () => {
    await using project = await openReleasedProject('3110a09c');
    await project.run('report', '--merge', UNSIGNED, '--reports', 'unsigned');
    await project.run('run', 'wiki', '--reports', 'unsigned', '--engine', 'unix:///nowhere/docker.sock');
    const before = await verified(project, 'unsigned');
    expect(showing(project, 'unsigned').length).toBeGreaterThan(10);
    const { exitCode, stdout } = await project.run('clean', '--published', '--reports', 'unsigned');
    expect({ exitCode, stdout }).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('runs cleaned: 2,') as string,
    });
    expect(showing(project, 'unsigned')).toEqual([]);
    expect(await verified(project, 'unsigned')).toEqual(before);
    expect(await readFile(project.path('unsigned/ledger.jsonl'), 'utf8')).toContain(
      'line 4: `unzip -q -o -P … uploads.zip -d /srv/uploads` ended with 2',
    );
    const cleaned = filesOf(project, 'unsigned');
    expect((await project.run('clean', '--published', '--reports', 'unsigned')).stdout).toBe(
      'runs cleaned: 0, runs that cannot be cleaned: 0',
    );
    expect(filesOf(project, 'unsigned')).toEqual(cleaned);
  });

  test('does not make a file pass that somebody else has changed', async () => {
    await using project = await openReleasedProject('3110a09c');
    const honest = await verified(project, 'unsigned');
    await project.damage(`${UNSIGNED}/by-hand/report.html`, 'restore.sh', 'rescue.sh');
    const before = await verified(project, 'unsigned');
    expect(before).not.toEqual(honest);
    await project.run('clean', '--published', '--reports', 'unsigned');
    expect(await verified(project, 'unsigned')).toEqual(before);
  });

  test('is removed from the ledger of a run whose files are gone', async () => {
    await using project = await openReleasedProject('3110a09c');
    await rm(project.path(UNSIGNED), { recursive: true });
    const { stdout } = await project.run('clean', '--published', '--reports', 'unsigned');
    expect(stdout).toContain('in the recorded result of a drill: line 4: `unzip -q -o -P … ');
    expect(showing(project, 'unsigned')).toEqual([]);
  });

  test('stays in what is signed, is named, and is no longer repeated by the page of all runs and the status', async () => {
    await using project = await openReleasedProject('3110a09c');
    const signed = () => filesOf(project, 'reports/{2026*,ledger*}');
    const before = signed();
    expect(showing(project, 'reports')).toContain('reports/index.html');
    const { stdout } = await project.run('clean', '--published');
    expect(stdout).toContain(
      `${SIGNED}: the reports may contain passwords or database rows, but cannot be edited, because a signature protects this run against changes`,
    );
    expect(stdout).toContain(
      'crm: error message: cannot send the … of … to …: the server refused the password … (mailer)',
    );
    expect(signed()).toEqual(before);
    expect(showing(project, 'reports').filter((name) => !name.startsWith(SIGNED))).toEqual([
      'reports/ledger.jsonl',
    ]);
    expect((await project.run('status')).stdout).not.toMatch(SECRETS);
  });

  test('leaves reasons that name the cause', async () => {
    await using project = await openReleasedProject('3110a09c');
    const run = await copyUnsigned(project, SIGNED);
    await project.run('clean', '--published', '--reports', 'copied');
    expect(showing(project, 'copied')).toEqual([]);
    const { drills } = JSON.parse(await readFile(project.path(`${run}/run.json`), 'utf8')) as {
      drills: { name: string; verdict: string; reason: string }[];
    };
    const red = drills.filter(({ verdict }) => verdict === 'not-recovered');
    expect(Object.fromEntries(red.map(({ name, reason }) => [name, reason]))).toEqual({
      'by-old-hand': 'line 4: `unzip -q -o -P … uploads.zip -d /srv/uploads` ended with 2',
      crm: expect.stringContaining('the server refused the password … (mailer)') as string,
      newsletter: 'awk: row 3 has 3 fields, not 4: 3;… (list)',
      shop: expect.stringContaining('table order_items (db): gone on 2026-12-22, 1,500 rows') as string,
      wiki: 'the dump ends too early: in the middle of a statement (db)',
    });
  });
});

test('removes the values of the drill file that 31c85e4 has recorded', async () => {
  await using project = await openReleasedProject('31c85e4');
  await copyUnsigned(project, 'reports/2026-12-21T11-08-31Z');
  const value = /the password of the shop/;
  expect(showing(project, 'copied', value)).not.toEqual([]);
  const { stdout } = await project.run('clean', '--published', '--reports', 'copied');
  expect(stdout).toContain('state: the text of drills/state.drill.yml, with all its values');
  expect(showing(project, 'copied', value)).toEqual([]);
});

test('finds nothing in drills that seed their own data', async () => {
  await using project = await openReleasedProject('5cb3cbe');
  for (const reports of ['reports', 'merged'])
    expect((await project.run('clean', '--published', '--reports', reports)).stdout).toBe(
      'runs cleaned: 0, runs that cannot be cleaned: 0',
    );
});

test('refuses options of its other tasks', async () => {
  const { exitCode, stderr } = await swarmDrill('clean', '--published', '--all');
  expect(exitCode).toBe(64);
  expect(stderr).toContain('--all cannot be used with --published');
});
