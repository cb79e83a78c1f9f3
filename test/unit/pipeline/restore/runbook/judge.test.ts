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
const failed = (params: object) => ({ code: 'runbook-command-failed', subject: 'restore.sh', params });

test('a line that fails while the script goes on is named', () => {
  const one = ended({ failures: [{ line: 3, exitCode: 1 }] });
  const params = { line: 3, command: 'docker exec db pg_restore', exitCode: 1, continued: true };
  const trouble = findTrouble(runbook, one);
  expect(trouble).toMatchObject([failed(params)]);
  expect(trouble[0]?.params).toEqual(params);
  expect(isComplete(runbook, one)).toBe(true);
});

test('quotes the middle of a pipe as a part of a command, without its comment', () => {
  const lines = ['gzip -dc db.gz \\', '  | docker exec -i db psql  # the rows'];
  const [trouble] = findTrouble({ ...runbook, lines }, ended({ failures: [{ line: 2, exitCode: 1 }] }));
  expect(trouble).toMatchObject(failed({ line: 2, command: '… | docker exec -i db psql' }));
});

test('names no file or line of a script that swarm-drill generated', () => {
  const [trouble] = findTrouble(runbook, ended({ failures: [{ line: 3, exitCode: 1 }] }), { hasFile: false });
  expect(trouble).toMatchObject({
    code: 'runbook-command-failed',
    params: { command: 'docker exec db pg_restore' },
  });
  expect(trouble?.subject).toBeUndefined();
});

test('a line that may fail is no trouble, also if it is the last one', () => {
  const failures = [{ line: 2, exitCode: 1 }];
  expect(findTrouble(runbook, ended({ failures }))).toEqual([]);
  const last = ended({ failures, last: 2, exitCode: 1 });
  expect(findTrouble(runbook, last)).toEqual([]);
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
  const troubles = all.map((one) => findTrouble(runbook, one));
  const errors = troubles.map((trouble) => stoppedError(trouble));
  expect(errors.map(({ blame }) => blame)).toEqual(['finding', 'finding', 'finding', 'finding']);
  expect(troubles).toMatchObject([
    [failed({ line: 3, command: 'docker exec db pg_restore', exitCode: 1, continued: false })],
    [failed({ line: 4, command: 'docker service scale web=3', exitCode: 3, continued: false })],
    [{ code: 'runbook-hangs', params: { line: 4, command: 'docker service scale web=3' } }],
    [{ code: 'runbook-waits-for-input', params: { line: 2 } }],
  ]);
  expect(errors.map(({ message }) => message)).toEqual(troubles.map(([only]) => only?.text));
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
  const trouble = findTrouble({ ...runbook, lines }, one);
  expect(trouble).toMatchObject([
    failed({
      line: 2,
      command: expect.stringMatching(/^docker run ldap slapadd /),
      exitCode: 1,
      error: expect.stringMatching(/^slapadd: could not parse entry /),
      continued: true,
    }),
    { code: 'runbook-hangs', subject: 'restore.sh', params: { line: 4 } },
  ]);
  expect(stoppedError(trouble, remark).message).toBe([...trouble.map(({ text }) => text), remark].join('; '));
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
  expect(trouble).toMatchObject(failed({ removes: 'docker volume rm' }));
});
