// Pages that were copied from a terminal, or have their blocks in lists: each command runs, or is named as not run.
import { expect, test } from 'vitest';
import { readRunbook } from '../../../../../src/pipeline/restore/runbook/read-runbook.ts';

const FENCE = '```';
const block = (language: string, ...lines: string[]): string =>
  [FENCE + language, ...lines, FENCE, ''].join('\n');
const commandsOf = (page: string): string[] => readRunbook('r.md', page).script.split('\n').filter(Boolean);

test.for(['$', 'root@host:~#', 'me@host:/srv/shop$', '[root@host shop]#', '(venv) $', '#'])(
  'what follows the prompt %s runs, and its output does not',
  (prompt) => {
    const page = block(
      'console',
      `${prompt} docker ps`,
      'CONTAINER ID',
      `${prompt} tar xf a.tar \\`,
      '> -C /srv',
    );
    expect(commandsOf(page)).toEqual(['docker ps', 'tar xf a.tar \\', '-C /srv']);
  },
);

test('a loop and a here-document go on without a prompt', () => {
  const page = block(
    'console',
    ...['$ for v in a b; do', '>   docker volume create $v', '> done', 'a', 'b'],
    ...['$ psql <<SQL', 'select 1;', 'SQL', '(1 row)'],
  );
  expect(commandsOf(page)).toEqual([
    ...['for v in a b; do', '  docker volume create $v', 'done'],
    ...['psql <<SQL', 'select 1;', 'SQL'],
  ]);
});

test.for([
  ['1. ', '   '],
  ['- ', '  '],
  ['> ', '> '],
] as const)('a block right behind "%s" runs, and the text after it does not', ([mark, indent]) => {
  const page = `${mark}${FENCE}sh\n${indent}docker ps\n${indent}${FENCE}\n\nThen wait.\n\n${block('sh', 'sync')}`;
  expect(commandsOf(page)).toEqual(['docker ps', 'sync']);
});

test('a block that is left out is named, with the reason', () => {
  const page =
    block('sh', 'docker ps') + block('', 'tar xf a.tar') + block('console', 'web1% frobnicate --all');
  expect(readRunbook('r.md', page).skipped).toEqual([
    { line: 5, because: 'no language' },
    { line: 8, because: 'no command' },
  ]);
});

test('a runbook beyond the limit is refused', () => {
  expect(() => readRunbook('r.sh', '#'.repeat(5_000_001))).toThrow('r.sh: larger than 5 MB');
  const commands = 'ls\n'.repeat(50_001);
  expect(() => readRunbook('r.sh', commands)).toThrow('r.sh: more than 150 kB of commands');
  expect(() => readRunbook('r.md', `\`\`\`sh\n${commands}\`\`\``)).toThrow('r.md: more than 150 kB');
  expect(readRunbook('r.md', `${'word '.repeat(50_000)}\n\n\`\`\`sh\nls\n\`\`\``).script).toContain('ls');
});
