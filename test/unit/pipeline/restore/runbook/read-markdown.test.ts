// Each block that a reader of the page sees runs, or is named.
import { expect, test } from 'vitest';
import { readRunbook } from '../../../../../src/pipeline/restore/runbook/read-runbook.ts';

test.for([
  ['~~~bash-session\n$ ls a\nb\n~~~', ['ls a'], []],
  ['~~~console\n$ sudo -i\n# docker ps\n~~~', ['docker ps'], []],
  ['~~~sql\nALTER ROLE a;\n~~~\n~~~cmd\ndir\n~~~', [], ['another language', 'another language']],
  ['~~~\nown-tool --all\n~~~', [], ['no command']],
  ['Text\n<!-- old\n\n~~~sh\nls a\n~~~\n-->', [], []],
  ['<details>\n~~~sh\nls a\n~~~\n</details>', ['ls a'], []],
  ['<Tab>\n      ~~~sh\n      ls a\n\n      ls b\n      ~~~\n</Tab>', ['ls a', 'ls b'], []],
  ['!!! note\n\n    make sure of this\n\n    ~~~sh\n    ls a\n    ~~~', ['ls a'], []],
] as const)('%j', ([text, commands, named]) => {
  const { script, skipped = [] } = readRunbook('page.md', `~~~sh\nid\n~~~\n\n${text}\n`);
  expect(script.split('\n').filter(Boolean)).toEqual(['id', ...commands]);
  expect(skipped.map(({ because }) => because)).toEqual(named);
});

test('refuses a page that is nested more deeply than it is read', () => {
  expect(() => readRunbook('page.md', `${'> '.repeat(5000)}ls`)).toThrow('more than 100 levels');
});
