// `git add --all` takes no private key, report or unredacted log, and still takes the user's own files.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { createKeyPair } from '../../../src/records/evidence/format/keys.ts';
import { readLedger } from '../../../src/records/history/ledger.ts';
import { MAIN } from '../../support/program.ts';

const NO_LAB = ['run', 'single-manager', '--no-check', '--engine', 'unix:///nowhere/docker.sock'];

let home: string;
let project: string;
beforeEach(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-git-'));
  project = join(home, 'shop');
  await execa('git', ['init', '--quiet', project]);
});
afterEach(() => rm(home, { recursive: true }));

const swarmDrill = (args: readonly string[], env = {}, cwd = project) =>
  execa(process.execPath, [MAIN, ...args], {
    cwd,
    env: { XDG_CONFIG_HOME: join(home, 'config'), ...env },
    reject: false,
  });
const untracked = async (): Promise<string[]> =>
  (await execa('git', ['ls-files', '--others', '--exclude-standard'], { cwd: project, lines: true })).stdout;
const signer = async () => (await readLedger(join(project, 'reports'))).entries.at(-1);

test('creates private keys outside the repository, and finds them by the path that was asked for', async () => {
  const made = await swarmDrill(['keys', 'init']);
  expect(made.stdout).toContain(`private: ${home}/config/swarm-drill/keys/`);
  await swarmDrill(['keys', 'init', '--output', 'keys/ann.pem']);
  await swarmDrill([...NO_LAB, '--signing-key', 'swarm-drill-key.pem']);
  expect(await signer()).toMatchObject({ event: 'end', key: /[\da-f]{64}/.exec(made.stdout)?.[0] });
  expect((await swarmDrill(['keys', 'show', 'keys/ann.pem'])).stdout).toContain('PUBLIC KEY');
  expect(await untracked()).toEqual(['keys/ann.pub.pem', 'swarm-drill-key.pub.pem']);
  expect(await swarmDrill(['keys', 'init'], {}, home), 'another project').toMatchObject({ exitCode: 0 });
});

test('creates no key that would be lost with the container', async () => {
  const { exitCode, stderr } = await swarmDrill(['keys', 'init'], { SWARM_DRILL_IN_IMAGE: '1' });
  expect([exitCode, stderr]).toEqual([64, expect.stringContaining('--output /keys/')]);
  expect(await untracked()).toEqual([]);
});

test('signs with the key in the variable of the container image, and hides it from drills', async () => {
  const { id, privatePem } = createKeyPair();
  await mkdir(join(project, 'drills'));
  await writeFile(
    join(project, 'drills/peek.drill.ts'),
    "throw new Error(`inherited: ${'SWARM_DRILL_SIGNING_KEY' in process.env}`);",
  );
  const { stdout, stderr } = await swarmDrill(['list'], { SWARM_DRILL_SIGNING_KEY: privatePem });
  expect(stdout + stderr).toContain('inherited: false');
  await rm(join(project, 'drills'), { recursive: true });

  await swarmDrill(NO_LAB, { SWARM_DRILL_SIGNING_KEY: privatePem });
  expect(await signer()).toMatchObject({ event: 'end', key: id });
  const refused = await swarmDrill(NO_LAB, { SWARM_DRILL_SIGNING_KEY: 'mangled-key' });
  expect([refused.exitCode, refused.stderr]).toEqual([64, expect.not.stringContaining('mangled')]);
});

test.for(['.', 'my [docs]'])(
  "with --reports %s, hides only reports and not the user's files",
  async (reports) => {
    await mkdir(join(project, reports), { recursive: true });
    await writeFile(join(project, reports, 'notes.md'), '');
    const exclude = (): Promise<string> => readFile(join(project, '.git/info/exclude'), 'utf8');
    await swarmDrill([...NO_LAB, '--reports', reports]);
    const once = await exclude();
    await swarmDrill([...NO_LAB, '--reports', reports]);
    expect((await readLedger(join(project, reports))).entries).toHaveLength(4);
    expect(await untracked()).toEqual([join(reports, 'notes.md')]);
    expect(await exclude()).toBe(once);
  },
);

test('hides the file of --in-full', async () => {
  await swarmDrill([...NO_LAB, '--in-full', 'full.log']);
  await readFile(join(project, 'full.log'));
  expect(await untracked()).toEqual([]);
});
