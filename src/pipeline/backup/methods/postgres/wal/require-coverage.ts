// Refuses a recovery that archived WAL does not cover, before anything is restored.
import { finding, usage } from '../../../../../support/errors.ts';
import type { BaseBackupMetadata } from '../base-backup.ts';
import type { RecoveryTarget } from './recovery-target.ts';
import type { RestoredWal } from '../wal-archive.ts';
import type { WalCoverage } from './coverage.ts';
import {
  formatPosition,
  furthestOf,
  segmentBefore,
  type WalPosition,
} from '../../../../../databases/postgres/wal-position.ts';

/** Returns the last position that was backed up, in the base backup or in WAL. A recovery to `latest` must reach it. */
export const lastPosition = (wal: readonly RestoredWal[], base: BaseBackupMetadata): WalPosition =>
  furthestOf(base.end, ...wal.map(({ end }) => end));

const describePlace = (volume: string, path: string): string =>
  path === '' ? `the top directory of volume ${volume}` : `the subdirectory "${path}" of volume ${volume}`;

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
          : `the recovery can read WAL from only one directory, but the WAL backups were restored to two: ${describePlace(archive, path)}, and ${describePlace(one.volume, one.path)}`,
        one.path === path
          ? `In the drill's code, restore the WAL into the volume ${archive}. Or make the recovery read from ${one.volume}: pass \`archive: '${one.volume}'\` when you restore the base backup.`
          : "The WAL backups were made from different directories. In the drill's code, make all of them from one directory, by passing the same `archive` option to each WAL backup.",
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
        hint: 'In the drill\'s code, back up the WAL with `methods.postgresWalArchive()`, and restore it together with the base backup: `combineWithWal(base, [wal], …)`. To restore only the base backup, replace the recovery target "latest" with "base".',
      },
    );
  if (wanted.timeline !== base.end.timeline)
    throw finding(
      `cannot recover to "latest": the base backup is on timeline ${base.end.timeline}, the archived WAL ends on timeline ${wanted.timeline}, and this backup method does not follow a timeline switch`,
      {
        code: 'other-timeline',
        hint: `In the drill's code, restore a base backup that was made on timeline ${wanted.timeline}. Or change the recovery target (option \`to\` of \`combineWithWal\`): use a time before the failover or recovery that ended timeline ${base.end.timeline}.`,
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
  const possible = time ? `${time} or an earlier time` : '"base" (the end of the base backup)';
  const hint = `In the drill's code, change the recovery target (option \`to\` of \`combineWithWal\`). Use ${possible}. Or keep the target, and also restore a WAL backup that has intact copies of the affected segments.`;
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
      hint: `In the drill's code, change the recovery target (option \`to\` of \`combineWithWal\`). Use ${possible}, or "latest" for the end of the archived WAL. Or keep the target, and also restore a newer WAL backup.`,
    },
  );
}
