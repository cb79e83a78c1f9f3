// What a drill says of scripts as people write them: the line that is to blame, and what it said.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { followHere } from '../../support/follow-here.ts';
import { skipWithout } from '../../support/needs.ts';

const home = await mkdtemp(join(tmpdir(), 'swarm-drill-blame-'));
afterAll(() => rm(home, { recursive: true }));

const follow = (...[script, fields]: [string, Parameters<typeof followHere>[2]?]) =>
  followHere(home, script, fields);

const DIE = 'die() {\n  echo "[$(date +%T)] ERROR: $*" >&2\n  exit 1\n}\n';

const saying = (pattern: RegExp): unknown => expect.stringMatching(pattern);

/** Returns the findings about a script. `inside` is undefined unless another script has failed. */
const troubleOf = async (script: string) =>
  (await follow(script)).trouble.map((one) => ({ ...one, params: { inside: undefined, ...one.params } }));

const failed = (params: object) => ({
  code: 'runbook-command-failed',
  subject: saying(/^\S+$/),
  params,
  isOfLab: false,
});

test.for([
  [
    'a missing tar',
    'tar xzf /tmp/none.tar.gz\ntrue',
    { line: 1, error: saying(/^tar: \/tmp\/none\.tar\.gz: Cannot open/) },
  ],
  [
    'a missing input',
    'cat </tmp/none.sql\ntrue',
    { line: 1, error: saying(/^\/tmp\/none\.sql: No such file/) },
  ],
  [
    'a missing dump',
    'set -eo pipefail\ngunzip -c /tmp/none.sql.gz |\n  cat',
    { line: 2, error: saying(/^gzip: \/tmp\/none\.sql\.gz: No such/) },
  ],
  [
    'die',
    `${DIE}[ -f /srv/none ] || die "no archive in /srv"`,
    { line: 5, continued: false, error: saying(/ERROR: no archive in \/srv$/) },
  ],
  [
    'a command before die',
    `${DIE}if ! cat /tmp/none.sql; then\n  die "restore failed"\nfi`,
    { line: 5, error: saying(/^cat: \/tmp\/none\.sql: No such/) },
  ],
  [
    'an exit code that is read',
    'cat /tmp/none.sql\ncode=$?\nif [ $code -ne 0 ]; then\n  exit $code\nfi',
    { line: 1, error: saying(/No such file/) },
  ],
  [
    'a function that returns 1',
    'load() {\n  cat /tmp/none.sql || return 1\n}\nload\ntrue',
    { line: 2, error: saying(/No such file/) },
  ],
  [
    'traps of its own',
    'set -Eeu\nfinish() { rm /tmp/none; }\ntrap finish EXIT\ntrap \'echo "in $LINENO"\' ERR\nload() {\n  cat /tmp/none.sql\n}\nload',
    { line: 6, command: 'cat /tmp/none.sql', exitCode: 1, error: saying(/^cat: /) },
  ],
  [
    'a log',
    'exec > >(tee log) 2>&1\ncat /tmp/none.sql\necho done',
    { line: 2, error: saying(/^cat: \/tmp\/none\.sql: No such/) },
  ],
  [
    'a command with `$(…)`',
    'cat "$(pwd)/none.sql"\ntrue',
    { line: 1, error: saying(/^cat: .*No such file/) },
  ],
  [
    'a command with a function in `$(…)`',
    'set -e\nname() {\n  echo /tmp/none.sql\n}\ncat $(name)\ntrue',
    { line: 5, inside: undefined, error: saying(/^cat: .*No such file/) },
  ],
  [
    'the last line of a pipe',
    'echo a \\\n| cat \\\n| cat /tmp/none.sql\ntrue',
    { line: 3, error: saying(/No such file/) },
  ],
  [
    'the end of a pipe that ends it',
    'set -e\necho a |\n  cat /tmp/none.sql\ntrue',
    { line: 3, inside: undefined, error: saying(/No such file/) },
  ],
  [
    'a pipe in sh',
    '#!/bin/sh\nbash -c "sleep 0.3; cat /tmp/none.sql" | cat\ntrue',
    { line: 2, error: saying(/No such file/) },
  ],
  [
    'much output after it, in sh',
    '#!/bin/sh\ncat /tmp/none.sql\nseq 9000',
    { line: 2, error: saying(/No such file/) },
  ],
  ['a question that ends it early', 'set -e\ngrep x /dev/null\necho done', { line: 2 }],
  [
    'the options of its first line',
    '#!/bin/bash -e\ncat /tmp/none.sql\necho done',
    { line: 2, inside: undefined, error: saying(/No such file/) },
  ],
  ['what sh does not have', '#!/bin/sh\nls\nall=(a b)', { line: 3, error: saying(/Syntax error/) }],
  [
    'sh',
    '#!/bin/sh\nset -e\nls\ntar xzf /tmp/none.tar.gz\necho done',
    { line: 4, error: saying(/Cannot open/) },
  ],
  [
    'Python',
    '#!/usr/bin/env python3\nimport subprocess\nsubprocess.run(["ls"])\nsubprocess.run(["cat", "/tmp/none.sql"], check=True)',
    { line: 4, error: saying(/^cat: \/tmp\/none\.sql: No such/) },
  ],
] as const)('%s', async ([, script, params], context) => {
  if (/\btar /.test(script)) skipWithout(context, 'GNU tar');
  expect(await troubleOf(script)).toMatchObject([failed(params)]);
});

