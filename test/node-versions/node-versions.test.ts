// The package on the oldest version of Node.js that it is for. The other tests run on the one that started them.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { folderOfNode } from '../support/conda-forge.ts';
import { InstalledPackage } from '../support/installed-package.ts';

const LARGEST_MB = 200;

/** Syntax that the loader of drills has to understand. */
const NEWER_JAVASCRIPT = `
async function useNewerJavaScript(): Promise<void> {
  await using undo = new AsyncDisposableStack();
  const odd = Map.groupBy(new Set([1, 2]).union(new Set([3])), (number) => number % 2).get(1) ?? [];
  undo.defer(() => console.error(\`in \${process.version}: \${odd.values().map(String).toArray().join()}\`));
}
await useNewerJavaScript();
`;

/** npm mentions the machine's own settings, and the install scripts of dependencies. */
const withoutNotes = (printed: string): string =>
  printed.replaceAll(/^npm warn (?:Unknown \w+ config |(?:allow|install)-scripts).*\n?/gm, '');

test.for(['26.10'])('installs and runs a drill in Node.js %s', async (version, context) => {
  const folder = await folderOfNode(context, version);
  await using project = await InstalledPackage.create({ PATH: `${folder}:${process.env['PATH']}` });
  expect(withoutNotes(project.warnings)).toBe('');
  const { stdout: size } = await project.run('du', '-sm', 'node_modules');
  expect(Number.parseInt(size)).toBeLessThanOrEqual(LARGEST_MB);
  expect((await project.run('find', 'node_modules', '-name', 'node', '!', '-type', 'd')).stdout).toBe('');

  const file = join(project.home, 'drills/letters.drill.ts');
  await writeFile(file, `${await readFile(file, 'utf8')}${NEWER_JAVASCRIPT}`);
  const { stdout: typed } = await project.run('node', '--version');
  expect(typed).toContain(`v${version}.`);
  const { exitCode, stdout, stderr } = await project.swarmDrill('run', 'letters');
  expect(exitCode, stderr).toBe(0);
  // Once from the program, and once from the process of the drill.
  expect(`${stdout}${stderr}`.split(`in ${typed}: 1,3`)).toHaveLength(3);
  expect(stderr).not.toMatch(/\(node:\d+\)/);

  const imports = ['', '/workload', '/vitest'].map((entry) => `import 'swarm-drill${entry}';`).join('');
  const library = await project.run('node', '--input-type=module', '-e', imports);
  expect(library).toMatchObject({ exitCode: 0, stderr: '' });
});
