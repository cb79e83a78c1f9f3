// Every command that reads the runs of older releases, with the passwords and rows that test/fixtures/released/README.md lists.
import { globSync, readFileSync, statSync } from 'node:fs';
import { cp, rm, writeFile } from 'node:fs/promises';
import { describe, expect, test } from 'vitest';
import type { Verification } from '../../src/records/evidence/verify/verify.ts';
import { HttpServer } from '../support/http-server.ts';
import { openReleasedProject, type ReleasedProject } from '../support/released.ts';

const SECRETS = /leaked-[a-z-]+|Anna Sample/g;
const [SIGNED, UNSIGNED] = ['reports/2026-12-23T09-43-58Z', 'unsigned/2026-12-23T09-48-17Z'];
const TRUSTED = '--key night.pub.pem --people evidence.yml --at 2026-12-24T00:00:00Z';
const PERIOD = '--format page --from 2026-12-01 --to 2026-12-31';

const readFiles = (project: ReleasedProject): Map<string, string> =>
  new Map(
    globSync('**', { cwd: project.path('.'), exclude: ['**/latest'] })
      .filter((name) => statSync(project.path(name)).isFile())
      .map((name) => [name, readFileSync(project.path(name), 'utf8')]),
  );

/** Signed statements are encoded. */
const withPayloads = (text: string): string =>
  [text, ...(text.match(/[\w+/]{100,}/g) ?? []).map((one) => Buffer.from(one, 'base64').toString())].join(
    '\n',
  );

/**
 * Runs the commands, and returns each secret in their output and in the files that they wrote. Exact copies of stored files don't count, and
 * neither do the lines that a ledger already had.
 */
async function sweep(
  project: ReleasedProject,
  commands: readonly string[],
  secrets = SECRETS,
): Promise<string[]> {
  const before = readFiles(project);
  const texts = new Map<string, string>();
  for (const command of commands) {
    const { exitCode, stdout, stderr } = await project.run(...command.split(' '));
    expect([0, 1, 2], `${command}: ${stderr}`).toContain(exitCode);
    expect(stdout + stderr, command).not.toBe('');
    texts.set(command, stdout + stderr);
  }
  const stored = new Set(before.values());
  for (const [name, text] of readFiles(project))
    if (!stored.has(text)) texts.set(name, text.replace(before.get(name) ?? '', ''));
  return [...texts].flatMap(([where, text]) =>
    [...new Set(withPayloads(text).match(secrets))].map((secret) => `${where}: ${secret}`),
  );
}

/** Returns the points that say whether anything was changed, unless they pass. */
async function listChanged(project: ReleasedProject, target: string): Promise<object[]> {
  const { stdout } = await project.run('verify', target, ...TRUSTED.split(' '), '--json');
  const { points } = JSON.parse(stdout) as Verification;
  return points.filter(({ point, outcome }) => [1, 4, 5, 6, 7].includes(point) && outcome !== 'passed');
}

const READING = [
  `verify reports ${TRUSTED}`,
  `verify reports ${TRUSTED} --json`,
  `export reports ${PERIOD}`,
  'history --json',
  'history crm',
  'history newsletter --json',
  'history --page',
  'status --metrics new.prom',
  'status --json',
];