test('of two lines of a Makefile that differ only in quotes, the right one is blamed', async () => {
  const makefile = "a:\n\tbash -c 'ls /tmp'\nb:\n\tbash -c 'cat /tmp/none.sql'\n";
  const { trouble } = await follow(makefile, { run: 'Makefile', arguments: ['b'] });
  expect(trouble).toMatchObject([{ line: 4 }]);
});

test('a program that a container lacks is the mistake of a script in Python, too', async () => {
  await mkdir(join(home, 'bin'), { recursive: true });
  const docker = '#!/bin/bash\necho "bash: line 1: sqlite3: command not found"\nexit 127\n';
  await writeFile(join(home, 'bin/docker'), docker, { mode: 0o755 });
  const script =
    'import subprocess, sys\nsys.exit(subprocess.call(\n["docker"]\n+ ["exec", "db", "sqlite3"]))';
  const { trouble } = await follow(script, { run: 'restore.py' });
  expect(trouble).toMatchObject([{ line: 3, isOfLab: false }]);
});

test('a script that a page starts is blamed once, with its line and its words', async () => {
  await writeFile(join(home, 'load.sh'), 'set -e\ntrue\ncat /tmp/none.sql\n');
  await writeFile(join(home, 'ask.sh'), 'echo "usage: ask.sh <file>"\nexit 2\n');
  expect(await troubleOf('true\nbash load.sh')).toMatchObject([
    failed({ line: 2, inside: 'load.sh, line 3', error: saying(/^cat: /) }),
  ]);
  expect(await troubleOf('bash ask.sh\ntrue')).toMatchObject([
    failed({ line: 1, exitCode: 2, inside: undefined, error: saying(/^usage/), continued: true }),
  ]);
});

test.for([
  'true\nls | grep -i fatal',
  'set -e\ntrue\n[ -n "$NONE" ] && rm -rf "$NONE"\n# the end\n',
  'main() {\n  true\n  ls | grep unhealthy\n}\nmain "$@"',
  "set -e\ntrap 'rm none' EXIT\ntrue",
])('an exit code that says nothing of the restore is no error: %s', async (script) => {
  expect(await follow(script)).toMatchObject({ exitCode: 1, isComplete: true, trouble: [] });
});

test('a program that is missing on the manager is the lab’s', async () => {
  const { trouble } = await follow('pgloader shop\ntrue');
  expect(trouble).toMatchObject([
    { isOfLab: true, code: 'runbook-needs-program', params: { program: 'pgloader' } },
  ]);
});

describe('what people type', () => {
  test('is its arguments, with patterns filled in', async () => {
    await mkdir(join(home, 'dumps'), { recursive: true });
    await writeFile(join(home, 'dumps/shop-1.sql'), '');
    const { shown } = await follow('printf "<%s>" "$@"', { arguments: ['dumps/shop-*.sql', 'a b; c', 7] });
    expect(shown).toBe('<dumps/shop-1.sql><a b; c><7>');
  });

  test('answers questions for one key, and those that can be edited', async () => {
    const script =
      'read -n 1 -p "Sure? " a\nread -e -p "Day: " b\nread -t 20 -p "Name: " c\necho "<$a|$b|$c>"';
    expect((await follow(script, { answers: ['y', 'monday', 'shop'] })).shown).toContain('<y|monday|shop>');
  });

  test('takes the place of placeholders, in one section of a page', async () => {
    const page = '# Back up\n```sh\necho backup\n```\n# Restore\n```\necho into <container>\n```\n';
    const { shown } = await follow(page, {
      run: 'page.md',
      section: 'restore',
      values: { '<container>': 'db' },
    });
    expect(shown).toBe('into db\n');
  });
});

test('the programs that a manager has to have are noted', async () => {
  expect((await follow('git --version | cat\npython3 -c 1\nls')).needed).toEqual(['git', 'python3']);
});
