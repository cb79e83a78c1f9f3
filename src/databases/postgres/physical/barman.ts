// Postgres, from the folder that Barman has for one server: its newest backup, and all WAL since.
import type { ImageRecipe } from '../../../lab/lab.ts';
import type { Tool } from '../../tool.ts';
import { timelineOf } from '../wal-position.ts';
import { AFTER_RESTORE, BEFORE_RESTORE, findPostgresFolder, replayWal, WAL } from './replay-wal.ts';
import { type BaseBackup, chooseTimeline, newestOn } from './timelines.ts';
import { openCopiedWal, openStoredWal } from './wal-archive.ts';

const IMAGE: ImageRecipe = {
  role: 'barman',
  registry: { base: 'debian:trixie-slim' },
  debian: {
    packages: ['barman', 'rsync', 'python3-lz4', 'python3-zstandard', 'bzip2', 'lz4', 'xz-utils', 'zstd'],
  },
};

/** Its settings are not in that folder, and a restore needs none of them. */
const CONFIGURE = `cat >/tmp/barman.conf <<END
[barman]
barman_user = root
barman_home = /tmp
log_file = /tmp/barman.log
[drill]
backup_directory = $BACKUP
backup_method = postgres
conninfo = host=/nowhere
archiver = on
streaming_archiver = on
END
mkdir -p "$BACKUP/incoming" "$BACKUP/streaming" "$BACKUP/errors"`;

/**
 * Without a timeline, Barman leaves out all WAL after a failover. What it has received last is still in `incoming` and `streaming`, the
 * newest file only in part. It disables `archive_command`, which would leave the restored server without an archive.
 */
const RESTORE = `${BEFORE_RESTORE}
${CONFIGURE}
barman --config /tmp/barman.conf recover --no-get-wal \${TIMELINE:+--target-tli "$TIMELINE"} drill "$SET" "$DATA" >/dev/null
find "$DATA/pg_wal" "$DATA/barman_wal" -maxdepth 1 -type f -exec mv -t "${WAL}" {} + 2>/dev/null || true
sed -i '/^\\(restore_command\\|recovery_end_command\\|recovery_target_timeline\\)/d' "$DATA/postgresql.auto.conf"
find "$DATA" -maxdepth 1 -type f -name 'postgresql*.conf' -exec sed -i '/^#BARMAN#\\s*archive_command\\b/{s/^#BARMAN#//;n;d}' {} +
rm -rf "$DATA/barman_wal" "${WAL}"/*.partial
for file in "$BACKUP"/streaming/*.partial; do
  if [ -f "$file" ]; then cp "$file" "$DATA/pg_wal/$(basename "$file" .partial)"; fi
done
${AFTER_RESTORE}`;

const WAL_FOLDERS = ['wals', 'incoming', 'streaming'];
const LIST = `cd "$BACKUP" && find ${WAL_FOLDERS.join(' ')} -type f 2>/dev/null; true`;
const FETCH = `${CONFIGURE}
barman --config /tmp/barman.conf get-wal --partial drill "$NAME" >"$FILE"`;

/** Prints the id of each backup that Barman can restore, with the segment and the position of its end. */
const LIST_BACKUPS = `cd "$BACKUP"
for info in $(grep -lsxE 'status=(DONE|WAITING_FOR_WALS)' base/*/backup.info meta/*-backup.info); do
  id=\${info#*/}
  echo "\${id%?backup.info}" $(sed -n 's/^end_wal=//p' "$info") $(sed -n 's/^end_xlog=//p' "$info")
done | sort`;

const readBackups = (listed: string): BaseBackup[] =>
  Array.from(listed.matchAll(/^(\S+) (\w{24}) (\w+\/\w+)$/gm), ([, id = '', segment = '', lsn = '']) => ({
    id,
    timeline: timelineOf(segment),
    lsn,
  }));

export const BARMAN: Tool = {
  name: 'barman',
  needs: 'stopped',
  helper: IMAGE,
  async inspect(backup) {
    const paths = Array.from(backup.entries, ({ path }) => path);
    const wal = paths.filter((path) => WAL_FOLDERS.some((folder) => path.startsWith(`${folder}/`)));
    await chooseTimeline(openStoredWal(backup, wal), backup.timeline);
  },
  async restore(restoring) {
    const { copy, run } = restoring;
    const folder = await findPostgresFolder(restoring);
    await copy();
    const image = IMAGE.role;
    const paths = (await run({ command: LIST, image })).split('\n');
    const wal = openCopiedWal(restoring, paths, { command: FETCH, image });
    const target = await chooseTimeline(wal, restoring.timeline);
    const choice =
      target === 'latest'
        ? { SET: 'latest', TIMELINE: '' }
        : {
            SET: newestOn(target, readBackups(await run({ command: LIST_BACKUPS, image }))).id,
            TIMELINE: String(target.timeline),
          };
    await run({ command: RESTORE, env: { DATA: folder.path, OWNER: folder.owner, ...choice }, image });
    await replayWal(restoring, folder, target);
  },
};
