// The installed package in each kind of project: the example as a test of vitest, and under `watch`.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { InstalledPackage } from '../support/installed-package.ts';
import { VERDICT, watchDrill } from '../support/watched.ts';

const DRILL = 'drills/example-typescript.drill.ts';
const CONFIG = `import { drills } from 'swarm-drill/vitest';\nexport default { test: { projects: [drills()] } };\n`;

// Every two of the three values occur together.
test.for([
  ['tarball', 'commonjs', '4'],
  ['git', 'module', '4'],
  ['git', 'commonjs', '5'],
  ['tarball', 'module', '5'],
] as const)('works from %s in a %s project with vitest %s', async ([source, type, version]) => {
  await using project = await InstalledPackage.inEmptyDirectory(source);
  await project.run('npm', 'pkg', 'set', `type=${type}`);
  await project.install('--save-dev', `vitest@${version}`);
  await writeFile(join(project.home, 'vitest.config.ts'), CONFIG);
  expect(await project.swarmDrill('init', '--example')).toMatchObject({ exitCode: 0, stderr: '' });

  const tests = await project.run('npx', 'vitest', 'run', '--reporter=verbose', DRILL);
  expect(tests.exitCode, tests.stdout + tests.stderr).toBe(0);
  expect(tests.stdout).toMatch(/✓ .*all orders are restored/);
  // Node.js warns of `url.parse` in docker-modem, unless that is in node_modules.
  expect(tests.stdout + tests.stderr).not.toMatch(/\(node:\d+\)/);

  const file = join(project.home, DRILL);
  const line = (await readFile(file, 'utf8')).split('\n').findIndex((text) => text.includes('rowCount')) + 1;
  const command = [process.execPath, 'node_modules/.bin/swarm-drill'] as const;
  await using watched = await watchDrill(DRILL, project.home, command);
  expect(await watched.until(VERDICT)).toMatch(/(?<!not-)recovered: example-typescript/);
  const saved = await watched.save(file, 'rowCount, 100', 'rowCount, 101');
  expect(saved).toContain('not-recovered: example-typescript');
  expect(saved).toContain(`${DRILL}:${line}:`);
});
