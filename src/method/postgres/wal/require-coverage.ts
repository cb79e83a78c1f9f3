// Refuses a recovery that archived WAL does not cover, before anything is restored.
import { finding, usage } from '../../../support/errors.ts';
import type { BaseBackupMetadata } from '../base-backup.ts';
import type { RecoveryTarget } from './recovery-target.ts';
import type { RestoredWal } from '../wal-archive.ts';
import type { WalCoverage } from './coverage.ts';
import {
  formatPosition,
  furthestOf,
  segmentBefore,
  type WalPosition,
} from '../../../databases/postgres/wal-position.ts';

/** Returns the last position that was backed up, in the base backup or in WAL. A recovery to `latest` must reach it. */
export const lastPosition = (wal: readonly RestoredWal[], base: BaseBackupMetadata): WalPosition =>
  furthestOf(base.end, ...wal.map(({ end }) => end));

const describePlace = (volume: string, path: string): string =>
  path === '' ? `the top directory of volume ${volume}` : `the directory ${path} in volume ${volume}`;

/**
 * Refuses WAL that was not restored for this recovery.
 * @returns the directory of the archive in its volume
 * @throws DrillError `usage` when it is in another volume or directory; `other-server`
 */
export function requireOneArchive(
  wal: readonly RestoredWal[],
  archive: string,
  base: BaseBackupMetadata,
): string {
  const [{ path } = { path: '' }] = wal;
  for (const one of wal) {
    if (one.volume !== archive || one.path !== path)
      throw usage(
        one.path === path
          ? `the archived WAL was restored into the volume ${one.volume}, but the recovery reads WAL from the volume ${archive}`
          : `archived WAL was restored to ${describePlace(one.volume, one.path)}, but the recovery reads only ${describePlace(archive, path)}`,
        one.path === path
          ? `Set the restore option \`archive\` to "${one.volume}", or restore the WAL into the volume ${archive}. All WAL must be in one volume.`
          : 'The WAL backups of this restore were made from different directories. Restore only WAL backups that have the same archive directory.',
      );
    if (one.server !== base.server)
      throw finding(
        `the archived WAL and the base backup come from different Postgres servers (system identifiers ${one.server} and ${base.server})`,
        {
          code: 'other-server',
          hint: 'In the restore, use only WAL backups that come from the same Postgres server as the base backup.',
        },
      );
  }
  return path;
}

/** Refuses a target that the WAL does not cover. @throws DrillError `wal-damaged`, `wal-gap`, `wal-ends`, `no-wal`, `other-timeline` */
export function requireCoverage(
  coverage: WalCoverage,
  target: RecoveryTarget,
  wal: readonly RestoredWal[],
  base: BaseBackupMetadata,
): void {
  if (target === 'latest') requireEnd(coverage, wal, base);
  else if (target !== 'base' && !coverage.passesTarget && target !== coverage.last)
    throw endsEarly(coverage, base, target);
}

/** The end of the WAL is the last position that was backed up, or what follows it in an archive that was not lost. */
function requireEnd(coverage: WalCoverage, wal: readonly RestoredWal[], base: BaseBackupMetadata): void {
  const { contiguous, unreachable, damage } = coverage;
  const wanted = lastPosition(wal, base);
  if (wal.length === 0 && contiguous.length === 0 && unreachable.length === 0)
    throw finding(
      `cannot recover to "latest": the restore has no archived WAL from after the end of the base backup (${base.ended})`,
      {
        code: 'no-wal',
        hint: 'Pass your WAL backups, made with `postgresWalArchive`, to `combineWithWal`. If you have none, set `to` to "base" to recover only to the end of the base backup.',
      },
    );
  if (wanted.timeline !== base.end.timeline)
    throw finding(
      `cannot recover to "latest": the base backup is on timeline ${base.end.timeline}, the archived WAL ends on timeline ${wanted.timeline}, and this backup method does not follow a timeline switch`,
      {
        code: 'other-timeline',
        hint: `Restore a base backup that was made on timeline ${wanted.timeline}, or set \`to\` to a time before the failover or recovery that ended timeline ${base.end.timeline}.`,
      },
    );
  const segment = segmentBefore(wanted, base.segmentBytes);
  const isReached = segment <= base.lastSegment || contiguous.includes(segment);
  if (!isReached || damage !== undefined || unreachable.length > 0)
    throw endsEarly(coverage, base, `${formatPosition(wanted)}, the last position that was backed up`);
}

function endsEarly(
  { contiguous, missing, unreachable, last, damage }: WalCoverage,
  base: BaseBackupMetadata,
  wanted: string,
) {
  // A time before the one that the base backup recorded is refused: the backup may have later transactions.
  const time = last !== undefined && last >= base.ended ? last : '';
  const gap = `before ${wanted}; recovery is possible up to ${time || 'the end of the base backup'}`;
  const possible = time ? `a time up to ${time}` : '"base" (the end of the base backup)';
  const hint = `Set \`to\` to ${possible}. Or find the missing WAL files and restore the WAL again.`;
  if (damage !== undefined)
    return finding(`archived WAL: damaged ${gap}`, { code: 'wal-damaged', output: damage, hint });
  if (unreachable.length > 0)
    return finding(
      `archived WAL: segment ${missing} is missing or truncated, so recovery would stop ${gap}`,
      {
        code: 'wal-gap',
        output: `later segments: ${unreachable.join(' ')}`,
        isOwnOutput: true,
        hint,
      },
    );
  return finding(
    `the archived WAL ends with segment ${contiguous.at(-1) ?? base.lastSegment}, so it stops ${gap}`,
    {
      code: 'wal-ends',
      hint: `Set \`to\` to ${possible}, or to "latest". To recover to a later time, restore a newer backup of the WAL.`,
    },
  );
}
