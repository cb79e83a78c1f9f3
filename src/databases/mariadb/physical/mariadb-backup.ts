// MariaDB, from a folder with backups of mariadb-backup. The program of the service's own image prepares them: it has to be of the same version.
import { COMPRESSION, DECOMPRESSING_CASES } from '../../../support/file-extensions.ts';
import type { Tool } from '../../tool.ts';
import { chainOf, readParts } from './increments.ts';
import { findServerFolder } from '../../common/server-folder.ts';

/** Unpacks streams, each into a folder beside it. Then prints what `readParts` reads. Before version 11.1, the files had other names. */
const LIST = `set -e
cd "$BACKUP"
find . -type f -regextype posix-extended -regex '.*[.](xb|xbstream|mb|mbstream|stream)(${COMPRESSION.replace('?:', '')})?' | while read -r file; do
  mkdir "$file.d"
  case $file in ${DECOMPRESSING_CASES} *) gzip -dcf "$file" ;; esac | mbstream -x -C "$file.d"
done
find . -name mariadb_backup_checkpoints -o -name xtrabackup_checkpoints | while read -r file; do
  folder=$(dirname "$file")
  [ -e "$folder/backup-my.cnf" ] || continue
  echo "part = \${folder#./}"
  cat "$file" "\${file%checkpoints}info"
done`;

const RESTORE = `set -e
cd "$BACKUP"
tool=$(command -v mariadb-backup || command -v mariabackup || echo mariadb-backup)
"$tool" --prepare --target-dir="$BACKUP/$FULL"
printf '%s' "$INCREMENTS" | while read -r one; do
  "$tool" --prepare --target-dir="$BACKUP/$FULL" --incremental-dir="$BACKUP/$one"
done
mkdir -p "$DATA"
find "$DATA" -mindepth 1 -delete
"$tool" --move-back --target-dir="$BACKUP/$FULL" --datadir="$DATA"
chown -R "$OWNER" "$DATA"`;

export const MARIADB_BACKUP: Tool = {
  name: 'mariadb-backup',
  needs: 'stopped',
  async restore(restoring) {
    const { copy, run } = restoring;
    const { path, owner } = await findServerFolder(restoring, { path: '/var/lib/mysql', user: 'mysql' });
    await copy();
    const listed = await run({ program: 'mbstream', command: LIST, user: '0:0' });
    const [full = '', ...increments] = chainOf(readParts(listed), restoring.path).map(({ name }) => name);
    const env = {
      FULL: full,
      INCREMENTS: increments.map((name) => `${name}\n`).join(''),
      DATA: path,
      OWNER: owner,
    };
    await run({ command: RESTORE, env, user: '0:0' });
  },
};
