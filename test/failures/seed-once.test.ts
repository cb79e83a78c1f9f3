// The failures of one drill file share a slow seed, unless a copy could change a verdict.
import { globSync, readFileSync } from 'node:fs';
import { mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { createJobProject } from '../support/job-project.ts';
import { MAIN, ROOT } from '../support/program.ts';

const { home, write } = await createJobProject();

const SLOW = { in: 'web', command: 'sleep 10' };
/** Every run of the seed leaves another id, and the job prints it. */
const NEW_ID = { in: 'web', command: 'echo "seed-$(cat /proc/sys/kernel/random/uuid)" >/media/id' };
const SAVE = 'cat /media/id; tar -cf /backups/media.tar -C /media .';
const LACKS_ID = SAVE.replace('tar ', 'tar --exclude=id ');
/** No copy has what is in memory. */
const WITH_SESSION = [SLOW, NEW_ID, { in: 'web', command: 'touch /dev/shm/session' }];

/** @param atStart a shell command */
const webWith = (atStart = 'true', ...volumes: string[]) => ({
  image: 'python:3.13-slim',
  init: true,
  restart: 'unless-stopped',
  command: ['sh', '-c', `${atStart}; exec python3 -B -m http.server 8080 --directory /media`],
  ports: ['8080:8080'],
  volumes: ['media:/media', '/mnt/backups:/backups', ...volumes],
});

const FIELDS = {
  seed: [SLOW, NEW_ID],
  backup: { in: 'web', command: SAVE },
  from: { directory: '/mnt/backups' },
  restore: { media: { files: '/media.tar' } },
  nights: 1,
  disaster: ['total-loss', 'stack-removed'],
};

const writeProject = (name: string, web: object): Promise<string> =>
  write(`${name}.yml`, { name, services: { web }, volumes: { media: {} } });

async function drillProject(name: string, web: object, fields: object = {}, jobs?: string) {
  await write(`drills/${name}.drill.yml`, { compose: await writeProject(name, web), ...FIELDS, ...fields });
  return run(name, jobs);
}

async function run(name: string, jobs = '2') {
  const { all: output } = await execa(process.execPath, [MAIN, 'run', name, '--jobs', jobs, '--no-check'], {
    cwd: home,
    reject: false,
    all: true,
  });
  const drills = globSync(join(home, 'reports/latest', `${name}*/report.json`)).map(
    (file) => JSON.parse(readFileSync(file, 'utf8')) as Report,
  );
  return {
    output,
    verdicts: drills.map(({ verdict }) => verdict),
    seeds: new Set(drills.map(({ job }) => /seed-[\da-f-]+/.exec(JSON.stringify(job?.outputs))?.[0])),
    notes: drills.flatMap(({ job }) => job?.differences.filter((text) => text.includes('seed')) ?? []),
  };
}

const FROM_COPY = expect.stringContaining('started from a copy') as string;

test('seeds once for three failures, with a database, a bind mount on another node, and a writable layer', async () => {
  const on = (label: string) => ({ placement: { constraints: [`node.labels.${label} == true`] } });
  const { restart: _, ...web } = webWith('date >>/media/starts.log');
  const db = {
    image: 'postgres:17',
    environment: { POSTGRES_PASSWORD: 'tulip-of-the-db-5' },
    healthcheck: { test: 'pg_isready -h 127.0.0.1', interval: '2s', start_period: '1m' },
    volumes: ['/srv/db:/var/lib/postgresql/data', '/mnt/backups:/backups'],
    deploy: on('db'),
  };
  const services = { web: { ...web, deploy: on('web') }, db };
  await write('shop.sql', "create role ada login password 'x'; create table orders as select 1 as id;");
  await write('drills/shop.drill.yml', {
    ...FIELDS,
    stack: { shop: await write('shop.yml', { services, volumes: { media: {} } }) },
    nodes: { managers: 1, workers: 1 },
    seed: [...FIELDS.seed, { in: 'db', sql: '../shop.sql' }, { in: 'web', command: `echo '${SAVE}' >/save` }],
    backup: [
      { in: 'web', command: 'sh /save' },
      { in: 'db', command: 'pg_dumpall -U postgres >/backups/db.sql' },
    ],
    restore: { ...FIELDS.restore, db: { postgres: '/db.sql' } },
    disaster: [...FIELDS.disaster, 'power-cut'],
  });
  const { output, verdicts, seeds, notes } = await run('shop');
  expect(verdicts, output).toEqual(['recovered', 'recovered', 'recovered']);
  expect([...seeds], output).toEqual([expect.any(String)]);
  expect(notes).toEqual([FROM_COPY, FROM_COPY]);
});

test('seeds each failure separately if the copy differs, and says why', async () => {
  const { output, verdicts, seeds, notes } = await drillProject('empties', webWith('rm -f /media/id'));
  const reason =
    'seeded separately, because the copy differs from the seeded application (media: id; if that is meant, add `rewrites: [media/id]` to the drill)';
  // On the copy, the application would have had nothing left to destroy.
  expect(verdicts, output).toEqual(['not-recovered', 'not-recovered']);
  expect(seeds.size).toBe(2);
  expect(output).toContain(`empties: each failure is ${reason}`);
  expect(notes).toContain(`this failure was ${reason}`);
});

test('repeats with an own seed: a fault that recurs is red, and a job that needed the memory recovers', async () => {
  // One after the other: the total loss makes the copy and misses the id, and the job fails on the copy.
  const backup = { in: 'web', command: `test -e /dev/shm/session && { ${LACKS_ID}; }` };
  const fields = { seed: WITH_SESSION, backup };
  const { output, verdicts, seeds, notes } = await drillProject('memory', webWith(), fields, '1');
  expect(verdicts.sort(), output).toEqual(['not-recovered', 'recovered']);
  expect(seeds.size).toBe(2);
  for (const drill of ['memory', 'memory.stack-removed'])
    expect(output).toContain(`${drill}: runs again with its own seed, because it did not recover`);
  const separately = expect.stringContaining('seeded separately, because it did not recover') as string;
  expect(notes).toEqual([separately, separately]);
  expect(output).not.toContain('its checks pass');
});

test('a fault that does not recur with an own seed is inconclusive', async () => {
  const { output, verdicts } = await drillProject('once', webWith(), {
    seed: WITH_SESSION,
    disaster: ['total-loss', 'volume-removed'],
    backup: { in: 'web', command: `if test -e /dev/shm/session; then ${SAVE}; else ${LACKS_ID}; fi` },
  });
  expect(verdicts.sort(), output).toEqual(['inconclusive', 'recovered']);
  expect(output).toMatch(
    /its checks pass with its own seed, but it did not recover with the shared seed \(.*\bid\b/,
  );
});

test('makes no copy if the seed creates an object of Docker', async () => {
  const create = `import socket; s = socket.socket(socket.AF_UNIX); s.connect('/docker.sock'); s.sendall(b'POST /networks/create HTTP/1.0\\r\\nContent-Type: application/json\\r\\nContent-Length: 17\\r\\n\\r\\n{"Name":"tenant"}'); s.recv(1)`;
  const { output, verdicts, seeds } = await drillProject(
    'objects',
    webWith('true', '/var/run/docker.sock:/docker.sock'),
    { seed: [...FIELDS.seed, { in: 'web', command: ['python3', '-c', create] }] },
  );
  expect(verdicts, output).toEqual(['recovered', 'recovered']);
  expect(seeds.size).toBe(2);
  expect(output).toContain('because the fixtures change objects of Docker (local networks: tenant');
});

test('calls a seed function in each failure', async () => {
  await mkdir(join(home, 'node_modules'));
  await symlink(ROOT, join(home, 'node_modules/swarm-drill'));
  await write('package.json', '{ "type": "module" }');
  const fields = { ...FIELDS, compose: await writeProject('code', webWith()) };
  const command = JSON.stringify(`${SLOW.command}; ${NEW_ID.command}`);
  await write(
    'drills/code.drill.ts',
    `import { backupDrill } from 'swarm-drill';
export default backupDrill({ ...${JSON.stringify(fields)}, seed: (app) => app.run('web', ${command}) });`,
  );
  const { output, verdicts, seeds } = await run('code');
  expect(verdicts, output).toEqual(['recovered', 'recovered']);
  expect(seeds.size).toBe(2);
  expect(output).toContain('code: each failure is seeded separately, because `seed` is a function');
});
