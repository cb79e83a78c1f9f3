// A new user's first minutes: install the package in an empty directory, write the example, run it, and break it as the output suggests.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { InstalledPackage } from '../support/installed-package.ts';

test('the example is green, and red after the suggested edit', async () => {
  await using project = await InstalledPackage.inEmptyDirectory('git');
  const read = (path: string): Promise<string> => readFile(join(project.home, path), 'utf8');
  const reportOf = async (drill: string): Promise<Report> =>
    JSON.parse(await read(`reports/latest/${drill}/report.json`)) as Report;
  const written = await project.swarmDrill('init', '--example');
  expect(written).toMatchObject({ exitCode: 0, stderr: '' });

  const green = await project.swarmDrill('run');
  expect(green.exitCode, green.stdout + green.stderr).toBe(0);
  expect((await reportOf('example')).verdict).toBe('recovered');
  expect((await reportOf('example-typescript')).checks).toContainEqual(
    expect.objectContaining({ name: 'the shop serves an invoice', result: 'pass' }),
  );

  const [, file = '', before = '', after = ''] =
    /in (\S+), change `(.+?)` to `(.+?)`/.exec(written.stdout) ?? [];
  await writeFile(join(project.home, file), (await read(file)).replace(before, after));
  const red = await project.swarmDrill('run', 'drills/example.drill.yml');
  expect(red.exitCode, red.stdout + red.stderr).toBe(1);
  expect((await reportOf('example')).reason).toContain('orders');
});
