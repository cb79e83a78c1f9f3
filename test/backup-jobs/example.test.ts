// A new user writes the example, and breaks it as the output suggests. ci-nights.test.ts runs it as it is.
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { createJobProject } from '../support/job-project.ts';
import { MAIN } from '../support/program.ts';

const { home, write } = await createJobProject();
const read = (path: string): Promise<string> => readFile(join(home, path), 'utf8');
const swarmDrill = (...words: string[]) =>
  execa(process.execPath, [MAIN, ...words], { cwd: home, env: { NO_COLOR: '1' }, reject: false, all: true });

test('the example is red after the suggested edit', async () => {
  const written = await swarmDrill('init', '--example');
  expect(written).toMatchObject({ exitCode: 0, stderr: '' });

  const [, file = '', before = '', after = ''] =
    /in (\S+), change `(.+?)` to `(.+?)`/.exec(written.stdout) ?? [];
  await write(file, (await read(file)).replace(before, after));
  const { exitCode, all } = await swarmDrill('run', 'drills/example.drill.yml');
  expect(exitCode, all).toBe(1);
  expect((JSON.parse(await read('reports/latest/example/report.json')) as Report).reason).toContain('orders');
});
