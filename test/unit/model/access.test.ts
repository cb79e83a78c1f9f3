// Whether a restore has left a file usable for its original owner.
import { expect, test } from 'vitest';
import { type Access, keepsAccess } from '../../../src/model/access.ts';

test.for<[string, Access, Access, boolean]>([
  ['nothing changed', [33, 33, 0o600], [33, 33, 0o600], true],
  ['root owns a file that others may only read', [33, 33, 0o644], [0, 0, 0o644], false],
  ['root owns a read-only file that others may read', [33, 33, 0o444], [0, 0, 0o444], true],
  ['the group may still write', [33, 33, 0o664], [0, 33, 0o664], true],
  ["a file of root's has another owner", [0, 0, 0o600], [33, 33, 0o600], true],
  ["a program of root's is no longer executable", [0, 0, 0o755], [0, 0, 0o644], false],
])('%s', ([, original, restored, isKept]) => {
  expect(keepsAccess(original, restored)).toBe(isKept);
});