describe('the passwords and rows that 3110a09c stored', { timeout: 240_000 }, () => {
  test('are in nothing that a command derives from the runs', async () => {
    await using project = await openReleasedProject('3110a09c');
    const commands = [
      ...READING,
      `verify ${SIGNED} ${TRUSTED}`,
      'verify unsigned',
      ...['page', 'oscal', 'cyclonedx'].map((format) => `export ${SIGNED} --format ${format}`),
      `export ${UNSIGNED} --format page`,
      'history --save-baseline',
      'list --json',
      'clean --published --dry-run',
      'clean --old-runs --keep 1d --dry-run',
    ];
    expect(await sweep(project, commands)).toEqual([]);
    expect((await project.run('verify', SIGNED)).stdout).toContain(
      'reason: cannot send the … of … to …: the server refused the password … (mailer)',
    );
  });

  test('are not shown from the ledger of a run whose files are gone', async () => {
    await using project = await openReleasedProject('3110a09c');
    await rm(project.path(SIGNED), { recursive: true });
    expect(await sweep(project, READING)).toEqual([]);
  });

  test('are not shown from a run that no ledger lists, or that was changed', async () => {
    await using project = await openReleasedProject('3110a09c');
    await rm(project.path('unsigned/ledger.jsonl'));
    await project.damage(`${UNSIGNED}/by-old-hand/report.json`, 'ended with 2', 'ended with 3');
    await project.damage(`${UNSIGNED}/by-hand/journal.jsonl`, '"lines":', '"lanes":');
    const commands = [
      'status --reports unsigned',
      'history --page --reports unsigned',
      'verify unsigned --json',
    ];
    expect(await sweep(project, commands)).toEqual([]);
  });

  test('are not in the pages that `attest` writes again', async () => {
    await using project = await openReleasedProject('3110a09c');
    const exception = '--as exception --finding crm --cause mail --owner Ada --due 2099-01-01';
    expect(await sweep(project, [`attest ${SIGNED} ${exception} --signing-key approver.pem`])).toEqual([]);
    expect(await listChanged(project, 'reports')).toEqual([]);
  });

  test('are only in the exact copies of a merged run, which verifies', async () => {
    await using project = await openReleasedProject('3110a09c');
    const before = readFiles(project);
    const merge = `report --merge ${SIGNED} --signing-key night.pem`;
    expect(await sweep(project, [merge, 'export reports/latest --format page', 'status'])).toEqual([]);
    const after = readFiles(project);
    const copy =
      [...after.keys()].find((name) => name.endsWith('/merged-runs/1/evidence.sigstore.json')) ?? '';
    const merged = copy.replace(/\/merged-runs.*/, '');
    expect(after.get(copy)).toBe(before.get(`${SIGNED}/evidence.sigstore.json`));
    expect(after.get(`${merged}/crm/journal.jsonl`)).toBe(before.get(`${SIGNED}/crm/journal.jsonl`));
    const derived = [`verify ${merged} --json`, `export ${merged} --format oscal`];
    expect(await sweep(project, derived)).toEqual([]);
    expect(await listChanged(project, 'reports')).toEqual([]);
    await project.damage(`${merged}/crm/report.json`, 'cannot send', 'can send');
    expect(await listChanged(project, merged)).toMatchObject([{ point: 4 }, { point: 5 }]);
  });

  test('are not in a report that is built again, or in the messages of the next run', async () => {
    await using project = await openReleasedProject('3110a09c');
    await using server = await HttpServer.start();
    await cp(project.path(`${SIGNED}/crm/journal.jsonl`), project.path('rebuilt/journal.jsonl'));
    await writeFile(project.path('hook'), `${server.url}/hook`);
    await writeFile(
      project.path('notify.yml'),
      'notify: [{ kind: webhook, url-file: hook, when: always }]\n',
    );
    const engine = `--engine unix://${project.path('none.sock')}`;
    const run = `run wiki ${engine} --notify notify.yml --metrics new.prom --signing-key night.pem`;
    expect(await sweep(project, ['report rebuilt', run])).toEqual([]);
    expect(server.received).not.toEqual([]);
    expect(JSON.stringify(server.received).match(SECRETS)).toBeNull();
  });
});

test('the values of the drill files that 31c85e4 stored are not shown', { timeout: 120_000 }, async () => {
  await using project = await openReleasedProject('31c85e4');
  const run = 'reports/2026-12-21T11-08-31Z';
  const commands = [
    ...['page', 'oscal', 'cyclonedx'].map((format) => `export ${run} --format ${format}`),
    `export reports ${PERIOD}`,
    `report --merge ${run} --signing-key night.pem`,
    `attest ${run} --as reviewer --signing-key reviewer.pem`,
  ];
  expect(await sweep(project, commands, /the password of the shop|Welcome to the shop/g)).toEqual([]);
  expect(await listChanged(project, 'reports')).toEqual([]);
});
