// Replays archived WAL in a server that only this program can connect to, and compares where it stopped with what was expected.
import { posix } from 'node:path';
import { finding, reasonOf } from '../../../../../support/errors.ts';
import { commandLine } from '../../../../../support/program/shell.ts';
import { withSidecarServer } from '../../../../../lab/containers/sidecar.ts';
import type { Volume } from '../../../../../lab/containers/volume.ts';
import type { BaseBackupMetadata } from '../base-backup.ts';
import type { RestoredWal } from '../wal-archive.ts';
import {
  formatPosition,
  reachesLsn,
  segmentBefore,
  utcText,
  type WalPosition,
} from '../../../../../databases/postgres/wal-position.ts';
import { keepForArchive } from '../../../../../databases/postgres/keep-for-archive.ts';
import type { WalCoverage } from './coverage.ts';
import { NO_TARGET, recoverySetting, type RecoveryTarget } from './recovery-target.ts';
import { lastPosition } from './require-coverage.ts';

/** The volume to recover into, and the point in time. */
export interface PointInTimeTarget extends Volume {
  /** The volume on the same node with the archived WAL. */
  readonly archive: string;
  /** What the restores of the WAL returned. Empty when the archive itself was not lost, or there is no WAL. */
  readonly wal: readonly RestoredWal[];
  /** The archive's directory in its volume, relative to the root. Default: that of `wal`. */
  readonly archivePath?: string;
  /**
   * A time with its zone, `2026-11-23T02:15:07.123456Z`; `base`, the end of the base backup; or `latest`, the end of the archived WAL,
   * which must be all of `wal`.
   */
  readonly to: string;
}

/** How far the recovery got. */
export interface PointInTimeResult {
  /** When the last transaction that was recovered ended. Undefined when nothing was written after the base backup. */
  readonly lastTransaction: string | undefined;
  /** The position up to which WAL was replayed. That of the base backup when nothing follows it. */
  readonly end: WalPosition;
}

/** Of a server in a container without a network. */
const PORT = '5432';

/**
 * For a server that only this program can connect to. It is promoted when it has reached its target. Settings of the data directory that
 * would lead elsewhere are overridden: its port, where its log goes, and what it runs or waits for during recovery.
 */
const START = `
  echo 'local all all trust' >/tmp/hba.conf && touch "$1/recovery.signal" && rm -f "$1/standby.signal" &&
  export ARCHIVE=$2 data=$1 && shift 2 &&
  exec postgres -D "$data" "$@" -c data_directory="$data" -c hba_file=/tmp/hba.conf -c port=${PORT} \\
    -c unix_socket_directories=/tmp -c listen_addresses= -c logging_collector=off -c log_destination=stderr \\
    -c hot_standby=off ${keepForArchive('"$data"')} -c restore_command='cp "$ARCHIVE/%f" "%p"' \\
    -c archive_cleanup_command= -c recovery_end_command= \\
    -c recovery_target_timeline=current -c recovery_target_action=promote`;

const REPLAYED = `SELECT pg_last_wal_replay_lsn(), ${utcText('pg_last_xact_replay_timestamp()')}`;

/** At the very end of the WAL no commit follows that would show the server that a time is reached. */
const targetSettings = (target: RecoveryTarget, { passesTarget }: WalCoverage): string[] => {
  const stop = target === 'base' || passesTarget ? recoverySetting(target) : undefined;
  return [...NO_TARGET, ...(stop === undefined ? [] : [stop])];
};

/** Returns what an operator types for `replayWal`: a server for a single user, which ends after the recovery as it has no input. */
export function replayCommand(
  { name, archive, archivePath }: ReplayVolumes,
  { image, owner, path }: BaseBackupMetadata,
  target: RecoveryTarget,
  coverage: WalCoverage,
): string {
  const directory = posix.join('/volume', path);
  const settings = [
    `restore_command="cp ${posix.join('/archive', archivePath, '%f')} %p"`,
    ...targetSettings(target, coverage),
    // Such a server has no archiver. It only marks the new timeline's files, which the service then archives.
    ...['recovery_target_action=promote', 'archive_mode=on'],
  ].map((setting) => `-c ${setting}`);
  const script = `touch ${directory}/recovery.signal && postgres --single -D ${directory} ${settings.join(' ')} template1`;
  const volumes = ['-v', `${name}:/volume`, '-v', `${archive}:/archive:ro`];
  return commandLine(['docker', 'run', '--rm', '--user', owner, ...volumes, image, 'sh', '-c', script]);
}

type ReplayVolumes = PointInTimeTarget & { readonly archivePath: string };

/** Returns how far it got. @throws DrillError `recovery-failed`, `other-time`, `other-position` */
export async function replayWal(
  volume: ReplayVolumes,
  base: BaseBackupMetadata,
  target: RecoveryTarget,
  coverage: WalCoverage,
): Promise<PointInTimeResult> {
  const { image, owner, path, user } = base;
  const stop = targetSettings(target, coverage).flatMap((one) => ['-c', one]);
  const server = {
    image,
    user: owner,
    argv: ['sh', '-c', START, 'sh', `/volume/${path}`, `/archive/${volume.archivePath}`, ...stop],
    volumes: { [volume.name]: '/volume', [volume.archive]: '/archive:ro' },
    signal: 'SIGINT',
    code: 'recovery-failed',
  };
  const connect = ['-h', '/tmp', '-p', PORT, '-U', user, '-d', 'template1'];
  const psql = ['psql', '-XAtq', ...connect, '-c', REPLAYED];
  return withSidecarServer(volume.node, server, async ({ run, until }) => {
    const output = await until('the end of recovery', () =>
      run(psql).then(
        (done) => ({ done: done.trim() }),
        (error: unknown) => ({ notYet: reasonOf(error) }),
      ),
    );
    const [lsn = '', time = ''] = output.split('|');
    const end = { timeline: base.end.timeline, lsn };
    const { upToTarget } = coverage;
    // Without a transaction in the archived WAL, the last one is of the base backup.
    if (upToTarget === undefined ? time > base.ended : time !== upToTarget)
      throw finding(
        `recovery: stopped at the wrong transaction (expected ${upToTarget ?? base.ended}, got ${time || 'the end of the base backup'})`,
        { code: 'other-time', node: volume.node.name },
      );
    const wanted = target === 'latest' ? lastPosition(volume.wal, base) : base.end;
    const isBeyondBase = target === 'base' && segmentBefore(end, base.segmentBytes) > base.lastSegment;
    if (isBeyondBase || !reachesLsn(lsn, wanted.lsn))
      throw finding(
        `recovery: stopped too ${isBeyondBase ? 'late' : 'early'} (expected ${formatPosition(wanted)}, got ${formatPosition(end)})`,
        { code: 'other-position', node: volume.node.name },
      );
    return { lastTransaction: time || undefined, end };
  });
}
