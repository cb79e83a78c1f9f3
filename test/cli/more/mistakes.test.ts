// A mistake in one drill file makes that drill inconclusive, and stops no other. No engine: the one that is named here does not exist.
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { Run } from '../../../src/pipeline/report/schema.ts';
import { needs } from '../../support/needs.ts';
import { MAIN } from '../../support/program.ts';

let project: string;
beforeEach(async () => {
  project = await mkdtemp(join(tmpdir(), 'swarm-drill-mistakes-'));
  await mkdir(join(project, 'drills'));
  await mkdir(join(project, 'backup'));
});
afterEach(() => rm(project, { recursive: true }));

const swarmDrill = (...args: string[]) =>
  execa(process.execPath, [MAIN, ...args], { cwd: project, reject: false });

async function writeDrill(name: string, more = ''): Promise<void> {
  await writeFile(join(project, `${name}.yml`), 'services: { web: { image: web:1 } }\n');
  const fields = [`stack: { ${name}: ../${name}.yml }`, 'from: { directory: ../backup }', more];
  await writeFile(join(project, 'drills', `${name}.drill.yml`), `${fields.join('\n')}\n`);
}

const NO_ENGINE = ['--engine', 'unix:///nowhere/docker.sock', '--json'];

test('of ten drills with one mistake nine get as far as the lab, and one is inconclusive with its line', async () => {
  for (const name of 'abcdefghi') await writeDrill(name);
  await writeDrill('shop', 'RTO: 4h');
  const { exitCode, stdout, stderr } = await swarmDrill('run', ...NO_ENGINE);
  expect(exitCode, stderr).toBe(2);
  const { drills } = JSON.parse(stdout) as Run;
  const reasons = Object.fromEntries(drills.map(({ name, reason }) => [name, reason]));
  const { shop, ...others } = reasons;
  expect(shop).toBe('drills/shop.drill.yml, line 3: unknown field RTO');
  expect(Object.keys(others)).toHaveLength(9);
  for (const reason of Object.values(others)) expect(reason).toContain('/nowhere/docker.sock');
  expect(drills.map(({ verdict }) => verdict)).toEqual(drills.map(() => 'inconclusive'));
});

test.for([
  [
    'a name that no stack has',
    'restore: { databse: { files: /x } }',
    'no stack has a volume named "databse"',
  ],
  [
    'a placeholder of `init`',
    'restore: { db: { postgres: TODO-dump } }',
    'restore.db.postgres still has the placeholder TODO-dump',
  ],
  ['an env file that is a directory', 'env: ../drills', /`env` .*drills is a directory/],
  ['what Docker refuses', 'env: ../missing.env', /`env` .*missing\.env does not exist/],
] as const)('%s stops only its own drill', async ([, more, reason]) => {
  await writeDrill('good');
  await writeDrill('shop', more);
  const { stdout } = await swarmDrill('run', ...NO_ENGINE);
  const { drills } = JSON.parse(stdout) as Run;
  expect(drills.find(({ name }) => name === 'shop')?.reason).toMatch(reason);
  expect(drills.find(({ name }) => name === 'good')?.reason).toContain('/nowhere/docker.sock');
  const listed = await swarmDrill('list');
  expect(listed.exitCode).toBe(2);
  expect(listed.stdout).toMatch(/good .*\n.*shop /);
  expect(listed.stderr).toContain('The drill in drills/shop.drill.yml cannot start:\n');
  expect(listed.stderr).toMatch(reason);
});

test.for([
  ['stack', '${UPLOADS:?set it}'],
  ['stack', '${UPLOADS}/uploads'],
  ['compose', '${UPLOADS:?set it}'],
  ['compose', '${UPLOADS:?set it}/uploads'],
  ['compose', '${UPLOADS}/uploads'],
] as const)('names the variable without a value if a %s mounts %s', needs('root'), async ([kind, source]) => {
  const compose = `services: { web: { image: web:1, volumes: ["${source}:/uploads"] } }`;
  const drill = `${kind}: { shop: ../shop.yml }\nfrom: { directory: ../backup }\nrestore: { /srv/uploads: { files: /uploads } }`;
  await writeFile(join(project, 'shop.yml'), compose);
  await writeFile(join(project, 'drills/shop.drill.yml'), drill);
  const { exitCode, stderr } = await swarmDrill('validate');
  expect(exitCode).toBe(64);
  expect(stderr).toMatch(/UPLOADS.* no value|no value: UPLOADS/);
});

test('a drill that `init` has begun is listed as unfinished, also if there is no other', async () => {
  await writeDrill('shop', 'rto: TODO-time');
  const { exitCode, stdout, stderr } = await swarmDrill('list');
  expect(exitCode).toBe(2);
  expect(stdout).toMatch(/shop +│ unfinished/);
  expect(stderr).toContain('rto still has the placeholder TODO-time');
});

test('a run whose only drill has a mistake starts nothing, and leaves no report', async () => {
  await writeDrill('shop', 'rt: 4h');
  const { exitCode, stderr } = await swarmDrill('run', ...NO_ENGINE);
  expect(exitCode).toBe(64);
  expect(stderr).toContain('drills/shop.drill.yml, line 3, column 1: unknown field `rt`');
  expect(await readdir(project)).not.toContain('reports');
});

test('names the only drill that a tag selects, if that drill cannot start', async () => {
  await writeDrill('good');
  await writeDrill('shop', 'tags: [weekly]\nenv: ../missing.env');
  const { exitCode, stderr } = await swarmDrill('run', '--tag', 'weekly', ...NO_ENGINE);
  expect(exitCode).toBe(64);
  expect(stderr).toContain('swarm-drill: drill "shop": `env` in the drill must name a file');
});

test('where no drill can start, each mistake has the name of its drill', async () => {
  for (const name of ['one', 'two']) await writeDrill(name, "expect: [{ http: ':8080/' }]");
  const { exitCode, stderr } = await swarmDrill('validate');
  expect(exitCode).toBe(64);
  for (const name of ['one', 'two'])
    expect(stderr).toContain(`drill "${name}": expectation ":8080/": no service publishes port 8080`);
});

test('lists what is left to fill in line by line', async () => {
  await writeDrill('shop', 'restore:\n  db: { postgres: TODO-dump }\nrto: TODO-time');
  const { exitCode, stderr } = await swarmDrill('validate');
  expect(exitCode).toBe(64);
  expect(stderr).toContain('2 values to fill in: restore.db.postgres, rto\ndetails:\n');
  expect(stderr).toContain(
    '  line 4: restore.db.postgres still has the placeholder TODO-dump\n  line 5: rto still has the placeholder TODO-time\n',
  );
});

test('a project without drills is told so: the drills of swarm-drill itself are run only by their names', async () => {
  await rm(join(project, 'drills'), { recursive: true });
  const all = await swarmDrill('run', ...NO_ENGINE);
  expect(all.exitCode).toBe(64);
  expect(all.stderr).toContain(
    `this project has no drill: there is no *.drill.ts or *.drill.yml in ${project}/drills`,
  );
  const named = await swarmDrill('run', 'single-manager', '--no-check', ...NO_ENGINE);
  expect(named.exitCode, named.stderr).toBe(2);
  expect(await readFile(join(project, 'reports/latest/run.json'), 'utf8')).toContain('single-manager');
});
