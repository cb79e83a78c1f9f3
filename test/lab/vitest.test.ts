// A drill of a project as tests of vitest: checks that pass, and checks that don't.
import { readFile } from 'node:fs/promises';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ROOT } from '../support/program.ts';
import { VitestProject } from '../support/vitest-project.ts';

const AROUND = 'runs to its end, and meets its objectives';

/** Checks that a drill's author wrote. */
const OWN_CHECKS = `
    {
      name: 'the letters are sealed',
      required: true,
      covers: [],
      doesNotProve: 'that nobody has read them',
      observe: async () => ({ compared: 3, differences: ['letter 1 is open', 'letter 2 is open'] }),
    },
    {
      name: 'the postman knows the way',
      required: true,
      covers: [],
      doesNotProve: 'that he is fast',
      observe: async () => ({ unproven: 'nobody has asked him' }),
    },
    {
      name: 'the stamps are pretty',
      required: false,
      covers: [],
      doesNotProve: 'their value',
      observe: async () => ({ unproven: 'nobody has looked' }),
    },`;

test('each check of a drill is a test, which fails on its own line', async () => {
  const sealed = await readFile(join(ROOT, 'test/fixtures/project/drills/letters.drill.ts'), 'utf8');
  const opened = sealed.replace('checks.tasksRunning(swarm),', (call) => call + OWN_CHECKS);
  const lineOf = (text: string): number => opened.split('\n').findIndex((line) => line.includes(text)) + 1;
  await using project = await VitestProject.create({ 'drills/opened.drill.ts': opened });

  const red = await project.run('opened');
  expect(red.exitCode).toBe(1);
  expect(red.tests).toMatchObject({
    'tasks running': 'passed',
    'inventory matches': 'passed',
    'vault contents encrypted at rest': 'passed',
    'the letters are sealed':
      'Error: 2 differences, for example: letter 1 is open\nletter 2 is open\n' +
      `    at drills/opened.drill.ts:${lineOf('the letters are sealed')}:7`,
    'the postman knows the way':
      'Error: unproven: nobody has asked him\n' +
      `    at drills/opened.drill.ts:${lineOf('the postman knows the way')}:7`,
    'the stamps are pretty': 'skipped',
    [AROUND]: 'passed',
  });
  const failed = Object.entries(red.tests).filter(([, state]) => !['passed', 'skipped'].includes(state));
  expect(failed.map(([title]) => title).sort(), red.printed).toEqual([
    'the letters are sealed',
    'the postman knows the way',
  ]);

  const reports = join(project.home, 'reports');
  expect(existsSync(join(reports, 'vitest/latest/opened/report.html'))).toBe(true);
  expect(existsSync(join(reports, 'latest')), 'nothing of this is a run that counts').toBe(false);
});
