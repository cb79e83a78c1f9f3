// Backup jobs in a swarm that are no ordinary sidecar: a service that a scheduler starts, and a global one.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { createJobProject } from '../support/job-project.ts';
import { MAIN } from '../support/program.ts';

const { home, write } = await createJobProject();
const TOKEN = 'orchid-upload-token';
const idle = { image: 'python:3.13-slim', command: 'sleep infinity', init: true };
const placement = { constraints: ['node.role == manager'] };
let reports: Readonly<Record<'good' | 'hangs', Report>>;

beforeAll(async () => {
  await write('token', TOKEN);
  await write('shop.yml', {
    services: {
      web: { ...idle, volumes: ['data:/data'], deploy: { placement } },
      backup: {
        ...idle,
        command: 'cp -av /data /backups/monday',
        secrets: ['token'],
        volumes: ['data:/data:ro', 'backups:/backups'],
        deploy: { replicas: 0, placement },
      },
      'backup-agent': { ...idle, volumes: ['backups:/backups'], deploy: { mode: 'global' } },
    },
    volumes: { data: {}, backups: {} },
    secrets: { token: { file: './token' } },
  });
  const common = {
    stack: { shop: '../shop.yml' },
    seed: [{ in: 'web', command: 'install -o 33 -m 600 /etc/passwd /data/order' }],
    from: { directory: 'backups' },
    'copied-away': 'only a test',
    nights: 1,
    restore: { data: { files: '/latest' } },
  };
  // `latest` resolves only if both nodes run it.
  const link = 'cd /backups; if [ -d monday ]; then ln -s /backups/monday first; else ln -s first latest; fi';
  await write('drills/good.drill.yml', {
    ...common,
    nodes: { workers: 1 },
    backup: [{ in: 'backup' }, { in: 'backup-agent', command: link }],
  });
  await write('drills/hangs.drill.yml', {
    ...common,
    backup: {
      in: 'backup',
      command: 'echo "waiting with $(cat /run/secrets/token)"; sleep 1d',
      timeout: '20s',
    },
  });
  const { all } = await execa(process.execPath, [MAIN, 'run', '--jobs', '2'], {
    cwd: home,
    reject: false,
    all: true,
  });
  expect(all).toContain('report:');
  const read = async (name: string): Promise<Report> =>
    JSON.parse(await readFile(join(home, 'reports/latest', name, 'report.json'), 'utf8')) as Report;
  reports = { good: await read('good'), hangs: await read('hangs') };
});

test('runs a service without replicas once, and a global service on each node', () => {
  expect(reports.good.verdict, reports.good.reason).toBe('recovered');
});

test('keeps the output of each task that exits with code 0', () => {
  const [first, ...global] = reports.good.job?.outputs ?? [];
  expect(first?.output).toContain('/backups/monday/order');
  expect(global.map(({ node }) => node).sort()).toEqual(['manager-1', 'worker-1']);
});

test('a job that hangs is not recovered, with its output and without its secret', () => {
  expect(reports.hangs.verdict, reports.hangs.reason).toBe('not-recovered');
  expect(reports.hangs.reason).toContain('timed out after 20 s; it printed: waiting with …');
  expect(JSON.stringify(reports.hangs)).not.toContain(TOKEN);
});
