// Drills as tests of vitest that need no lab: those that can't start, and a project that has none.
import { readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../../support/program.ts';
import { VitestProject } from '../../support/vitest-project.ts';

const AROUND = 'runs to its end, and meets its objectives';

test('a drill that can not be loaded fails on the line of the mistake, in every run', async () => {
  await using project = await VitestProject.create({
    'drills/wrong.drill.ts': `import { seconds } from 'swarm-drill';\n\nexport default seconds(-1);\n`,
  });
  const { exitCode, tests } = await project.run();
  expect(exitCode).toBe(1);
  expect(tests).toEqual({
    [AROUND]:
      "Error: drills/wrong.drill.ts can't be loaded: expected a duration of at least 0 seconds, got -1\n" +
      'what to do: Correct the file. Nothing was started.\n' +
      '    at drills/wrong.drill.ts:3:1',
  });
  // Vitest keeps what it has loaded between runs.
  expect((await project.run()).tests).toEqual(tests);
});

test('a drill in YAML is a test, too', async () => {
  await using project = await VitestProject.create({ 'drills/shop.drill.yml': 'stacks: 5\n' });
  const { tests } = await project.run();
  expect(tests[AROUND]).toContain('drills/shop.drill.yml');
});

test('a project without drills has no tests', async () => {
  await using project = await VitestProject.create({});
  const { exitCode, printed, tests } = await project.run();
  expect(exitCode).toBe(1);
  expect(tests).toEqual({});
  expect(printed).toContain('No test files found');
  expect(printed).toContain('drills/**/*.drill.{ts,yml,yaml}');
});

test('the configuration of the manual loads without a warning in a project without "type": "module"', async () => {
  const manual = await readFile(join(ROOT, 'docs/reference/typescript.md'), 'utf8');
  const [, name = '', config = ''] = /^\/\/ (vitest\.config\.\w+)\n([^`]*)/m.exec(manual) ?? [];
  await using project = await VitestProject.create({
    'package.json': '{}',
    'drills/shop.drill.yml': 'stacks: 5\n',
  });
  await rm(join(project.home, 'vitest.config.ts'));
  await writeFile(join(project.home, name), config);
  const { tests, printed } = await project.run();
  expect(tests[AROUND]).toContain('drills/shop.drill.yml');
  expect(printed).not.toMatch(/ESM|CommonJS/);
});

test('the configuration loads in a project without "type": "module"', async () => {
  await using project = await VitestProject.create({
    'package.json': '{}',
    'drills/shop.drill.yml': 'stacks: 5\n',
  });
  expect((await project.run()).tests[AROUND]).toContain('drills/shop.drill.yml');
});
