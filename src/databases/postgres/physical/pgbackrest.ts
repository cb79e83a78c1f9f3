// Postgres, from a repository of pgBackRest: its newest backup, and all WAL since.
import type { ImageRecipe } from '../../../lab/lab.ts';
import { usage } from '../../../support/errors.ts';
import type { Tool } from '../../tool.ts';
import { AFTER_RESTORE, BEFORE_RESTORE, findPostgresFolder, replayWal, WAL } from './replay-wal.ts';

const IMAGE: ImageRecipe = {
  role: 'pgbackrest',
  registry: { base: 'debian:trixie-slim' },
  debian: { packages: ['pgbackrest'] },
};

/** The settings that the service mounts count for the passphrase. Where the repository is, they don't say here. */
const RESTORE = `${BEFORE_RESTORE}
tool() {
  pgbackrest --stanza="$STANZA" --repo=1 --repo1-type=posix --repo1-path="$BACKUP" --reset-repo1-host --reset-pg1-host --pg1-path="$DATA" \\
    --log-level-console=off --log-level-stderr=error --log-level-file=off --lock-path=/tmp "$@"
}
tool restore --type=none --no-delta --process-max="$(nproc)"
first=$(sed -n 's/^START WAL LOCATION: .*(file \\(.*\\))/\\1/p' "$DATA/backup_label")
archive=$(ls -dv "$BACKUP/archive/$STANZA"/*/ | tail -n 1)
find "$archive" -type f -printf '%f\\n' | sed -n 's/^\\([0-9A-F]\\{24\\}\\)-.*/\\1/p; /\\.history$/p' | sort -u | while read -r name; do
  case $name in *.history) ;; *) [ "$(printf '%s\\n' "$name" "$first" | sort | head -n 1)" = "$first" ] || continue ;; esac
  tool archive-get --no-archive-async "$name" "${WAL}/$name" || { echo "ERROR: [000]: the WAL file $name can't be read" >&2; exit 1; }
done
${AFTER_RESTORE}`;

export const PGBACKREST: Tool = {
  name: 'pgbackrest',
  needs: 'stopped',
  helper: IMAGE,
  async restore(restoring) {
    const { path, into, copy, run } = restoring;
    const folder = await findPostgresFolder(restoring);
    await copy();
    const listed = await run({ command: 'ls "$BACKUP/backup" 2>/dev/null; true', image: IMAGE.role });
    const stanzas = listed.split('\n').filter(Boolean);
    const stanza = into ?? (stanzas.length === 1 ? stanzas[0] : undefined);
    if (stanza === undefined || !stanzas.includes(stanza))
      throw usage(
        `${path} ${stanzas.length === 0 ? 'is not a pgBackRest repository' : `has the stanzas ${stanzas.join(', ')}, but the drill file selects none of them`}`,
        stanzas.length === 0
          ? 'In the drill file, set `pgbackrest` to the directory that contains `archive` and `backup`.'
          : 'In the drill file, name the stanza to restore: `{ pgbackrest: <directory>, stanza: <name> }`.',
      );
    const env = { STANZA: stanza, DATA: folder.path, OWNER: folder.owner };
    await run({ command: RESTORE, env, image: IMAGE.role });
    await replayWal(restoring, folder);
  },
};
