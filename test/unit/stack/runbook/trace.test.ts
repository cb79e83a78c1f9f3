// What a runbook does is read from what bash wrote while it ran.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { readTrace, type Traced, TraceReader } from '../../../../src/stack/runbook/trace.ts';
import { ROOT } from '../../../support/program.ts';

let home: string;
beforeAll(async () => {
  home = await mkdtemp(join(tmpdir(), 'swarm-drill-trace-'));
});
afterAll(() => rm(home, { recursive: true }));

const watched = () => ({
  BASH_ENV: join(ROOT, 'src/stack/runbook/trace.sh'),
  DRILL_TRACE: join(home, 'trace'),
});

async function run(script: string): Promise<Traced> {
  const file = join(home, 'restore.sh');
  const trace = join(home, 'trace');
  await writeFile(file, script);
  await writeFile(trace, '');
  await execa('bash', [file], { env: watched(), reject: false, cwd: home });
  const reader = new TraceReader();
  for (const piece of (await readFile(trace, 'utf8')).match(/[^]{1,7}/g) ?? []) reader.read(piece);
  return readTrace(reader.events, file, script.split('\n'), Date.now() / 1000);
}

const failuresOf = async (script: string) => (await run(script)).failures;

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
