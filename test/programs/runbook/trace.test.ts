// What a runbook does is read from what bash wrote while it ran.
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { followHere } from '../../support/follow-here.ts';
import { ROOT } from '../../support/program.ts';

let home: string;
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-trace-'));
});
afterAll(() => rm(home, { recursive: true }));

const watched = () => ({
  BASH_ENV: join(ROOT, 'src/pipeline/scripts/trace.sh'),
  DRILL_TRACE: join(home, 'trace'),
});

const run = async (script: string) => (await followHere(home, script)).traced;

const failuresOf = async (script: string) =>
  (await run(script)).failures.map(({ line, exitCode, inside }) => ({
    line,
    exitCode,
    ...(inside && { inside }),
  }));

describe('a failure that the script does not notice', () => {
  test.for([
    ['a command', 'true\nfalse\ntrue', [{ line: 2, exitCode: 1 }]],
    ['the first part of a pipe', 'sh -c "exit 4" | cat\ntrue', [{ line: 1, exitCode: 4 }]],
    [
      'a command beside one that finds nothing',
      'sh -c "exit 1" | grep -v x | cat\ntrue',
      [{ line: 1, exitCode: 1 }],
    ],
    [
      'a command that gets what another finds',
      'sh -c "exit 1" $(ls / | grep etc)\ntrue',
      [{ line: 1, exitCode: 1 }],
    ],
    ['a command in a function', 'f() {\n  false\n}\nf\ntrue', [{ line: 2, exitCode: 1 }]],
    ['a command in a subshell', '(\n  sh -c "exit 3"\n)\ntrue', [{ line: 2, exitCode: 3 }]],
    ['what fills a variable', 'x=$(false)\ntrue', [{ line: 1, exitCode: 1 }]],
    ['the first part of the last pipe', 'true\nsh -c "exit 4" | cat', [{ line: 2, exitCode: 4 }]],
    [
      'the last command, which ends the script',
      'set -e\nsh -c "exit 7"\necho never',
      [{ line: 2, exitCode: 7 }],
    ],
    ['a pipe, with another IFS', "IFS=$'\\n\\t'\ngzip -dc none | cat\ntrue", [{ line: 2, exitCode: 1 }]],
    [
      'a command, beside a trap of the script',
      "trap 'echo oops' ERR\nfalse\ntrue",
      [{ line: 2, exitCode: 1 }],
    ],
    ['a pipe before another one', 'cat none | cat\necho | cat | cat\ntrue', [{ line: 1, exitCode: 1 }]],
    ['a pipe before a subshell', 'cat none | cat\n(\n  true\n)', [{ line: 1, exitCode: 1 }]],
    ['the last pipe of a subshell', '(\n  cat none | cat\n)\ntrue', [{ line: 2, exitCode: 1 }]],
    ['the last pipe of a function', 'f() {\n  cat none | cat\n}\nf\ntrue', [{ line: 2, exitCode: 1 }]],
    ['a subshell right after an option', 'set -Eu\n(\n  false\n  true\n)', [{ line: 3, exitCode: 1 }]],
    ['a pipe of two lines', 'cat none |\n  cat\ntrue', [{ line: 1, exitCode: 1 }]],
    ['what complains before &&', 'cd none && ls\ntrue', [{ line: 1, exitCode: 1 }]],
    ['a program that sh starts', '#!/bin/sh\nls\nls none\ntrue', [{ line: 3, exitCode: 2 }]],
    [
      'two commands',
      'false\nfalse\ntrue',
      [
        { line: 1, exitCode: 1 },
        { line: 2, exitCode: 1 },
      ],
    ],
  ] as const)('is found: %s', async ([, script, expected]) => {
    expect(await failuresOf(script)).toEqual(expected);
  });

  test('is named where it stands, in a script that the runbook starts', async () => {
    await writeFile(join(home, 'migrate.sh'), 'true\nfalse\ntrue\n');
    expect(await failuresOf('true\nbash ./migrate.sh\ntrue')).toEqual([
      { line: 2, exitCode: 1, inside: 'migrate.sh, line 2' },
    ]);
  });
});

test.for([
  'if false; then true; fi',
  'until true; do true; done',
  'false || true',
  'if ! grep -q x /dev/null; then true; fi',
  'false && true\ntrue',
  'if false | cat | grep -q x; then true; fi',
  'yes | head -n 1',
  'set -o pipefail\nyes | head -n 1\ntrue',
  'if cat none | cat; then true; fi\necho | cat | cat',
  'f() {\n  cat none | cat\n}\nf || true',
  'x=$(ls none 2>/dev/null | head -n 1)',
  '#!/bin/sh\nif ls none; then true; fi\nls none || true',
  'n=0\n((n++))\ntrue',
  'false\nif [ $? -ne 0 ]; then true; fi',
  'ls / | grep none | wc -l\ntrue',
  'x=$(ls / | grep none)\ntrue',
  '[ -e /none ]\ntrue',
  'set -eu\nbash -c "set -u; true; true"\ntrap "rm -f none" EXIT\ntrue',
])('what the script itself asks is no failure: %s', async (script) => {
  expect(await failuresOf(script)).toEqual([]);
});

test('each line has its time, and how often it ran', async () => {
  const { lines, last } = await run('for n in 1 2; do\n  sleep 0.2\ndone\nsleep 0.3 | cat; true $(ls)');
  expect(lines.map(({ line, times }) => [line, times])).toEqual([
    [1, 2],
    [2, 2],
    [4, 1],
  ]);
  expect(lines[1]?.seconds).toBeGreaterThan(0.39);
  expect(lines[2]?.seconds).toBeGreaterThan(0.29);
  expect(last).toBe(4);
});

test('the time of a subshell belongs to the lines in it', async () => {
  const { lines } = await run('true\n(\n  sleep 0.3\n)\ntrue');
  expect(lines.map(({ line }) => line)).toEqual([1, 3, 5]);
  expect(lines[1]?.seconds).toBeGreaterThan(0.29);
});

test('a command takes less than 2 ms longer: a fiftieth of the time in which the Docker CLI starts', async () => {
  const commands = 25;
  const file = join(home, 'many.sh');
  await writeFile(file, `${'env true\n'.repeat(commands)}times`);
  await writeFile(join(home, 'trace'), '');
  // Time of the processor, of bash and its programs: that of the clock depends on what else the machine does.
  const measure = async (env: Readonly<Record<string, string>>): Promise<number> => {
    const { stdout } = await execa('bash', [file], { env: { ...env, LC_ALL: 'C' } });
    const times = [...stdout.matchAll(/0m([\d.]+)s/g)].map(([, seconds]) => Number(seconds) * 1000);
    expect(times).toHaveLength(4);
    return times.reduce((sum, one) => sum + one) / commands;
  };
  const plain: number[] = [];
  const traced: number[] = [];
  for (let turn = 0; turn < 4; turn += 1) {
    plain.push(await measure({}));
    traced.push(await measure(watched()));
  }
  expect(Math.min(...traced) - Math.min(...plain)).toBeLessThan(2);
});
