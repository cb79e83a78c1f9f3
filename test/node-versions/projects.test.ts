// The installed package in each kind of project: the example as a test of vitest, and under `watch`.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { InstalledPackage } from '../support/installed-package.ts';
import { VERDICT, watchDrill } from '../support/watched.ts';

const DRILL = 'drills/example-typescript.drill.ts';
const CONFIG = `import { drills } from 'swarm-drill/vitest';\nexport default { test: { projects: [drills()] } };\n`;

async function expectExampleToPass(project: InstalledPackage, type: string, version: string): Promise<void> {
  await project.run('npm', 'pkg', 'set', `type=${type}`);
  await project.install('--save-dev', `vitest@${version}`);
  await writeFile(join(project.home, 'vitest.config.ts'), CONFIG);
  expect(await project.swarmDrill('init', '--example')).toMatchObject({ exitCode: 0, stderr: '' });

  const tests = await project.run('npx', 'vitest', 'run', '--reporter=verbose', DRILL);
  expect(tests.exitCode, tests.stdout + tests.stderr).toBe(0);
  expect(tests.stdout).toMatch(/✓ .*all orders are restored/);
  expect(tests.stdout).toMatch(/✓ .*the shop serves an invoice/);
  // Node.js warns of `url.parse` in docker-modem, unless that is in node_modules.
  expect(tests.stdout + tests.stderr).not.toMatch(/\(node:\d+\)/);
}

test('works from a tarball in a module project with vitest 4', async () => {
  await using project = await InstalledPackage.inEmptyDirectory('tarball');
  await expectExampleToPass(project, 'module', '4');
});

test('works from git in a commonjs project with vitest 5, and under `watch`', async () => {
  await using project = await InstalledPackage.inEmptyDirectory('git');
  await expectExampleToPass(project, 'commonjs', '5');

  const file = join(project.home, DRILL);
  const line = (await readFile(file, 'utf8')).split('\n').findIndex((text) => text.includes('rowCount')) + 1;
  const command = [process.execPath, 'node_modules/.bin/swarm-drill'] as const;
  await using watched = await watchDrill(DRILL, project.home, command);
  expect(await watched.until(VERDICT)).toMatch(/(?<!not-)recovered: example-typescript/);
  const saved = await watched.save(file, 'rowCount, 100', 'rowCount, 101');
  expect(saved).toContain('not-recovered: example-typescript');
  expect(saved).toContain(`${DRILL}:${line}:`);
});
