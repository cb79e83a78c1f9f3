// In a Compose project, fixtures are loaded and tests are run only after the healthchecks have a result.
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { START_LIMIT } from '../../src/pipeline/deploy/session.ts';
import { createJobProject } from '../support/job-project.ts';
import { MAIN } from '../support/program.ts';

const { home, write } = await createJobProject();
const idle = { image: 'python:3.13-slim', command: 'sleep infinity', init: true };

test('`seed` waits for a service that migrates, but not for one that is unhealthy', async () => {
  await write('compose.yml', {
    name: 'shop',
    services: {
      web: {
        ...idle,
        command: ['sh', '-c', 'sleep 30; mkdir -p /data/orders; sleep infinity'],
        healthcheck: { test: 'test -d /data/orders', interval: '2s', start_period: '3m' },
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
  });
  const { all, durationMs } = await execa(process.execPath, [MAIN, 'run'], {
    cwd: home,
    reject: false,
    all: true,
  });
  expect(all).toMatch(/^recovered: shop/m);
  // Waiting for `mail` would take the whole timeout.
  expect(durationMs).toBeLessThan(START_LIMIT * 1000);
});

test('`tests` waits for a restored service that is still starting', async () => {
  await write('compose.yml', {
    name: 'shop',
    services: {
      web: {
        ...idle,
        // Only the restored service starts slowly.
        command: ['sh', '-c', 'test -e /data/first && sleep 45; touch /ready; sleep infinity'],
        healthcheck: { test: 'test -e /ready', interval: '2s', start_period: '3m' },
        volumes: ['data:/data', 'backups:/backups'],
      },
    },
    volumes: { data: {}, backups: {} },
  });
  await write('drills/shop.drill.yml', {
    compose: '../compose.yml',
    seed: [{ in: 'web', command: 'cp /etc/passwd /data/first' }],
    backup: { in: 'web', command: 'cp -a /data /backups/monday' },
    from: { directory: 'backups' },
    'copied-away': 'only a test',
    nights: 1,
    restore: { data: { files: '/monday' } },
    tests: { in: 'web', command: 'test -e /ready' },
  });
  const { all } = await execa(process.execPath, [MAIN, 'run'], { cwd: home, reject: false, all: true });
  expect(all).toMatch(/^recovered: shop/m);
});
