// Postgres' archived WAL: it extends a base backup to every point in time since. Backed up as often as one likes after one base.
import type { Method } from '../../../../model/method.ts';
import { seconds } from '../../../../support/clock.ts';
import { finding } from '../../../../support/errors.ts';
import { step } from '../../../../support/trace.ts';
import { findDataDirectory, packFiles, unpackInto } from '../../../../lab/containers/data-directory.ts';
import { createVolume } from '../../../../lab/containers/empty-volume.ts';
import { findTask, waitForServer } from '../../../../lab/containers/task.ts';
import { runInVolume, type Volume } from '../../../../lab/containers/volume.ts';
import { defineMethod } from '../define.ts';
import {
  connectTo,
  findServer,
  selectRow,
  type PostgresService,
  type PostgresServer,
} from '../../../../databases/postgres/server.ts';
import {
  isHistory,
  isSegment,
  type WalPosition,
  SEGMENT_BYTES,
  segmentBefore,
  SERVER_ID,
  SERVER_TIME,
  timelineOf,
} from '../../../../databases/postgres/wal-position.ts';

/** A server whose `archive_command` copies WAL into a volume. */
export interface PostgresArchive extends PostgresService {
  /** The directory in the container that `archive_command` copies to, e.g. `/archive`. */
  readonly archive: string;
  /** The first segment to back up, as `readWalPosition` returned it before an earlier backup. Default: everything in the archive. */
  readonly from?: string;
}

/** Returns the name of the segment that is being written. Read before a backup, it is where the next backup of the WAL begins. */
export async function readWalPosition(service: PostgresService): Promise<string> {
  const segment = 'pg_walfile_name(pg_current_wal_lsn())';
  return (await selectRow(await findServer(service), { segment })).segment;
}

const WAL = 'wal.tar';

/** WAL that was restored, for the recovery that replays it. */
export interface RestoredWal {
  /** The volume that it was restored into, and the archive's directory in it; empty for its root. */
  readonly volume: string;
  readonly path: string;
  /** Where it ends. */
  readonly end: WalPosition;
  /** Identifier of the server that wrote it. */
  readonly server: string;
}

/**
 * Backs up archived WAL. Restores into the volume of the archive; several artifacts may be restored into the same one.
 *
 * It closes the current segment and waits until that is archived, so you can recover to any time up to the backup. To
 * back up only new segments, call `readWalPosition` before one backup, and pass the result as `from` to the next. Pass
 * all backups to `combineWithWal`: they may overlap, but must have no gap.
 */
export const postgresWalArchive = (): Method<PostgresArchive, Volume, RestoredWal> =>
  defineMethod({
    name: 'postgres wal archive',
    limits: [
      {
        sentence:
          'a database without a base backup: archived WAL can be replayed only on top of a base backup',
      },
      { sentence: 'anything written after the WAL archive was backed up' },
    ],

    async backup(source, { put }) {
      const task = await findTask(source);
      const directory = await findDataDirectory(task, source.archive);
      const archived = await archiveSegment(await connectTo(task, source));
      const { last, segmentBytes } = archived;
      const volume = { swarm: source.swarm, node: task.node, name: directory.volume };
      const files = (await listArchive(volume, directory.path, segmentBytes)).filter(
        (name) => isHistory(name) || (name >= (source.from ?? '') && name <= last),
      );
      if (!files.includes(last))
        throw finding(
          `Postgres reports that it archived the WAL file ${last}, but that file is missing or incomplete in ${source.archive}`,
          {
            code: 'not-archived',
            node: task.node.name,
            hint: `Make the \`archive_command\` of the Postgres server copy each WAL file into ${source.archive}, and fail if the copy fails. If the command copies to another directory, pass that directory to \`vault.keep\` as the option \`archive\`, in the drill's code.`,
          },
        );
      await packFiles(volume, directory.path, files, (tar) => put(WAL, tar));
      return { ...directory, ...archived };
    },

    async restore(artifact, volume) {
      const { metadata } = artifact;
      const { path, end, server } = metadata;
      await createVolume(volume, metadata);
      await unpackInto(volume, metadata, artifact, WAL);
      return { volume: volume.name, path, end, server };
    },
  });

/** Returns the names of the complete files in an archive, sorted: segments of their full size, and histories. */
export async function listArchive(volume: Volume, path: string, segmentBytes: number): Promise<string[]> {
  const complete = ['(', '-size', `${segmentBytes}c`, '-o', '-name', '*.history', ')'];
  const files = [`/volume/${path}`, ...['-maxdepth', '1', '-type', 'f'], ...complete, '-printf', '%f\\n'];
  const found = await runInVolume(volume, '/volume:ro', ['find', ...files], 'archive-unreadable');
  const names = found.split('\n');
  return names.filter((name) => isSegment(name) || isHistory(name)).sort();
}

const ARCHIVER = { from: 'pg_stat_archiver' };
/** The archiver tries three times, then pauses for a minute. */
const TRIES = 3;

/** @returns where the archived WAL ends now @throws DrillError `archiving-off`, `not-archived` */
async function archiveSegment(server: PostgresServer) {
  const { failed: failedBefore, ...closed } = await step('close the segment', () => closeSegment(server));
  const { last } = closed;
  const columns = { archived: 'last_archived_wal', failed: 'failed_count', segment: 'last_failed_wal' };
  const isArchived = async () => {
    const { archived, failed, segment } = await selectRow(server, columns, ARCHIVER);
    if (archived >= last) return { done: true };
    const failures = Number(failed) - Number(failedBefore);
    return failures < TRIES
      ? { notYet: `the last archived one is ${archived || 'none'}` }
      : { giveUp: `archive_command failed ${failures} times for ${segment}` };
  };
  await step(`wait until ${last} is archived`, () =>
    waitForServer(server.task, `${last} in the archive`, isArchived, {
      limit: seconds(120),
      code: 'not-archived',
    }),
  );
  return closed;
}

/** Ends the current segment with a commit: a commit follows every time up to now, which makes all of them recovery targets. */
async function closeSegment(server: PostgresServer) {
  const columns = {
    mode: `current_setting('archive_mode')`,
    bytes: SEGMENT_BYTES,
    id: SERVER_ID,
    failed: 'failed_count',
  };
  const { mode, bytes, id, failed } = await selectRow(server, columns, ARCHIVER);
  if (mode === 'off')
    throw finding(
      `service ${server.service.service}: Postgres does not archive its WAL (archive_mode is off)`,
      {
        code: 'archiving-off',
        hint: 'Start the Postgres server with archive_mode=on, and with an archive_command that copies each WAL file into a volume other than the data volume.',
      },
    );
  const { until } = await selectRow(server, { until: SERVER_TIME, transaction: 'txid_current()' });
  const { walFile, lsn } = await selectRow(
    server,
    { walFile: 'pg_walfile_name(lsn)', lsn: 'lsn' },
    { from: 'pg_switch_wal() AS lsn' },
  );
  const end = { timeline: timelineOf(walFile), lsn };
  const segmentBytes = Number(bytes);
  return { until, last: segmentBefore(end, segmentBytes), end, segmentBytes, server: id, failed };
}
