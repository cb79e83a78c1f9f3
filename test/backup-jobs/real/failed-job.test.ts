// A backup job that exits with an error is red.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { needs } from '../../support/needs.ts';
import { drill, projectsDirectory } from './support/drill.ts';
import { SHOP } from './support/jobs.ts';
import { writeProject } from './support/write-project.ts';

const directory = await projectsDirectory();

test("shows the job's output without the secret that it prints", needs('root', ...SHOP.needs), async () => {
  const project = await writeProject(directory, SHOP, 'failed-job');
  const secret = (await readFile(join(project.path, 'deploy/db_password.txt'), 'utf8')).trim();
  const reportFilesWith = async (text: string): Promise<string> =>
    (await execa('grep', ['-rlF', text, 'reports'], { cwd: project.path, reject: false })).stdout;

  const { exitCode, output, report } = await drill(project);

  expect(exitCode, output).toBe(1);
  expect(report.verdict).toBe('not-recovered');
  expect(output).toContain('database "webshop" does not exist');
  expect(output).not.toContain(secret);
  // The line of the trace that had the secret.
  expect(await reportFilesWith('+ test -n')).toContain('report.json');
  expect(await reportFilesWith(secret)).toBe('');
});
