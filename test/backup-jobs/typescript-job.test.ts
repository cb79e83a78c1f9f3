// A TypeScript drill that backs up and restores with its own commands, and tests the application with its own clients.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { buildRunbook } from '../../src/pipeline/report/view/drill/runbook-view.ts';
import { VitestProject } from '../support/vitest-project.ts';

const STACK = `
services:
  db:
    image: postgres:17
    command: postgres -p 5433
    environment: { POSTGRES_USER: shop, POSTGRES_PASSWORD: tulips-and-roses, POSTGRES_INITDB_ARGS: --auth-host=scram-sha-256 }
    volumes: ['data:/var/lib/postgresql/data', 'dumps:/dumps']
  web:
    image: python:3.13-slim
    command: sh -c 'exec python -m http.server 8080 --bind "$$(hostname)" --directory /dumps'
    init: true
    volumes: ['dumps:/dumps:ro']
volumes: { data: {}, dumps: {} }
`;

const drillOf = (workload: 'stack' | 'composeProject', job: string): string => `
import { check, disasters, drill, methods, ${workload}, Swarm } from 'swarm-drill';
import { expect } from 'vitest';
const shop = await ${workload}({ shop: '../shop.yml' });
export default drill('our job', {
  objectives: {},
  async seed({ swarm }) {
    const app = await shop.deploy(swarm);
    await (await app.postgres('db')).query('CREATE TABLE orders AS SELECT generate_series(1, 100) AS id');
    expect((await fetch(await app.url('web'))).status).toBe(200);
    return app;
  },
  baseline: ({ seeded }) => seeded.contents(),
  async backup({ vault, seeded }) {
    await seeded.run('db', '${job}');
    return { dumps: await vault.keep(methods.volumeArchive(), seeded.volume('dumps')) };
  },
  drift: ({ write }) => write(1),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  async restore({ site, kept }) {
    const app = await shop.restoreInto(await Swarm.start(site, shop.topology), { volumes: kept });
    await app.run('db', 'pg_restore -p 5433 -U shop -d shop --clean --if-exists /dumps/shop.dump');
    await app.run('web', 'echo ' + 'Zq7'.repeat(4), { user: '0', env: ['TOKEN=' + 'Zq7'.repeat(5)] });
    return app;
  },
  verify: ({ restored: app, baseline }) => [
    ...app.checks(baseline),
    check('page', async () => expect(await (await fetch(await app.url('web'))).text()).toContain('shop.dump')),
    check('wrong count', async () => {
      const db = await app.postgres('db');
      const { rowCount } = await db.query('TABLE orders');
      await db.end();
      expect(rowCount).toBe(101);
    }),
    check('missing table', async () => void (await (await app.postgres('db')).query('TABLE invoices'))),
    check('wrong service', async () => void (await app.postgres('web'))),
  ],
});
`;

async function reportOf(drill: string): Promise<Report> {
  await using project = await VitestProject.create({ 'shop.yml': STACK, 'drills/shop.drill.ts': drill });
  const { printed } = await project.run();
  expect(printed).not.toMatch(/unhandled promise rejection|uncaught exception/);
  return JSON.parse(
    await readFile(join(project.home, 'reports/vitest/latest/shop/report.json'), 'utf8'),
  ) as Report;
}

test('on a new swarm only the checks that are wrong on purpose do not pass, and the runbook has the commands', async () => {
  const report = await reportOf(drillOf('stack', 'pg_dump -p 5433 -U shop -Fc -f /dumps/shop.dump shop'));
  expect(report.failure).toBeNull();
  const others = report.checks.filter(
    ({ result, required }) => result === 'fail' || (required && result !== 'pass'),
  );
  expect(others.map(({ name, result, detail }) => `${name}, ${result}: ${detail}`)).toEqual([
    expect.stringMatching(/^wrong count, fail: drills\/shop.drill.ts:33: .*expected: 101, actual: 100/),
    expect.stringMatching(/^missing table, fail: .*does not exist/),
    expect.stringMatching(/^wrong service, unproven: .*expected a Postgres server/),
  ]);
  expect(
    buildRunbook(report)
      ?.rows.slice(-2)
      .map(({ line }) => line),
  ).toEqual([
    expect.stringContaining(
      "sh -c 'pg_restore -p 5433 -U shop -d shop --clean --if-exists /dumps/shop.dump'",
    ),
    expect.stringMatching(/^docker exec -i -u 0 -e TOKEN .* sh -c 'echo …'$/),
  ]);
  expect(JSON.stringify(report)).not.toMatch(/Zq7Zq7|tulips-and-roses/);
});

test('a failed backup command means not recovered, with its output and without secrets', async () => {
  const job = 'echo using $POSTGRES_PASSWORD; tar -cf /tmp/backup.tar /datta';
  const report = await reportOf(drillOf('composeProject', job));
  expect(report.reason).toMatch(/^backup failed: drills\/shop.drill.ts:15: /);
  expect(report.verdict).toBe('not-recovered');
  expect(report.failure?.detail).toContain('tar: /datta: Cannot stat');
  expect(JSON.stringify(report)).not.toContain('tulips-and-roses');
});
