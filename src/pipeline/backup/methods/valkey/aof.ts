// Valkey or Redis as its append-only files: base, increments and the manifest that names them, copied as one set, and again if the server has
// rewritten them meanwhile.
import { posix } from 'node:path';
import { Readable } from 'node:stream';
import type { Method } from '../../../../model/method.ts';
import { DrillError, finding } from '../../../../support/errors.ts';
import { step } from '../../../../support/trace.ts';
import { packFiles, unpackInto } from '../../../../lab/containers/data-directory.ts';
import { execInTask, waitForServer } from '../../../../lab/containers/task.ts';
import { runInVolume, type Volume } from '../../../../lab/containers/volume.ts';
import { DATA_ONLY, defineKeyValueMethod } from './define-key-value-method.ts';
import type { LoadedKeys } from '../../../../databases/valkey/load.ts';
import type { KeyValueService, ServiceClient } from '../../../../databases/valkey/client.ts';
import { countContents, PAUSE_LIMIT, withoutWrites } from '../../../../databases/valkey/contents.ts';
import type { Held } from '../../../../databases/valkey/server.ts';

const AOF = 'aof.tar';
const MOVED = 'aof-moved';
/** A server rewrites its AOF by itself only when it has doubled. */
const ATTEMPTS = 3;

/**
 * Copies the append-only files of the running server. Restores into the volume that the service is going to use, before
 * it starts.
 *
 * The files can be many times larger than a snapshot. If the server rewrites them during the copy, the method starts
 * again, at most twice. Otherwise it works like `valkeyRdb`.
 */
export const valkeyAof = (): Method<KeyValueService, Volume, LoadedKeys> =>
  defineKeyValueMethod({
    name: 'valkey aof',
    limits: [
      { sentence: 'anything written after the AOF files were read' },
      DATA_ONLY,
      {
        sentence:
          'the single-file AOF of servers before version 7: this method supports only the multi-file AOF of version 7 and newer',
      },
    ],
    stores: 'yes',

    async backup({ client, server, volume }, { put }) {
      const { task } = client;
      const { dir, path, appendonly, appenddirname, appendfilename } = server;
      if (appendonly !== 'yes')
        throw finding(`${task.service}: the server keeps no AOF (appendonly is ${appendonly})`, {
          code: 'aof-off',
          hint: 'Start the server with `appendonly yes`, or back up an RDB snapshot with `methods.valkeyRdb()` instead.',
        });
      const manifest = `${appenddirname}/${appendfilename}.manifest`;
      const readManifest = async (): Promise<string> =>
        (await execInTask(task, ['cat', `${dir}/${manifest}`], { code: 'no-manifest' })).output;

      const copy = async (): Promise<Held> => {
        const before = await readManifest();
        const set = parseManifest(before);
        const held = await step('find the end of the set', () =>
          countToEnd(client, `${dir}/${appenddirname}`, set),
        );
        /** A stream that fails is not stored. */
        async function* unlessRewritten(tar: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
          yield* tar;
          if ((await readManifest()) !== before)
            throw finding(`${task.service}: the AOF was rewritten while it was copied`, {
              code: MOVED,
              hint: 'The BGREWRITEAOF command rewrites the append-only file (AOF). Find the client that sends this command, and repeat the backup while that client is not sending it.',
            });
        }
        const store = (tar: Readable): Promise<void> =>
          put(AOF, Readable.from(unlessRewritten(tar), { objectMode: false }));
        const files = [manifest, ...set.map(({ name }) => `${appenddirname}/${name}`)];
        await step('copy the set', () => packFiles(volume, path, files, store, true));
        return held;
      };
      for (let left = ATTEMPTS; ; left--)
        try {
          return await copy();
        } catch (error) {
          if (left === 1 || !(error instanceof DrillError && error.code === MOVED)) throw error;
        }
    },

    async restore(artifact, volume) {
      const { metadata } = artifact;
      await unpackInto(volume, metadata, artifact, AOF);
      if (!metadata.end) return;
      const { file, bytes } = metadata.end;
      // What was written after the moment of the backup.
      const path = posix.join('/volume', metadata.path, metadata.appenddirname, file);
      await runInVolume(volume, '/volume', ['truncate', '-s', String(bytes), path], 'truncate-failed');
    },
  });

/**
 * Parses the manifest's lines: `file appendonly.aof.1.base.rdb seq 1 type b`, names quoted where necessary. The type `b` is a base, `i` an
 * increment, `h` one that was replaced and is not loaded.
 */
export const parseManifest = (manifest: string): { name: string; type: string }[] =>
  [...manifest.matchAll(/^file (?:"((?:[^"\\]|\\.)+)"|(\S+)) seq \d+ type (\w)/gm)].map(
    ([, quoted, bare, type]) => ({ name: quoted ?? bare ?? '', type: type ?? '' }),
  );

/**
 * Counts the contents, and finds out where the last file ends at that moment, when the server has written everything to its files.
 * @param directory of the AOF in the container
 * @throws DrillError `aof-end` when the server does not write it to disk
 */
async function countToEnd(
  client: ServiceClient,
  directory: string,
  files: ReturnType<typeof parseManifest>,
): Promise<Held> {
  const file = files.findLast(({ type }) => type === 'i')?.name ?? '';
  return withoutWrites(client, async () => {
    const { contents } = await countContents(client);
    const isWritten = async () => {
      const { aof_buffer_length: buffered } = await client.info('persistence');
      return buffered === '0' ? { done: true } : { notYet: `${buffered} bytes are left` };
    };
    // A slow disk may delay a write by two seconds.
    await waitForServer(client.task, 'the server to write its AOF to disk', isWritten, {
      limit: PAUSE_LIMIT,
      code: 'aof-end',
    });
    const size = ['stat', '-c', '%s', `${directory}/${file}`];
    const { output } = await execInTask(client.task, size, { code: 'no-aof' });
    return { contents, end: { file, bytes: Number(output) } };
  });
}
