// What a drill that makes its own data brings to the lab: settings that nobody can mistake for data, and what its author names.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { readStacks } from '../../../../src/pipeline/deploy/session.ts';
import { findMounted } from '../../../../src/pipeline/deploy/mounted.ts';

let project = '';
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-mounted-'));
  for (const name of ['conf/a.conf', 'web.conf', 'data/live', 'users.db']) {
    await mkdir(dirname(join(project, name)), { recursive: true });
    await writeFile(join(project, name), name);
  }
});
afterEach(() => rm(project, { recursive: true }));

async function find(volumes: readonly string[], mounts?: Parameters<typeof findMounted>[1]) {
  const services = { web: { image: 'web', volumes } };
  await writeFile(join(project, 'shop.yml'), JSON.stringify({ services }));
  const stacks = await readStacks({ stack: { shop: 'shop.yml' } }, project);
  return (await findMounted(stacks, mounts)).map(({ path }) => path.slice(project.length + 1));
}

test('what services only read comes along, and data starts empty', async () => {
  const volumes = ['./conf:/etc/web:ro', './web.conf:/web.conf:ro', './data:/srv/data'];
  expect((await find(volumes)).sort()).toEqual(['conf', 'web.conf']);
});

test('a path that is declared and does not exist gets no advice to declare it', async () => {
  await expect(find(['./plugins:/plugins'], { './plugins': { project: 'code' } })).rejects.toMatchObject({
    message: 'the stack mounts "./plugins", but the path does not exist on this machine',
    hint: expect.stringMatching(/^Create the missing file .* change `project` to `empty`/) as string,
  });
});

test('settings and files that a service may write to are named, until the drill says what they are', async () => {
  const volumes = ['./conf:/etc/web', './users.db:/users.db'];
  await expect(find(volumes)).rejects.toMatchObject({
    blame: 'usage',
    message:
      'the stack mounts "./conf", "./users.db", which would be missing if you had to recover from a fresh git clone',
    hint: expect.stringContaining('mounts: { "./conf": { project: "<why it is not in git>" }') as string,
  });
  const answers = { './conf': { project: 'settings' }, './users.db': { empty: 'the drill fills it' } };
  expect(await find(volumes, answers)).toEqual(['conf']);
});
