// A new user installs the package, adds `disaster: all` to the example, and then the nodes that the output suggests.
import { appendFile, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { Report } from '../../src/pipeline/report/schema.ts';
import { countSheets } from '../support/browser.ts';
import { InstalledPackage } from '../support/installed-package.ts';
import { takePicture } from '../support/manual/pictures.ts';
import { skipWithout } from '../support/needs.ts';

const RESTORED = {
  example: ['db', 'uploads'],
  'example.data-node-lost.manager-2': ['db', 'uploads'],
  'example.volume-removed.db': ['db'],
  'example.volume-removed.uploads': ['uploads'],
  'example.power-cut': [],
  'example.manager-lost': [],
  'example.quorum-lost': [],
  'example.node-cut-off': [],
  'example.stack-removed': [],
  'example.backup-fails': ['db', 'uploads'],
  'example.noticed-late': ['db', 'uploads'],
};

test('the example recovers from every failure, and restores only what is lost', async (context) => {
  await using project = await InstalledPackage.inEmptyDirectory('tarball');
  const file = join(project.home, 'drills/example.drill.yml');
  await project.swarmDrill('init', '--example');
  await appendFile(file, 'disaster: all\n');
  const [, line] = /set `(nodes: .+?)`/.exec((await project.swarmDrill('validate', 'example')).stdout) ?? [];
  await appendFile(file, `${line}\n`);

  const { exitCode, stdout, stderr } = await project.swarmDrill('run', 'example');
  expect(exitCode, stdout + stderr).toBe(0);
  for (const [drill, restored] of Object.entries(RESTORED)) {
    const report = JSON.parse(
      await readFile(join(project.home, 'reports/latest', drill, 'report.json'), 'utf8'),
    ) as Report;
    expect(report.artifacts.map(({ name }) => name.split(': ')[0]).toSorted(), drill).toEqual(restored);
    expect(report.actual.lostWrites, drill).toBe(restored.length > 0 ? 2 : 0);
  }

  const { stdout: plan } = await project.swarmDrill('export', 'reports', '--format', 'plan');
  expect(plan.match(/<ol class="typed"><li>/g)).toHaveLength(Object.keys(RESTORED).length);
  expect(plan).not.toMatch(/not-a-real-password|SWMTKN|manager-\d|\b10\.\d+\.\d+\.\d+/);
  expect(plan).not.toContain('Untested');
  skipWithout(context, 'Chromium');
  expect(await countSheets(plan)).toBeLessThanOrEqual(5);
  if (!process.env['UPDATE_SAMPLE']) return;
  await takePicture(
    'run',
    await readFile(join(project.home, 'reports/latest/index.html'), 'utf8'),
    '.failures table',
  );
  await takePicture('plan', plan, 'table');
});
