// What a drill says of a runbook that has ended, or was stopped.
import { knowNames } from '../../../../../src/support/redaction/names.ts';
import { expect, test } from 'vitest';
import { findTrouble, isComplete, stoppedError } from '../../../../../src/pipeline/restore/runbook/judge.ts';
import type { PlannedRunbook } from '../../../../../src/pipeline/restore/runbook/plan.ts';
import type { Ended } from '../../../../../src/pipeline/restore/runbook/run.ts';

knowNames(['db', 'ldap', 'web']);

const runbook: PlannedRunbook = {
  lines: [
    '#!/bin/bash',
    'docker network create shop',
    'docker exec db pg_restore',
    'docker service scale web=3',
  ],
  script: '',
  steps: [],
  digest: '',
  file: '',
  name: 'restore.sh',
  path: '/root/restore.sh',
  localFolder: '/srv/shop',
  argv: [],
  fields: { run: '', place: {}, pulls: [], answers: [], 'may-fail': ['network create'] },
};

const ended = (
  changes: Partial<Ended> & { last?: number; failures?: Ended['traced']['failures'] },
): Ended => ({
  exitCode: 0,
  seconds: 700,
  said: '',
  differences: [],
  ...changes,
  traced: { lines: [], failures: changes.failures ?? [], last: changes.last ?? 4 },
});
const textsOf = (one: Ended) => findTrouble(runbook, one).map(({ text }) => text);

test('a line that fails while the script goes on is named', () => {
  const one = ended({ failures: [{ line: 3, exitCode: 1 }] });
  expect(textsOf(one)).toEqual([
    'restore.sh, line 3: `docker exec db pg_restore` exited with code 1. The runbook continued after this error',
  ]);
  expect(isComplete(runbook, one)).toBe(true);
});

test('quotes the middle of a pipe as a part of a command, without its comment', () => {
  const lines = ['gzip -dc db.gz \\', '  | docker exec -i db psql  # the rows'];
  const [trouble] = findTrouble({ ...runbook, lines }, ended({ failures: [{ line: 2, exitCode: 1 }] }));
  expect(trouble?.text).toMatch(/^restore\.sh, line 2: `… \| docker exec -i db psql` exited/);
});

test('names no file or line of a script that swarm-drill generated', () => {
  const [trouble] = findTrouble(runbook, ended({ failures: [{ line: 3, exitCode: 1 }] }), { hasFile: false });
  expect(trouble?.text).toMatch(/^`docker exec db pg_restore` exited/);
});

test('a line that may fail is no trouble, also if it is the last one', () => {
  const failures = [{ line: 2, exitCode: 1 }];
  expect(textsOf(ended({ failures }))).toEqual([]);
  const last = ended({ failures, last: 2, exitCode: 1 });
  expect(textsOf(last)).toEqual([]);
  expect(isComplete(runbook, last)).toBe(true);
});

test('a runbook that stops at its last line, hangs or asks is not complete, and is to blame', () => {
  const all = [
    ended({ exitCode: 1, last: 3, failures: [{ line: 3, exitCode: 1 }] }),
    ended({ exitCode: 3, last: 4 }),
    ended({ exitCode: null, stopped: 'hangs' }),
    ended({ exitCode: null, stopped: 'asks', last: 2 }),
  ];
  expect(all.map((one) => isComplete(runbook, one))).toEqual([false, false, false, false]);
  const errors = all.map((one) => stoppedError(findTrouble(runbook, one)));
  expect(errors.map(({ blame }) => blame)).toEqual(['finding', 'finding', 'finding', 'finding']);
  expect(errors.map(({ message }) => message)).toEqual([
    'restore.sh, line 3: `docker exec db pg_restore` exited with code 1',
    'restore.sh, line 4: `docker service scale web=3` exited with code 3',
    expect.stringMatching(/^\S+, line 4: `docker service scale web=3` did not end: /),
    expect.stringMatching(/^\S+, line 2: .* waits for input: add the answer to the list `runbook\.answers`/),
  ]);
});

test('what failed first comes first, also if the runbook then waits for a service that can’t start', () => {
  const said = 'slapadd: could not parse entry (line=8)';
  const lines = [
    runbook.lines[0] ?? '',
    'docker run ldap slapadd -l /backup/all.ldif',
    ...runbook.lines.slice(2),
  ];
  const one = ended({ exitCode: null, stopped: 'hangs', failures: [{ line: 2, exitCode: 1, said }] });
  const remark = 'ldap runs 0 of 1 tasks';
  expect(stoppedError(findTrouble({ ...runbook, lines }, one), remark).message).toMatch(
    /^\S+, line 2: `docker run ldap slapadd .*` exited with code 1: slapadd: could not parse entry .*\. The runbook continued after this error; restore\.sh, line 4: .* did not end: .*; ldap runs 0 of 1 tasks$/,
  );
});

test('a runbook that needs what the lab lacks is not to blame', () => {
  const said = "Unable to find image 'alpine:3.20' locally";
  const one = ended({ exitCode: 125, last: 3, failures: [{ line: 3, exitCode: 125, said }] });
  expect(stoppedError(findTrouble(runbook, one))).toMatchObject({ blame: 'lab' });
});

test('a wait that never ends is named by its condition, not by its `sleep`', () => {
  const lines = [
    'until docker exec db pg_isready; do',
    '  for a in b; do :; done',
    '  sleep 1',
    'done',
    'sleep 9999',
  ];
  const blamed = (last: number) =>
    findTrouble({ ...runbook, lines }, ended({ exitCode: null, stopped: 'hangs', last }))[0]?.line;
  expect([blamed(3), blamed(5)]).toEqual([1, 5]);
});

test('a mistake before what the lab seems to lack is to blame', () => {
  const failures = [
    { line: 1, exitCode: 1, said: 'restore.sh: line 1: lib.sh: No such file or directory' },
    { line: 4, exitCode: 127, said: 'restore.sh: line 4: load: command not found' },
  ];
  const trouble = findTrouble(runbook, ended({ exitCode: 127, last: 4, failures }));
  expect(trouble.map(({ isOfLab }) => isOfLab)).toEqual([false, true]);
  expect(stoppedError(trouble)).toMatchObject({ blame: 'finding' });
});

test.for([
  [127, 'sh: 1: mariadb: not found'],
  [1, 'chown: /etc/passwd: Operation not permitted'],
  [2, 'tar: index.html: Cannot open: Read-only file system'],
] as const)('a mistake inside a container is the runbook’s: %s %s', ([exitCode, said]) => {
  const isOfLab = (line: number) =>
    findTrouble(runbook, ended({ failures: [{ line, exitCode, said }] }))[0]?.isOfLab;
  expect([isOfLab(3), isOfLab(4)]).toEqual([false, true]);
});

test('a line that removes what a new machine never had gets the line to add', () => {
  const failures = [{ line: 1, exitCode: 1, said: 'Error response from daemon: get db: no such volume' }];
  const [trouble] = findTrouble({ ...runbook, lines: ['docker volume rm db'] }, ended({ failures }));
  expect(trouble?.text).toContain('may-fail: [ docker volume rm ]');
});
