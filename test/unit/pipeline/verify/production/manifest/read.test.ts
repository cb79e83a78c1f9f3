// Reading a manifest: complete and valid, or refused with a reason that quotes none of it.
import { Readable } from 'node:stream';
import { gunzipSync } from 'node:zlib';
import { expect, test, vi } from 'vitest';
import type { FileEntry } from '../../../../../../src/pipeline/verify/production/manifest/format.ts';
import { LIMITS } from '../../../../../../src/pipeline/verify/production/manifest/lines.ts';
import { readManifest } from '../../../../../../src/pipeline/verify/production/manifest/read.ts';
import { manifestBytes, volumeParts } from '../../../../../support/manifest-bytes.ts';

const read = (bytes: Buffer | string, limits = {}) =>
  readManifest(async () => Readable.from([Buffer.from(bytes)]), 'it', { ...LIMITS, ...limits });
const small = await manifestBytes(new Date(), {}, volumeParts('uploads', [['private/name', 1, 2]]));
const text = gunzipSync(small).toString();

test('returns the files of each mount repeatedly, from one read of the store', async () => {
  const many = Array.from({ length: 30_000 }, (_, index): FileEntry => [`ü\n€/${index}}],`, index, 5]);
  const lists: Record<string, FileEntry[]> = { many, none: [], one: [['', null, 1]] };
  const bytes = await manifestBytes(
    new Date(),
    {},
    Object.entries(lists).flatMap(([name, files]) => volumeParts(name, files)),
  );
  const open = vi.fn(async () => Readable.from([bytes]));
  const manifest = await readManifest(open, 'it');
  expect(manifest.mounts).toHaveLength(3);
  for (const mount of [...manifest.mounts.toReversed(), ...manifest.mounts]) {
    const files: FileEntry[] = [];
    for await (const batch of manifest.entries(mount)) files.push(...batch);
    expect(JSON.stringify(files)).toBe(JSON.stringify(lists[mount.source]));
  }
  expect(open).toHaveBeenCalledOnce();
});

test('reads plain JSON, and ignores fields of later versions', async () => {
  expect(await read(text.replace('"node"', '"later":1,"node"'))).toMatchObject({
    node: 'web-1',
    mounts: [{ files: 1 }],
  });
});

test('every truncation is damage', async () => {
  const cuts = [small, Buffer.from(text.slice(0, -2))].flatMap((bytes) =>
    Array.from(bytes, (_, length) => bytes.subarray(0, length)),
  );
  // One byte does not identify gzip.
  for (const cut of cuts.filter(({ length }) => length !== 1))
    await expect(read(cut)).rejects.toMatchObject({ code: 'manifest-damaged' });
});

test.for([
  ['a negative size', text.replace(',1,2]', ',-1,2]')],
  ['broken JSON', text.replace(',1,2]', ',x]')],
  ['a file outside a mount', text.replace(/.*"mount",.*\n/, '')],
  ['a mount without an end', text.replace(/.*"mount-end".*\n/, '')],
  ['two manifests in one file', text + text],
] as const)('refuses %s without quoting it', async ([, damaged]) => {
  await expect(read(damaged)).rejects.toThrow(/^it is truncated or damaged: record \d is invalid$/);
});

test("tells a newer format from an application's manifest", async () => {
  await expect(read(text.replace('manifest":2', 'manifest":3'))).rejects.toThrow('has the newer format 3');
  for (const other of ['{"name":"app"}', '[{"Config":"a.json"}]', '[]'])
    await expect(read(other)).rejects.toMatchObject({ code: 'no-manifest' });
});

test.for(Object.keys(LIMITS))('refuses a manifest beyond the limit "%s"', async (limit) => {
  await expect(read(small, { [limit]: 50 })).rejects.toThrow(/too large: the limit for .* is 50/);
});
