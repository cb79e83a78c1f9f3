// Classifies what the programs really printed.
import { expect, test } from 'vitest';
import { FAILURES, classifyExit, hasOnlyChanges, type Program } from '../../../../src/lab/vault/failures.ts';

const program: Program = { name: 'restic', failures: { 3: FAILURES.incomplete } };

test('classifies a known exit code without output', () => {
  expect(classifyExit(program, 3, 'connection lost').code).toBe('incomplete');
  expect(classifyExit(program, 137, '').code).toBe('interrupted');
});

test('lets a job override an exit code', () => {
  expect(classifyExit(program, 3, '', { failures: { 3: FAILURES.damaged } }).code).toBe('artifact-damaged');
});

test.each([
  ['sftp: no space left on device', 'vault-full'],
  [
    'rsync: [receiver] mkstemp failed: No space left on device (28)\nconnection unexpectedly closed',
    'vault-full',
  ],
  ['the vault refuses "keep one": it is kept already', 'vault-refused'],
  ['root@vault: Permission denied (publickey).\nrsync: connection unexpectedly closed', 'vault-refused'],
  ['Timeout, server vault not responding.', 'vault-unreachable'],
  ['Fatal: unable to save snapshot: ssh command exited: exit status 255', 'vault-unreachable'],
  ['signal interrupt received, cleaning up\nFatal: unable to save snapshot: context canceled', 'interrupted'],
  ['something unknown', 'restic-failed'],
])('classifies %j as %s', (output, code) => {
  expect(classifyExit(program, 1, output).code).toBe(code);
});

test.for([
  [
    1,
    "data/s/1: stat: [Errno 2] No such file or directory: '1'\ndata/a.log: file changed while we backed it up",
    true,
  ],
  [
    24,
    'file has vanished: "/data/1"\nrsync warning: some files vanished before they could be transferred (code 24)',
    true,
  ],
  [
    1,
    "data/s/1: stat: [Errno 2] No such file or directory: '1'\ndata/b: open: [Errno 13] Permission denied: 'b'",
    false,
  ],
  [
    1,
    '/data/1: incomplete metadata for /data/1: xattr.list /data/1: no such file or directory\nWarning: at least one source file could not be read',
    true,
  ],
  [1, 'Warning: at least one source file could not be read', false],
  [2, 'file has vanished: "/data/1"', false],
  [1, '', false],
] as const)('exit code %i with %j says only that files changed: %s', ([exitCode, output, only]) => {
  expect(hasOnlyChanges({ ...program, changing: [1, 24] }, exitCode, output)).toBe(only);
});

test('falls back to the kind of the job', () => {
  expect(classifyExit(program, 1, 'pack 1f: not complete', { otherwise: FAILURES.damaged }).code).toBe(
    'artifact-damaged',
  );
});
