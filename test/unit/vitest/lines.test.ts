import { expect, test } from 'vitest';
import { lineOfCheck, lineOfDrill } from '../../../src/vitest/lines.ts';

const lines = (...text: string[]): string => text.join('\n');

const inTypeScript = {
  file: 'drills/shop.drill.ts',
  title: 'the shop comes back',
  text: lines(
    `const named = { name: 'every order has a name' };`,
    `export default drill('the shop comes back', {`,
    `  verify: ({ restored, baseline }) => [`,
    `    checks.tasksRunning(restored.swarm),`,
    `    ...restored.checks(baseline),`,
    `    named,`,
    `  ],`,
    `});`,
  ),
};

test.for([
  ['every order has a name', 1, 'the line of the name, for a check that the author wrote'],
  ['tasks running', 4, 'the call that makes it, for a check of the library'],
  ['uploads: files match', 5, 'where the checks of the stack are asked for'],
] as const)('finds "%s" on line %i: %s', ([name, line]) => {
  expect(lineOfCheck(inTypeScript, name)).toBe(line);
});

test('a check that no line names is on that of the drill', () => {
  const text = inTypeScript.text.replace('...restored.checks(baseline),', '');
  expect(lineOfCheck({ ...inTypeScript, text }, 'vault isolated from the swarm')).toBe(2);
});

test('finds a drill whose title is not written out, and one without any sign on the first line', () => {
  expect(lineOfDrill({ ...inTypeScript, title: 'another' })).toBe(2);
  expect(lineOfDrill({ ...inTypeScript, text: '' })).toBe(1);
});

test('finds an expectation in YAML, and the entry of a volume', () => {
  const source = {
    file: 'drills/shop.drill.yml',
    title: 'shop',
    text: lines('restore:', '  uploads: { files: /srv }', 'expect:', '  - web: GET /healthz'),
  };
  expect(lineOfCheck(source, 'web: GET /healthz')).toBe(4);
  expect(lineOfCheck(source, 'uploads: nothing is missing compared with earlier backups')).toBe(2);
});
