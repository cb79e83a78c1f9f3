// A backup job that exits with an error is red. A seed script that does so says nothing about the job.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { createJobProject } from '../support/job-project.ts';
import { MAIN } from '../support/program.ts';

const { home, write } = await createJobProject();
const SECRET = 'plum-kettle-4711';

const idle = { image: 'python:3.13-slim', command: 'sleep infinity', init: true };
await write('db_password.txt', `${SECRET}\n`);
await write('shop.yml', {
  services: { web: { ...idle, secrets: ['db_password'], volumes: ['data:/data', '/mnt/backups:/backups'] } },
  volumes: { data: {} },
  secrets: { db_password: { file: './db_password.txt' } },
});

async function drill(name: string, fields: object) {
  const file = await write(`drills/${name}.drill.yml`, {
    stack: { shop: '../shop.yml' },
    backup: { in: 'web', command: 'cp -a /data /backups/' },
    from: { directory: '/mnt/backups' },
    restore: { data: { files: '/data' } },
    ...fields,
  });
  return execa(process.execPath, [MAIN, 'run', file], { cwd: home, reject: false, all: true });
}

const reportFilesWith = async (text: string): Promise<string> =>
  (await execa('grep', ['-rlF', text, 'reports'], { cwd: home, reject: false })).stdout;

test("shows the job's output without the secret that it prints", async () => {
  // The trace prints the password in a line that nothing marks as a secret.
  const command = 'set -x; test -n "$(cat /run/secrets/db_password)"; cp -a /datta /backups/';

  const { exitCode, all } = await drill('job', { backup: { in: 'web', command } });

  expect(exitCode, all).toBe(1);
  const report = JSON.parse(await readFile(join(home, 'reports/latest/job/report.json'), 'utf8')) as Report;
  expect(report.verdict).toBe('not-recovered');
  expect(all).toContain('cp: cannot stat');
  expect(all).not.toContain(SECRET);
  expect(await reportFilesWith('+ test -n')).toContain('report.json');
  expect(await reportFilesWith(SECRET)).toBe('');
});

test('is inconclusive if the seed script fails, and quotes it', async () => {
  await write('seed.sh', 'cat >/dev/null\necho "no room for $1" >&2\nexit 3\n');
  const { exitCode, all } = await drill('seed', {
    seed: [{ in: 'web', run: '../seed.sh', arguments: ['two readers'] }],
  });
  expect(exitCode, all).toBe(2);
  expect(all).toMatch(/the fixtures could not be loaded: .*seed\.sh.*no room for two readers/);
});
