// The tools that back up the files of a MariaDB or MySQL server, and what tells their folders.
import { posix } from 'node:path';
import { textField } from '../../dumps.ts';
import { type BackupInStore, foldersWith, type ListedFile } from '../../find-backups.ts';
import type { PhysicalBackup } from '../../physical-backup.ts';
import { MARIADB_BACKUP } from './mariadb-backup.ts';

const CHECKPOINTS = /\/(?:xtrabackup|mariadb_backup)_checkpoints$/;
const STREAM = /\.(?:xb|xbstream|mb|mbstream|stream)$/;

/** Returns the folder that has all backups: tomorrow there is a further one beside them. */
function findIncrements(files: readonly ListedFile[]): BackupInStore[] {
  const [first, ...others] = [...foldersWith(files, CHECKPOINTS, 2), ...foldersWith(files, STREAM)].map(
    ({ path }) => path,
  );
  if (first === undefined) return [];
  let common = first;
  const hasAll = (): boolean => others.every((path) => `${path}/`.startsWith(posix.join(common, '/')));
  while (!hasAll() || /\d{4}-?\d\d/.test(posix.basename(common))) common = posix.dirname(common);
  return [{ path: common }];
}

export const BY_MARIADB_BACKUP = {
  name: 'mariadb-backup',
  field: 'mariadb-backup',
  fields: {
    'mariadb-backup': textField.describe(
      'path of the directory with the full backup and its incremental backups',
    ),
  },
  tool: MARIADB_BACKUP,
  findBackups: findIncrements,
} as const satisfies PhysicalBackup;

export const BY_XTRABACKUP = {
  name: 'XtraBackup',
  findBackups: (files) => foldersWith(files, CHECKPOINTS),
  manual: {
    with: 'xtrabackup --prepare --target-dir="$BACKUP" && xtrabackup --copy-back --target-dir="$BACKUP" --datadir=/var/lib/mysql',
    stopped: true,
  },
} as const satisfies PhysicalBackup;
