// The streams for a Node.js without zstd, next to the program `zstd`.
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { WITH_LIBRARIES } from '../../../../src/support/backports/zstd.ts';
import { toolOrUnproven } from '../../../support/tools.ts';
import { zstdOf } from '../../../support/zstd.ts';

const { createZstdCompress, createZstdDecompress } = WITH_LIBRARIES;
const compress = (bytes: Buffer) => buffer(Readable.from(piecesOf(bytes)).pipe(createZstdCompress()));
const decompress = (bytes: Buffer) => buffer(Readable.from(piecesOf(bytes)).pipe(createZstdDecompress()));
const program = (input: Buffer, ...args: string[]) =>
  execFileSync('zstd', args, { input, maxBuffer: Infinity });

/** As a log of raft: random where it is written, zeros up to its size. */
const LOG = Buffer.concat([randomBytes(700_000), Buffer.alloc(20_000_000), randomBytes(3)]);

/** In pieces that are no multiple of a block. */
function* piecesOf(bytes: Buffer, size = 50_021): Generator<Buffer> {
  for (let at = 0; at < bytes.length; at += size) yield bytes.subarray(at, at + size);
}

test.for([
  ['nothing', Buffer.alloc(0)],
  ['one byte', Buffer.from('x')],
  ['a log', LOG],
] as const)('each side reads what the other wrote: %s', async ([, bytes], context) => {
  toolOrUnproven(context, 'zstd', ['--version']);
  const written = await compress(bytes);
  expect(program(written, '--decompress').equals(bytes)).toBe(true);
  expect((await decompress(program(bytes))).equals(bytes)).toBe(true);
  expect(written.length).toBeLessThan(bytes.length / 2 + 1_000_000);
});

test('a stream that is truncated or damaged is an error', async () => {
  await expect(decompress(zstdOf(LOG).subarray(0, -1000))).rejects.toThrow('unexpected EOF');
  await expect(decompress(Buffer.from('no zstd at all'))).rejects.toThrow('invalid zstd data');
});

test('streams that are written at the same time stay apart, also after one that was given up', async () => {
  const givenUp = createZstdCompress();
  givenUp.write(randomBytes(300_000));
  const [one, other] = [randomBytes(500_000), randomBytes(400_000)];
  const written = Promise.all([compress(one), compress(other)]);
  await once(givenUp, 'readable');
  givenUp.destroy();
  const read = await Promise.all((await written).map(decompress));
  expect([read[0]?.equals(one), read[1]?.equals(other)]).toEqual([true, true]);
});

test('a small piece that stands for many zeros is unpacked only as fast as it is read', async () => {
  const MIB = 1024 * 1024;
  const stream = createZstdDecompress().end(
    Buffer.concat(Array.from({ length: 32 }, () => zstdOf(Buffer.alloc(8 * MIB)))),
  );
  await once(stream, 'readable');
  await sleep(50);
  expect(stream.readableLength).toBeLessThanOrEqual(64 * MIB);
  let bytes = 0;
  for await (const chunk of stream) bytes += (chunk as Buffer).length;
  expect(bytes).toBe(256 * MIB);
});
