// The root directory of a recovery point, for which restic and most archives have no entry.
import type { StoredFile } from './store.ts';

export const ROOT: StoredFile = {
  path: '/',
  type: 'directory',
  bytes: 0,
  uid: 0,
  gid: 0,
  mode: 0o755,
  changedAt: 0,
  isImplied: true,
};
