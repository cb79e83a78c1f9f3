// A dump that its job has packed into a tar of its own.
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { pack } from 'tar-stream';
import { expect, test } from 'vitest';
import { openPackedDump } from '../../../../src/databases/common/dump-in-tar.ts';

const SQL = `-- MariaDB dump 10.19\n${'INSERT INTO posts VALUES (1);\n'.repeat(5000)}-- Dump completed\n`;

async function tar(files: Readonly<Record<string, string | Buffer>>): Promise<Buffer> {
  const packed = pack();
  packed.entry({ name: './', type: 'directory' });
  for (const [name, content] of Object.entries(files)) packed.entry({ name }, content);
  packed.finalize();
  return buffer(packed);
}

const open = (bytes: Buffer) => openPackedDump(Readable.from([bytes]), '/db.tgz');

test.for([
  ['as SQL', { 'blog_2026-12-20.sql': SQL }],
  ['compressed once more', { 'blog.sql.gz': gzipSync(SQL) }],
  ['in a folder with a long name', { [`${'very-'.repeat(30)}long/blog.sql`]: SQL }],
] as const)('is opened: %s', async ([, files]) => {
  const dump = await open(gzipSync(await tar(files)));
  expect(dump.kind).toBe('sql');
  expect(await text(dump.stream)).toBe(SQL);
});

test('is not guessed among several', async () => {
  const { stream } = await open(await tar({ 'blog.sql': SQL, 'shop.sql': SQL }));
  await expect(text(stream)).rejects.toMatchObject({
    blame: 'usage',
    message:
      "/db.tgz is a tar archive with several files (blog.sql, shop.sql), so swarm-drill can't tell which one to load",
  });
});

test('is a finding if it is cut off', async () => {
  const packed = await tar({ 'blog.sql': SQL });
  const { stream } = await open(packed.subarray(0, packed.length / 2));
  await expect(text(stream)).rejects.toMatchObject({ code: 'damaged-dump', blame: 'finding' });
});

test('is a finding if the tar is cut off after it, where further dumps may have been', async () => {
  const { stream } = await open((await tar({ 'blog.sql': SQL })).subarray(0, -1024));
  await expect(text(stream)).rejects.toMatchObject({ code: 'damaged-dump', blame: 'finding' });
});

test('leaves a folder of pg_dump as it is', async () => {
  const folder = await tar({ 'shop/toc.dat': 'PGDMP', 'shop/3456.dat': '1' });
  expect((await open(folder)).kind).toBe('tar');
});
