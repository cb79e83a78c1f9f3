// The manifests that releases since 0.3.0 recorded, and the nodes that their drills remembered.
import { createReadStream } from 'node:fs';
import { expect, test } from 'vitest';
import {
  manifestNodesFile,
  readManifestNodes,
} from '../../../../../../src/pipeline/verify/trends/manifest-nodes.ts';
import type { FileEntry } from '../../../../../../src/pipeline/verify/production/manifest/format.ts';
import { readManifest } from '../../../../../../src/pipeline/verify/production/manifest/read.ts';
import { sha256 } from '../../../../../../src/support/sha256.ts';
import { openReleasedProject, released } from '../../../../../support/released.ts';

const open = (path: string) => readManifest(async () => createReadStream(path), path);

test('a manifest of e35e4509 opens with its files, hashes, tables and definitions', async () => {
  await using shop = await openReleasedProject('e35e4509');
  const manifest = await open(shop.path('backup/manifest.json.gz'));
  const uploads = manifest.mounts.find(({ source }) => source === 'shop_uploads') ?? expect.fail();
  const files: FileEntry[] = [];
  for await (const batch of manifest.entries(uploads)) files.push(...batch);
  expect(files.map(([path]) => path).sort()).toEqual(['', '1.txt', '2.txt', 'notes.db']);
  expect(uploads.hashes).toHaveLength(2);
  expect(manifest.sqlite).toMatchObject([{ path: 'notes.db', tables: [{ name: 'notes', rows: 2 }] }]);
  const [server] = manifest.servers;
  expect(server?.databases[1]?.tables).toContainEqual({ name: 'public.orders', rows: 500, deleted: 0 });
  expect(server?.definitions).toContainEqual(
    expect.objectContaining({ database: 'shop', label: 'view', object: 'public.recent' }),
  );
});

test('an estimate of e35e4509 stays one', async () => {
  const { servers } = await open(released('e35e4509/estimated-manifest.json.gz'));
  expect(servers[0]?.databases[1]?.tables).toContainEqual(
    expect.objectContaining({ name: 'public.sessions', rows: 1, estimated: expect.any(String) }),
  );
});

test('a manifest of 5554c7c5 opens with its owners, symlinks, hashes and secret files', async () => {
  await using shop = await openReleasedProject('5554c7c5');
  const manifest = await open(shop.path('backup/manifest.json.gz'));
  const uploads = manifest.mounts.find(({ source }) => source === 'shop_uploads') ?? expect.fail();
  const files: FileEntry[] = [];
  for await (const batch of manifest.entries(uploads)) files.push(...batch);
  expect(files).toContainEqual(['2.txt', 13_893, expect.any(Number), [33, 33, 0o644]]);
  expect(files).toContainEqual(['latest.txt', 5, expect.any(Number), 'symlink']);
  expect(uploads.hashes).toContainEqual(['1.txt', sha256('picture one\n')]);
  expect(uploads.nonZero).toEqual(['api.key', 'notes.db']);
  expect(manifest.servers[0]?.databases[1]?.tables).toEqual([
    { name: 'public.orders', rows: 500, deleted: 0 },
  ]);
});

test('a manifest of 1405a5f3 opens with the directory and the rows that its backup lacks', async () => {
  await using shop = await openReleasedProject('1405a5f3');
  const manifest = await open(shop.path('backup/manifest.json.gz'));
  const uploads = manifest.mounts.find(({ source }) => source === 'shop_uploads') ?? expect.fail();
  const files = (await Array.fromAsync(manifest.entries(uploads))).flat();
  expect(files.filter(([path]) => path.startsWith('thumbnails/'))).toHaveLength(12);
  // Of a small file, it keeps only 8 bits of the hash.
  expect(uploads.checksums).toContainEqual(['1.txt', sha256('picture one\n').slice(0, 2)]);
  expect(manifest.servers[0]?.databases[1]?.tables).toContainEqual(
    expect.objectContaining({ name: 'public.events_2026', rows: 2000 }),
  );
});

test.for(['e35e4509', '5554c7c5', '1405a5f3'] as const)(
  'the nodes that had a manifest for %s are still expected',
  async (commit) => {
    await using shop = await openReleasedProject(commit);
    const file = manifestNodesFile(shop.path('reports'), 'shop');
    expect(await readManifestNodes(file)).toMatchObject({ nodes: ['new'] });
  },
);
