// What the first process of a service does not show: its database password, and the user of its workers.
import { createHash } from 'node:crypto';
import { chmod, chown } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { objectionsOf, runDrills } from '../own-backup/support/drills.ts';
import { dumpEnd, dumpOfShop } from '../own-backup/support/dump.ts';
import { Shop } from '../own-backup/support/shop.ts';
import { expectFinding, expectVerdict } from '../support/expected-finding.ts';
import { findingOf } from '../support/findings.ts';
import { outcome, postgres, type Project, PYTHON, writeProject } from './support/projects.ts';

const shop = await Shop.open();
afterAll(() => shop[Symbol.asyncDispose]());

const [RIGHT, OUTDATED] = ['quince-4711-now', 'medlar-0815-old'];
const ORDERS = { sql: 'select count(*) from orders', in: 'db', 'at-least': 100 };

/** The role has its password from production, as `pg_dumpall` writes it. */
const DUMP = dumpOfShop().replace(
  dumpEnd,
  `CREATE ROLE clerk LOGIN PASSWORD 'md5${createHash('md5').update(`${RIGHT}clerk`).digest('hex')}';\n${dumpEnd}`,
);

/** As nginx and PHP-FPM: root stays, and a worker does the work. */
const WITH_WORKER = `
import os, time
if os.fork() == 0:
    os.setgid(33)
    os.setuid(33)
time.sleep(9999)`;

const project = (password: string, expectations: object[] = []): Project => ({
  files: {
    'compose.yml': {
      services: {
        db: postgres,
        web: {
          image: PYTHON,
          init: true,
          command: ['python', '-c', WITH_WORKER],
          environment: { DATABASE_URL: 'postgres://clerk:${DB_PASSWORD}@db/shop', OTHER_PASSWORD: RIGHT },
          volumes: ['media:/media'],
        },
        signs: {
          image: postgres.image,
          init: true,
          entrypoint: [
            'sh',
            '-c',
            expectations.length > 0
              ? 'until pg_isready; do sleep 1; done; psql -c "" shop && exec sleep 1d'
              : 'sleep 1d',
          ],
          environment: { PGHOST: 'db', PGUSER: 'clerk', PGPASSWORD: '${DB_PASSWORD}' },
        },
      },
      volumes: { db: null, media: null },
    },
  },
  backup: { 'shop.sql': DUMP, 'media/note.txt': 'a note' },
  drill: {
    env: { DB_PASSWORD: password },
    restore: { db: { postgres: '/shop.sql' }, media: { files: '/media' } },
    expect: [ORDERS, ...expectations] as (typeof ORDERS)[],
    // An expectation is retried until the RTO is over.
    ...(expectations.length > 0 && { rto: '40s' }),
  },
});

const PROJECTS = {
  good: project(RIGHT),
  // Its file also belongs to root.
  outdated: project(OUTDATED, [{ command: 'true', in: 'signs' }]),
};
let reports: Readonly<Record<keyof typeof PROJECTS, Report>>;
let leaks = 'not looked for';

beforeAll(async () => {
  const drills = {} as Record<keyof typeof PROJECTS, string>;
  for (const [name, one] of Object.entries(PROJECTS)) {
    drills[name as keyof typeof PROJECTS] = await writeProject(shop, name, one);
    const note = join(shop.data, name, 'media/note.txt');
    await chmod(note, 0o600);
    if (name === 'good') await chown(note, 33, 33);
  }
  reports = await runDrills(drills, async (directory) => {
    leaks = (await execa('grep', ['-rlE', `${RIGHT}|${OUTDATED}`, directory], { reject: false })).stdout;
  });
});

test('the right passwords, and files of the worker, are green', () => {
  expect(outcome(reports.good)).toMatch(/^recovered/);
  expect(reports.good.checks).toEqual(
    expect.arrayContaining([
      expect.objectContaining({ kind: 'database-logins', result: 'pass', compared: 2 }),
      expect.objectContaining({ kind: 'file-access', result: 'pass' }),
    ]),
  );
});

test('an outdated test value is inconclusive, also if a service exits because of it', () => {
  expectVerdict(reports.outdated, 'inconclusive', { code: 'expectation-may-need-password' });
  expect(findingOf(reports.outdated, 'database-password-refused')).toMatchObject({
    is: 'doubt',
    params: { server: 'db', user: 'clerk' },
  });
});

test('writes no password', () => {
  expect(leaks).toBe('');
});

test('files that only root can read are a doubt if a worker needs them', () => {
  expectFinding(objectionsOf(reports.outdated), {
    is: 'doubt',
    code: 'workers-cannot-read-files',
    subject: 'media',
    params: { service: 'web', user: '33:33' },
  });
});
