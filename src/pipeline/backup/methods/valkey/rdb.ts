// Valkey or Redis as one file: a snapshot that the server writes.
import { posix } from 'node:path';
import type { Method } from '../../../../model/method.ts';
import { seconds } from '../../../../support/clock.ts';
import { retryWhile } from '../../../../support/poll.ts';
import { step } from '../../../../support/trace.ts';
import { fillDirectory, writeTo } from '../../../../lab/containers/data-directory.ts';
import { execInTask, waitForServer } from '../../../../lab/containers/task.ts';
import { operatorContainerCommand } from '../../../../lab/containers/operator-command.ts';
import type { Volume } from '../../../../lab/containers/volume.ts';
import {
  WRITE_LIMIT,
  type KeyValueService,
  type ServiceClient,
} from '../../../../databases/valkey/client.ts';
import {
  countContents,
  withoutWrites,
  type KeyValueContents,
} from '../../../../databases/valkey/contents.ts';
import { DATA_ONLY, defineKeyValueMethod } from './define-key-value-method.ts';
import type { LoadedKeys } from '../../../../databases/valkey/load.ts';
import type { ServerDescription } from '../../../../databases/valkey/server.ts';

const RDB = 'dump.rdb';

/**
 * Has the running server write a snapshot. Restores into the volume that the service is going to use, before it starts.
 *
 * The restore loads the snapshot into a temporary server without a network, and compares its keys with the counts of
 * the backup. Keys that have expired since are not restored. The backup warns if `appendonly` was changed on the
 * running server, because the server would read other files after a restart.
 *
 * It restores all databases, expiry times and function libraries, and any ACL or configuration file in the data
 * directory. The backup blocks writes for a few milliseconds, and needs memory for all data that changes meanwhile.
 * After a failed snapshot, a server with the `save` setting rejects writes (`stop-writes-on-bgsave-error`). The backup
 * fails if the server is empty, is a member of a cluster, or uses modules that are not in its image.
 */
export const valkeyRdb = (): Method<KeyValueService, Volume, LoadedKeys> =>
  defineKeyValueMethod({
    name: 'valkey rdb',
    limits: [
      { sentence: 'anything written after the snapshot began' },
      DATA_ONLY,
      {
        sentence:
          'the whole snapshot, if you restore it into an older server version than the one that wrote it',
      },
    ],
    stores: 'no',

    async backup({ client, server }, artifact) {
      const contents = await step('write a snapshot', () => saveSnapshot(client));
      // The server replaces the file by renaming another one. An open file stays complete.
      await execInTask(client.task, ['cat', `${server.dir}/${server.dbfilename}`], {
        read: (stdout) => artifact.put(RDB, stdout),
        code: 'no-snapshot',
      });
      return { contents };
    },

    async restore(artifact, volume) {
      const { metadata } = artifact;
      await step(
        'write the snapshot',
        () => fillDirectory(volume, metadata, artifact.open(RDB), writeTo(metadata.dbfilename)),
        operatorContainerCommand(volume, {
          at: '/volume',
          image: metadata.image,
          argv: ['sh', '-c', writeScript(metadata)],
          input: RDB,
        }),
      );
    },
  });

/** What an operator types: the file belongs to the server, as does the directory, in which it writes. */
function writeScript({ path, dbfilename, owner }: ServerDescription): string {
  const directory = posix.join('/volume', path);
  return `mkdir -p ${directory} && cat >${directory}/${dbfilename} && chown -R ${owner} ${directory}`;
}

/** Returns what the snapshot has. */
async function saveSnapshot(client: ServiceClient): Promise<KeyValueContents> {
  const { rdb_saves: before = '0' } = await client.info('persistence');
  const contents = await beginSnapshot(client);
  await waitForServer(
    client.task,
    'the snapshot',
    async () => {
      const { rdb_bgsave_in_progress, rdb_last_bgsave_status, rdb_saves } = await client.info('persistence');
      if (rdb_bgsave_in_progress !== '0') return { notYet: 'the server is writing it' };
      // LASTSAVE has a precision of one second: two snapshots within a second look like none.
      return rdb_last_bgsave_status === 'ok' && Number(rdb_saves) > Number(before)
        ? { done: true }
        : { giveUp: `the server's last save ended with status ${rdb_last_bgsave_status}` };
    },
    { limit: WRITE_LIMIT, code: 'save-failed' },
  );
  return contents;
}

/** How long a server may refuse a snapshot because it is writing something else. */
const BUSY_LIMIT = seconds(60);

/** Begins a snapshot, which has the data of this moment. */
const beginSnapshot = (client: ServiceClient): Promise<KeyValueContents> =>
  retryWhile(
    'the server to accept BGSAVE',
    () =>
      withoutWrites(client, async () => {
        const { contents } = await countContents(client);
        await client.send(['BGSAVE']);
        return contents;
      }),
    ({ message }) => /in progress|child/i.test(message),
    { limit: BUSY_LIMIT, blame: 'finding' },
  );
