// The first thing that a new user does: from a compose file to a drill.
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { BackupDrill } from '../../../src/project/drill-file/definition.ts';
import { requireFinished } from '../../../src/operations/init/unfinished.ts';
import { parseYaml } from '../../../src/support/yaml.ts';
import { MAIN } from '../../support/program.ts';

const SAMPLES = join(import.meta.dirname, 'init');
const SHOP = await readFile(join(SAMPLES, 'shop.yml'), 'utf8');
const DRILL = await readFile(join(SAMPLES, 'shop.drill.txt'), 'utf8');

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-init-'));
  await mkdir(join(project, 'deploy'));
  await write('deploy/shop.yml', SHOP);
});
afterEach(() => rm(project, { recursive: true }));

const write = (path: string, text: string): Promise<void> => writeFile(join(project, path), text);
const read = (path: string): Promise<string> => readFile(join(project, path), 'utf8');

async function init(...args: string[]) {
  const { exitCode, stdout, stderr } = await execa(process.execPath, [MAIN, 'init', ...args], {
    cwd: project,
    reject: false,
  });
  return { exitCode, stdout, stderr };
}

test('writes a drill with what the compose file tells, and lists the lines that only the user can fill in', async () => {
  const { exitCode, stdout, stderr } = await init('deploy/shop.yml');
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
  expect(await read('drills/shop.drill.yml')).toBe(DRILL);
  const marked = DRILL.split('\n').flatMap((line, index) => (line.includes('# TODO: ') ? [index + 1] : []));
  const listed = [...stdout.matchAll(/^ {2}drills\/shop\.drill\.yml:(\d+) /gm)].map(([, line]) =>
    Number(line),
  );
  expect(listed).toEqual(marked);
  expect(stdout).toContain('start.mjs run shop');
  expect(stdout).toContain('swarm-drill manifest --output /srv/dumps/manifest.json.gz');
});

test('the drill does not start until each of these lines is filled in, except for its expectations', async () => {
  const file = join(project, 'shop.drill.yml');
  const marked = DRILL.split('\n').flatMap((line, index) =>
    [...line.replace(/^ {2}- .*/, '').matchAll(/TODO-[a-z]+/g)].map(
      ([word]) => `line ${index + 1}: .* still has the placeholder ${word}`,
    ),
  );
  expect(marked.length).toBeGreaterThan(3);
  await write('shop.drill.yml', DRILL);
  await expect(requireFinished(file)).rejects.toMatchObject({
    blame: 'usage',
    output: expect.stringMatching(new RegExp(marked.join('\n'))) as string,
  });
  const filled = DRILL.replaceAll(/TODO-[a-z]+/g, 'known');
  await write('shop.drill.yml', filled);
  await requireFinished(file);
  expect(parseYaml(BackupDrill, filled, { name: 'shop.drill.yml', hint: '' })).toMatchObject({
    stack: { shop: '../deploy/shop.yml' },
  });
});

test('mentions --job only for a stack with a backup sidecar, and writes that drill beside the other', async () => {
  expect((await init('deploy/shop.yml')).stdout).not.toContain('--job');
  await write('deploy/backup.yml', 'services: { backup: { image: restic/restic } }');
  const first = await init('deploy/shop.yml', 'deploy/backup.yml', '--force');
  const [, words = ''] = / init (.* --job backup)`/.exec(first.stdout) ?? [];
  const stored = await read('drills/shop.drill.yml');
  const { exitCode, stdout } = await init(...words.split(' '));
  expect(exitCode).toBe(0);
  expect(stdout).toMatch(/^wrote drills\/shop-job\.drill\.yml\n[^]* run shop-job`/);
  expect(await read('drills/shop.drill.yml')).toBe(stored);
});

test('replaces a drill only when it is told to', async () => {
  await mkdir(join(project, 'drills'));
  await write('drills/shop.drill.yml', 'mine');
  const refused = await init('deploy/shop.yml');
  expect(refused.exitCode).toBe(64);
  expect(refused.stderr).toMatch(/^swarm-drill: drills\/shop\.drill\.yml: already exists\n.*--force/);
  const counts = await init('deploy/shop.yml', '--counts');
  expect(counts.stdout).toMatch(/^echo .*psql.*>"\$dump.counts"\nfind .*uploads.*>>"\$dump.counts"$/);
  expect(await read('drills/shop.drill.yml')).toBe('mine');
  expect((await init('deploy/shop.yml', '--force')).exitCode).toBe(0);
  expect(await read('drills/shop.drill.yml')).toBe(DRILL);
});

test('takes several files, the name of the stack, and values from the file beside them', async () => {
  await write('deploy/live.yml', 'services: { web: { image: "web:${TAG}", environment: [ZONE] } }');
  await write('deploy/.env', 'TAG=5\n');
  const { stdout } = await init('deploy/shop.yml', 'deploy/live.yml', '--name', 'crm');
  const drill = await read('drills/crm.drill.yml');
  expect(drill).toContain('stack: { crm: [ ../deploy/shop.yml, ../deploy/live.yml ] }');
  expect(drill).toContain('env: ../deploy/.env # TODO: add ZONE to it');
  expect(drill).toContain('/var/lib/docker/volumes/crm_uploads/_data');
  expect(stdout).not.toContain('docker stack ls');
});

test('names what Docker will refuse, with file and line', async () => {
  await write('deploy/shop.yml', 'services:\n  web:\n    image: web\n    secrets: [pw]\n');
  const { exitCode, stderr } = await init('deploy/shop.yml');
  expect(exitCode).toBe(0);
  expect(stderr).toContain(
    'Docker refuses the stack: deploy/shop.yml, line 2: service web: "pw" is not defined',
  );
});

test('names a file that is not there, and writes nothing', async () => {
  const { exitCode, stderr } = await init('deploy/shop.yaml');
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(/^swarm-drill: .*deploy\/shop\.yaml: no such file or directory\n/);
  await expect(read('drills/shop.drill.yml')).rejects.toThrow('ENOENT');
});
