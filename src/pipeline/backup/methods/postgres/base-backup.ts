// Postgres as a copy of the whole server: pg_basebackup while it runs, with the WAL that makes the copy consistent. A restore
// unpacks it into an empty volume, where Postgres' own pg_verifybackup compares every file.
import type { ArtifactReader, ArtifactWriter, Limit, Method } from '../../../../model/method.ts';
import { step } from '../../../../support/trace.ts';
import { findDataDirectory, unpackInto } from '../../../../lab/containers/data-directory.ts';
import { restoreIntoEmptyVolume } from '../../../../lab/containers/empty-volume.ts';
import { operatorContainerCommand } from '../../../../lab/containers/operator-command.ts';
import { outputOrThrow, runSidecar } from '../../../../lab/containers/sidecar.ts';
import { runInVolume, type Volume } from '../../../../lab/containers/volume.ts';
import { defineMethod } from '../define.ts';
import {
  findServer,
  runClient,
  selectRow,
  type PostgresService,
} from '../../../../databases/postgres/server.ts';
import {
  SEGMENT_BYTES,
  segmentBefore,
  SERVER_ID,
  SERVER_TIME,
  type WalPosition,
} from '../../../../databases/postgres/wal-position.ts';
import { readStandbyWarnings } from '../../../../databases/postgres/source-warnings.ts';

export type BaseBackupMetadata = Awaited<ReturnType<typeof takeBaseBackup>>;

/** Limits of every restore that begins with a base backup. */
export const BASE_BACKUP_LIMITS: readonly Limit[] = [
  { sentence: 'the rows of unlogged tables: these tables are restored empty' },
  { sentence: 'replication slots' },
  {
    sentence: 'tablespaces outside the data directory: if the server has such a tablespace, the backup fails',
  },
  {
    sentence:
      'the whole backup, if you restore it onto a different major version of Postgres or a different processor architecture',
  },
];

/**
 * Copies a running server with `pg_basebackup`. Restores into the volume that the service is going to use, before a
 * label lets it start there.
 *
 * If the backup fails with `requested WAL segment … has already been removed`, increase `wal_keep_size`.
 */
export const postgresBaseBackup = (): Method<PostgresService, Volume, void> =>
  defineMethod({
    name: 'postgres base backup',
    limits: [{ sentence: 'anything written after the backup ended' }, ...BASE_BACKUP_LIMITS],
    backup: takeBaseBackup,
    restore: (artifact, volume) =>
      restoreIntoEmptyVolume(volume, artifact.metadata, () => unpackBaseBackup(artifact, volume)),
  });

const BASE = 'base.tar';

/** WAL can't be streamed in parallel to a tar on standard output: it is fetched after the files. */
const COPY =
  'pg_basebackup --pgdata=- --format=tar --wal-method=fetch --checkpoint=fast --no-password --verbose';

/** @throws DrillError `not-running`, `no-volume`, `base-backup-failed`, `interrupted`; or what `put` throws */
export async function takeBaseBackup(service: PostgresService, { put }: ArtifactWriter) {
  const server = await findServer(service);
  const { data } = await selectRow(server, { data: `current_setting('data_directory')` });
  const directory = await findDataDirectory(server.task, data);
  const { stderr } = await runClient(server, COPY.split(' '), {
    read: (stdout) => put(BASE, stdout),
    code: 'base-backup-failed',
  });
  const end = parseEndPoint(stderr);
  const { standby, bytes, ...facts } = await selectRow(server, {
    // After the last transaction in the backup, by the server's clock. Later ones may have ended before it, too.
    ended: SERVER_TIME,
    standby: 'pg_is_in_recovery()',
    bytes: SEGMENT_BYTES,
    server: SERVER_ID,
  });
  const segmentBytes = Number(bytes);
  return {
    ...directory,
    ...facts,
    /** The superuser. */
    user: service.user,
    segmentBytes,
    /** Where the backup's own WAL ends, and the segment that has it. */
    end,
    lastSegment: segmentBefore(end, segmentBytes),
    standby: standby === 't',
    warnings: await readStandbyWarnings(server),
  };
}

/** Returns the position at which the backup's own WAL ends, which `pg_basebackup` prints on standard error. A standby can't be asked. */
function parseEndPoint(log: string): WalPosition {
  const [, timeline = ''] = / on timeline (\d+)/.exec(log) ?? [];
  const [, lsn = ''] = /end point: ([0-9A-F]+\/[0-9A-F]+)/.exec(log) ?? [];
  return { timeline: Number(timeline), lsn };
}

/**
 * Unpacks the base backup into a volume, and compares every file with the manifest that the server wrote.
 * @throws DrillError `tar-failed`, `base-damaged`
 */
export async function unpackBaseBackup(
  artifact: ArtifactReader<BaseBackupMetadata>,
  volume: Volume,
): Promise<void> {
  const { metadata } = artifact;
  const { image, owner, path } = metadata;
  const directory = `/volume/${path}`;
  await unpackInto(volume, metadata, artifact, BASE);
  const argv = ['pg_verifybackup', '--quiet', directory];
  const volumes = { [volume.name]: '/volume:ro' };
  const verified = await step(
    'pg_verifybackup',
    () => runSidecar(volume.node, { image, user: owner, argv, volumes }),
    operatorContainerCommand(volume, { at: '/volume:ro', image, argv }),
  );
  outputOrThrow('pg_verifybackup', volume.node, 'base-damaged', verified);
  if (metadata.standby) await promote(volume, directory);
}

/** A copy of a standby would wait for its primary, and take no write. */
async function promote(volume: Volume, directory: string): Promise<void> {
  const remove = ['rm', '-f', `${directory}/standby.signal`];
  await step(
    'let it start as a primary',
    () => runInVolume(volume, '/volume', remove, 'rm-failed'),
    operatorContainerCommand(volume, { at: '/volume', image: '<image with rm>', argv: remove }),
  );
}
