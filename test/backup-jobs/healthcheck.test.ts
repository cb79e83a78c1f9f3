// In a Compose project, fixtures are loaded and tests are run only after the healthchecks have a result.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { START_LIMIT } from '../../src/pipeline/deploy/session.ts';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { createJobProject } from '../support/job-project.ts';
import { MAIN } from '../support/program.ts';

const { home, write } = await createJobProject();
const idle = { image: 'python:3.13-slim', command: 'sleep infinity', init: true };

const MIGRATE = 'sleep 30; mkdir -p /data/orders';
const START = `if test -e /data/orders/first; then sleep 45; else ${MIGRATE}; fi; touch /ready; sleep infinity`;

test('`seed` and `tests` wait for a service that is still starting, but not for one that is unhealthy', async () => {
  await write('compose.yml', {
    name: 'shop',
    services: {
      web: {
        ...idle,
        command: ['sh', '-c', START],
        healthcheck: { test: 'test -e /ready', interval: '2s', start_period: '3m' },
        volumes: ['data:/data', 'backups:/backups'],
      },
      mail: { ...idle, healthcheck: { test: 'false', interval: '5s', retries: 1 } },
    },
    volumes: { data: {}, backups: {} },
  });
  await write('drills/shop.drill.yml', {
    compose: '../compose.yml',
    seed: [{ in: 'web', command: 'cp /etc/passwd /data/orders/first' }],
    backup: { in: 'web', command: 'cp -a /data /backups/monday' },
    from: { directory: 'backups' },
    'copied-away': 'only a test',
    nights: 1,
    restore: { data: { files: '/monday' } },
    tests: { in: 'web', command: 'test -e /ready' },
  });
  const { all } = await execa(process.execPath, [MAIN, 'run'], { cwd: home, reject: false, all: true });
  expect(all).toMatch(/^recovered: shop/m);
  const { checks, steps } = JSON.parse(
    await readFile(join(home, 'reports/latest/shop/report.json'), 'utf8'),
  ) as Report;
  expect(checks.find(({ kind }) => kind === 'own-tests')?.result).toBe('pass');
  // Waiting for `mail` would take the whole timeout.
  expect(steps.filter(({ seconds }) => seconds >= START_LIMIT)).toEqual([]);
});
