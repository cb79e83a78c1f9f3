// After the restore of a job drill, a service that is still starting gets until the RTO. One that crashes does not.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { outcome } from '../compose/support/projects.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { createJobProject } from '../support/job-project.ts';
import { MAIN } from '../support/program.ts';
import { SLOW_START, slowService, STARTS } from '../support/slow-service.ts';
import { expectVerdict } from '../support/expected-finding.ts';

const { home, write } = await createJobProject();
const web = { ...slowService, volumes: ['media:/media', 'backups:/backups'] };
const volumes = { media: {}, backups: {} };

async function drill(start: keyof typeof STARTS, fields: object, ...flags: string[]): Promise<Report> {
  await write(`drills/${start}.drill.yml`, {
    seed: [{ in: 'web', command: `echo '${STARTS[start]}' >/media/start` }],
    backup: { in: 'web', command: 'cp -a /media /backups/monday' },
    from: { directory: 'backups' },
    'copied-away': 'only a test',
    nights: 1,
    restore: { media: { files: '/monday' } },
    ...fields,
  });
  const { exitCode, all } = await execa(process.execPath, [MAIN, 'run', start, ...flags], {
    cwd: home,
    reject: false,
    all: true,
  });
  expect(exitCode, all).toBeLessThan(2);
  return JSON.parse(await readFile(join(home, 'reports/latest', start, 'report.json'), 'utf8')) as Report;
}

const compose = await write('compose.yml', { name: 'shop', services: { web }, volumes });

test('recovers a slow service with a longer --rto than the file has', async () => {
  const report = await drill('slow', { compose, rto: '15s' }, '--rto', '1h');
  expect(report.verdict, report.reason).toBe('recovered');
  expect(report.actual.rtaSeconds).toBeGreaterThan(SLOW_START);
});

test('gives up a service that never listens when a shorter --rto than the file has is over', async () => {
  expectVerdict(await drill('hangs', { compose, rto: '4h' }, '--rto', '80'), 'not-recovered', {
    code: 'port-not-listening',
    subject: 'web',
    params: { port: 8080, passedDeadline: 'the RTO of 1 min 20 s' },
  });
});

test('waits neither for a service that crashes, nor for one that needs it', async () => {
  const waits = `test ! -e /media/start || sleep infinity; exec python3 -B -m http.server 8080`;
  const front = { ...slowService, command: ['sh', '-c', waits], ports: ['8081:8080'] };
  const stack = await write('stack.yml', { services: { web, front }, volumes });
  const report = await drill('crashes', { stack: { shop: stack }, rto: '4h' });
  expect(outcome(report)).toMatch(/^not-recovered: .*the database is of a newer version/);
  expect(report.actual.provenSeconds).toBeLessThan(180);
});

test('waits for a slow database that a runbook has started, before it reads the rows', async () => {
  const db = {
    image: 'postgres:17',
    environment: { POSTGRES_PASSWORD: 'tulip-of-the-db-5' },
    entrypoint: ['sh', '-c', 'sleep "$${DELAY:-0}"; exec docker-entrypoint.sh postgres'],
    env_file: 'delay.env',
    volumes: ['db:/var/lib/postgresql/data', '/srv/backups:/backups'],
  };
  await write('db/compose.yml', { name: 'db', services: { db }, volumes: { db: {} } });
  await write('db/delay.env', '');
  await write(
    'db/restore.sh',
    `#!/bin/sh -e
cd /opt/db
docker compose up -d
until docker compose exec -T db pg_isready -h 127.0.0.1; do sleep 1; done
docker compose exec -T db psql -U postgres </srv/restore/db.sql
echo DELAY=75 >delay.env
docker compose up -d --force-recreate
`,
  );
  const report = await drill('slow', {
    compose: '../db/compose.yml',
    seed: [{ in: 'db', command: `psql -U postgres -c 'create table orders as select 1 as id'` }],
    backup: { in: 'db', command: 'pg_dump -U postgres >/backups/db.sql' },
    from: { directory: '/srv/backups' },
    restore: { '/srv/restore': { files: '/' } },
    runbook: { run: '../db/restore.sh', place: { '/opt/db': '../db' } },
  });
  expect(report.verdict, report.reason).toBe('recovered');
  expect(report.actual.rtaSeconds).toBeGreaterThan(75);
});
