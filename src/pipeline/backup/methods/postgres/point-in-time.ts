// Postgres as it was at a given time: a base backup, and archived WAL replayed up to that time. Whether the WAL covers the time is
// checked first; where the server really stopped is compared before the service may start.
import type { Method } from '../../../../model/method.ts';
import { usage } from '../../../../support/errors.ts';
import { step, operatorCommand } from '../../../../support/trace.ts';
import type { Kept } from '../../../../lab/vault/vault.ts';
import { defineMethod } from '../define.ts';
import { restoreIntoEmptyVolume } from '../../../../lab/containers/empty-volume.ts';
import type { Volume } from '../../../../lab/containers/volume.ts';
import { BASE_BACKUP_LIMITS, takeBaseBackup, unpackBaseBackup } from './base-backup.ts';
import { parseTarget } from './wal/recovery-target.ts';
import type { PostgresService } from '../../../../databases/postgres/server.ts';
import { requireCoverage, requireOneArchive } from './wal/require-coverage.ts';
import type { RestoredWal } from './wal-archive.ts';
import { readWalCoverage } from './wal/coverage.ts';
import { type PointInTimeResult, type PointInTimeTarget, replayCommand, replayWal } from './wal/replay.ts';

/**
 * Copies a running server, and recovers it to a point in time with the WAL of `postgresWalArchive`.
 *
 * If the archive's volume survived, recover from it directly: `base.restoreInto({ swarm, node, name: 'shop_db',
 * archive: 'shop_backup', archivePath: 'wal', wal: [], to: 'latest' })`.
 *
 * A recovery times out after one hour, and can use only the settings and libraries in the image or the data directory.
 * If WAL is missing, the error gives the latest time that you can recover to. A failed restore empties the volume, so
 * that no server starts with older data than you asked for.
 */
export const postgresPointInTime = (): Method<PostgresService, PointInTimeTarget, PointInTimeResult> =>
  defineMethod({
    name: 'postgres point in time',
    limits: [
      {
        sentence:
          'any time outside the backed-up range: you can recover only to a time between the end of the base backup and the last backed-up WAL',
      },
      {
        sentence:
          'changes on a new timeline (Postgres starts one after a recovery or a failover): make a new base backup to cover them',
      },
      ...BASE_BACKUP_LIMITS,
    ],
    backup: takeBaseBackup,

    async restore(artifact, volume) {
      const { metadata } = artifact;
      const target = parseTarget(volume.to, metadata.ended);
      const { archive, wal } = volume;
      const restored = requireOneArchive(wal, archive, metadata);
      const archivePath = volume.archivePath ?? restored;
      const coverage = await step('check that the WAL covers the time', () =>
        readWalCoverage({ ...volume, name: archive }, archivePath, metadata, target),
      );
      requireCoverage(coverage, target, wal, metadata);
      const volumes = { ...volume, archivePath };
      return restoreIntoEmptyVolume(volume, metadata, async () => {
        await unpackBaseBackup(artifact, volume);
        return step(
          'replay the WAL',
          () => replayWal(volumes, metadata, target, coverage),
          operatorCommand(volume.node, replayCommand(volumes, metadata, target, coverage)),
        );
      });
    },
  });

/** Combines a base backup and all WAL that was backed up after it into one thing to restore into the volume of the database. */
export const combineWithWal = (
  base: Kept<PointInTimeTarget, PointInTimeResult>,
  wal: readonly Kept<Volume, RestoredWal>[],
  { archive, to }: Pick<PointInTimeTarget, 'archive' | 'to'>,
): Kept<Volume, PointInTimeResult> => ({
  name: `${base.name} to ${to}`,
  async restoreInto(volume) {
    if (archive === volume.name)
      throw usage(
        `the archived WAL can't be restored into "${archive}", because that is the database's data volume`,
        "In the drill's code, set the option `archive` of `combineWithWal` to a separate volume for the WAL.",
      );
    const restored: RestoredWal[] = [];
    for (const kept of wal) restored.push(await kept.restoreInto({ ...volume, name: archive }));
    return base.restoreInto({ ...volume, archive, wal: restored, to });
  },
});
