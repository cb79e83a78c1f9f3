// Upgrade rehearsals of a shop on Postgres 17: a new server, and new versions of an application that migrates its tables when it starts.
import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { cp, readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { postgresImage } from '../../src/lab/image/recipes.ts';
import { objectionsOf } from '../own-backup/support/drills.ts';
import { makeBackups } from '../stores/support/production.ts';
import { IMAGES } from '../stores/support/servers.ts';
import { expectFinding } from '../support/expected-finding.ts';
import { writeImageArchive } from '../support/image-archive.ts';
import { openProject, outcome } from './support/project.ts';

const project = await openProject();

let pings = 0;
const monitor = createServer((_, response) => response.end(String(++pings))).listen(0, '127.0.0.1');
await once(monitor, 'listening');
afterAll(() => void monitor.close());

/** The official image refuses that mount too, with a message of this shape. */
const REFUSAL = `if grep -q ' /var/lib/postgresql/data ' /proc/self/mountinfo; then
printf '%s\\n' 'Error: since version 18, this image keeps its data in a directory' '       for each major version.' '' \\
  '       This mount would stay unused:' '         /var/lib/postgresql/data' '' '       Mount /var/lib/postgresql instead.' >&2
exit 1; fi`;

const POSTGRES_18 = {
  ...IMAGES.postgres,
  names: [...IMAGES.postgres.names, 'shop-db:2'],
  env: {
    ...IMAGES.postgres.env,
    ENTRYPOINT: IMAGES.postgres.env?.['ENTRYPOINT']?.replace('\n', () => `\n${REFUSAL}\n`) ?? '',
  },
};

const web = (version: number, migration: string) => ({
  names: [`shop-web:${version}`],
  base: postgresImage,
  entrypoint: ['sh', '-ec', `psql -v ON_ERROR_STOP=1 -c '${migration}'; exec sleep infinity`],
  cmd: [],
});

const compose = (mount: string): string => `services:
  db:
    image: postgres:17
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: only-here }
    volumes:
      - db:${mount}
  web:
    image: shop-web:1
    restart: always
    environment: { PGHOST: db, PGUSER: shop, PGPASSWORD: only-here }
volumes: { db: {} }
`;

const drill = (kind: string, file: string, more = ''): string => `${kind}: { shop: ../${file} }
images: ../images.tar
from: { directory: ../dumps }
restore:
  db: { postgres: /plain.sql }
copies: { ../${file}: in git }
expect:
  - { sql: select count(*) from orders, at-least: 4000 }
${more}`;

const ASKS_WEB = `  - { command: psql -tAc 'select count(*) from orders', in: web, at-least: 4000 }\n`;

beforeAll(async () => {
  await writeImageArchive(
    [
      POSTGRES_18,
      web(1, 'SELECT 1'),
      web(
        2,
        'CREATE TABLE IF NOT EXISTS notes AS SELECT note FROM orders; DELETE FROM orders WHERE id > 4500',
      ),
      web(
        3,
        'CREATE TABLE IF NOT EXISTS orders (note text); ALTER TABLE orders ADD CHECK (length(note) = 32)',
      ),
    ],
    join(project.path, 'images.tar'),
  );
  await cp(
    join(await makeBackups(postgresImage, 'postgres-formats'), 'plain.sql'),
    join(project.path, 'dumps/plain.sql'),
  );
  await project.write('old.yml', compose('/var/lib/postgresql/data'));
  await project.write('new.yml', compose('/var/lib/postgresql'));
  await project.write('drills/old.drill.yml', drill('compose', 'old.yml'));
  await project.write('drills/old-stack.drill.yml', drill('stack', 'old.yml'));
  await project.write('drills/new.drill.yml', drill('stack', 'new.yml', ASKS_WEB));
  await project.write('evidence.yml', `notify:\n  - { kind: ping, url-env: PING_URL }\n`);
  vi.stubEnv('PING_URL', `http://127.0.0.1:${(monitor.address() as AddressInfo).port}/ping`);
});

async function rehearse(name: string, ...images: string[]) {
  const run = await project.swarmDrill('run', name, ...images.flatMap((one) => ['--image', one]));
  const report = await project.report(name, 'reports/rehearsals').catch(() => expect.fail(run.output));
  return { ...run, report };
}

test('Postgres 18 and a migration are green, with the tables before and after', async () => {
  const { report, output, exitCode } = await rehearse('new', 'db=postgres:18', 'web=shop-web:2');
  expect(exitCode, output).toBe(0);
  expect(report.stored?.upgrade).toEqual({
    images: [
      { service: 'db', from: 'postgres:17', to: 'postgres:18', at: 'new.yml, line 3' },
      { service: 'web', from: 'shop-web:1', to: 'shop-web:2', at: 'new.yml, line 8' },
    ],
    migration: {
      seconds: expect.any(Number),
      databases: [
        {
          name: 'db',
          tables: [
            { name: 'notes', before: null, after: 5001 },
            { name: 'orders', before: 5001, after: 4500 },
          ],
        },
      ],
    },
  });
  expect(await readFile(join(project.path, 'reports/rehearsals/latest/new/report.html'), 'utf8')).toContain(
    '4,500',
  );
});

test.for(['old', 'old-stack'])(
  'Postgres 18 gets its own mount path in %s, and the line to change is named',
  async (name) => {
    const { output, exitCode } = await rehearse(name, 'db=postgres:18');
    expect(exitCode, output).toBe(0);
    expect(output.replaceAll(/\s+/g, ' ')).toContain(
      'from /var/lib/postgresql/data to /var/lib/postgresql (old.yml, line 6)',
    );
  },
);

test('an unknown image that refuses the mount path of 17 is not green, and the line is named', async () => {
  const { report, output, exitCode } = await rehearse('old', 'db=shop-db:2');
  expect(exitCode, output).toBe(2);
  expect(report.reason).toContain('since version 18');
  expect(report.failure?.hint).toContain('/var/lib/postgresql/data (old.yml, line 6)');
});

test('a migration that fails on the data is inconclusive, and so is a new image that no expectation queries', async () => {
  const { report, output } = await rehearse('old', 'web=shop-web:3');
  expect(outcome(report)).toMatch(/^inconclusive: .*check constraint/);
  expect(output).toContain('web (old.yml, line 8)');
  expect(output).not.toMatch(/internet|swarm-drill accept|To upgrade/);
  expectFinding(objectionsOf(report), { is: 'doubt', code: 'upgraded-service-not-asked', subject: 'web' });
  expect(JSON.stringify(report.checks.find(({ kind }) => kind === 'services-asked'))).toContain('in: web');
});

test('a substitute for the new image proves nothing', async () => {
  const { report } = await rehearse('old', 'db=postgres:19');
  expect(outcome(report)).toMatch(/^inconclusive: .*postgres:19.*never substituted/);
});

test('rehearsals leave no history, evidence or proof, and send no ping', async () => {
  expect((await project.swarmDrill('run', 'new', '--image', 'nobody=postgres:18')).exitCode).toBe(64);
  expect(pings).toBe(0);
  expect(await readdir(join(project.path, 'reports'))).toEqual(['rehearsals']);
  const files = await readdir(project.path, { recursive: true });
  expect(files.filter((one) => /ledger|evidence\.json|proof\.json|contents/.test(one))).toEqual([]);
  // Any other run does.
  expect(await project.swarmDrill('run', 'old')).toMatchObject({ exitCode: 0 });
  expect(pings).toBeGreaterThan(0);
});

test('after a green drill, the same migration is red, and the history stays as it is', async () => {
  const remembered = () => readFile(join(project.path, 'reports/contents/old.json'), 'utf8');
  const before = await remembered();
  const { report, output } = await rehearse('old', 'web=shop-web:3');
  expect(outcome(report)).toMatch(/^not-recovered: .*ran in an earlier drill.*check constraint/);
  expect(output).toContain('web (old.yml, line 8)');
  expect(await remembered()).toBe(before);
});
