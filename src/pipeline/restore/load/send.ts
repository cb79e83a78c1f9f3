// Sends a backup to a program, and tests the compression of the same bytes: in `zcat | slapadd`, a file that was cut off can end with 0.
import { once } from 'node:events';
import { PassThrough, type Writable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { damagedDump } from '../../../databases/common/dump-format.ts';
import { decompressorFor, readStart } from '../../../support/program/decompress.ts';
import type { StoredItem } from '../../../sources/store.ts';

/**
 * Writes all of the file to `input`, also if the program ends before it has read everything.
 * @param running ends with the program
 * @param isOver whether a failure of the program says nothing about the file, so that the rest need not be read
 * @throws DrillError `damaged-dump` if the file can't be decompressed; what the store or the program fails with
 */
export async function sendBackup(
  item: Pick<StoredItem, 'open' | 'path'>,
  input: PassThrough,
  running: Promise<void>,
  isOver: (error: unknown) => boolean = () => false,
): Promise<void> {
  const { head, from } = await item
    .open()
    .then(readStart)
    .catch(async (error: unknown) => {
      input.destroy();
      await running.catch(() => undefined);
      throw error;
    });
  const decompress = decompressorFor(head.toString('latin1'));
  const test = new PassThrough();
  const tested = decompress ? finished(decompress(test).resume()) : undefined;
  tested?.catch(() => undefined);
  let isStopped = false;
  const ended = running.then(
    () => undefined,
    (error: unknown) => {
      isStopped = isOver(error);
      return { error };
    },
  );
  try {
    for await (const chunk of from(0) as AsyncIterable<Buffer>) {
      if (isStopped) break;
      await Promise.all([write(input, chunk), tested && write(test, chunk)]);
    }
  } catch (error) {
    input.destroy(error as Error);
    test.destroy();
    await ended;
    throw error;
  }
  input.end();
  test.end();
  if (!isStopped)
    await tested?.catch((cause: unknown) => {
      throw damagedDump(item.path, cause);
    });
  const failed = await ended;
  if (failed) throw failed.error;
}

/** Waits until there is room for more. What is closed gets nothing. */
async function write(to: Writable, chunk: Buffer): Promise<void> {
  if (to.destroyed || to.writableEnded || to.write(chunk)) return;
  const over = new AbortController();
  const { signal } = over;
  await Promise.race([once(to, 'drain', { signal }), once(to, 'close', { signal })]).catch(() => undefined);
  over.abort();
}
