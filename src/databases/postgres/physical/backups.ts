// The tools that back up the files of a Postgres server, and what tells their folders.
import { z } from 'zod';
import { textField } from '../../dumps.ts';
import { foldersWith } from '../../find-backups.ts';
import type { PhysicalBackup } from '../../physical-backup.ts';
import { BARMAN } from './barman.ts';
import { PGBACKREST } from './pgbackrest.ts';

const timeline = z
  .int()
  .min(1)
  .max(2 ** 32 - 1)
  .optional()
  .describe("production's timeline, if another server has archived one too. Default: the newest");

export const POSTGRES_BACKUPS = [
  {
    name: 'pgBackRest',
    field: 'pgbackrest',
    fields: {
      pgbackrest: textField.describe('path of the repository in the backup'),
      stanza: textField.optional().describe('if the repository has several'),
      timeline,
    },
    intoField: 'stanza',
    tool: PGBACKREST,
    findBackups: (files) => foldersWith(files, /\/backup\/[^/]+\/backup\.info\.copy$/, 3),
  },
  {
    name: 'Barman',
    field: 'barman',
    fields: { barman: textField.describe('path of the Barman directory for this server'), timeline },
    tool: BARMAN,
    findBackups: (files) => foldersWith(files, /\/wals\/[^/]*xlog\.db$|\/meta\/[^/]+-backup\.info$/, 2),
  },
  {
    name: 'WAL-G',
    findBackups: (files) => foldersWith(files, /\/basebackups_005\/[^/]+_backup_stop_sentinel\.json$/, 2),
    manual: {
      with: `WALG_FILE_PREFIX="$BACKUP" wal-g backup-fetch "$PGDATA" LATEST && touch "$PGDATA/recovery.signal" && echo "restore_command = 'WALG_FILE_PREFIX=$BACKUP wal-g wal-fetch %f %p'" >>"$PGDATA/postgresql.auto.conf"`,
      stopped: true,
    },
  },
] as const satisfies readonly PhysicalBackup[];
