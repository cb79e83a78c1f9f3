// Which dumps bring their own tables, and need a database without those of the image.
import { Readable } from 'node:stream';
import { gzipSync } from 'node:zlib';
import { expect, test } from 'vitest';
import { createsTables } from '../../../../src/pipeline/restore/load-dumps.ts';

const HEAD = "--\n-- PostgreSQL database dump\n--\n\nSET client_encoding = 'UTF8';\n";
const TABLE = 'CREATE TABLE public.orders (id integer);\n';
const ROWS = 'COPY public.orders (id) FROM stdin;\n1\n\\.\n';
const FUNCTION = "CREATE FUNCTION f() RETURNS void AS 'INSERT INTO orders VALUES (1)' LANGUAGE sql;\n";

test.for<[string, string | Buffer, boolean]>([
  ['a whole one', HEAD + FUNCTION + TABLE + ROWS, true],
  ['a compressed one', gzipSync(HEAD + TABLE + ROWS), true],
  ['an archive', `PGDMP\x01\x0e\x00${'\0'.repeat(2000)}${TABLE}\0${ROWS}`, true],
  ['one of rows alone, of which some speak of tables', `${HEAD}${ROWS}${TABLE}`, false],
  ['one without either', HEAD, false],
])('%s', async ([, dump, expected]) => {
  // In pieces, of which the words lie across two.
  const bytes = Buffer.from(dump);
  const pieces = Array.from({ length: Math.ceil(bytes.length / 7) }, (_, index) =>
    bytes.subarray(7 * index, 7 * index + 7),
  );
  const open = async () => Readable.from(pieces, { objectMode: false });
  expect(await createsTables({ path: 'shop.dump', open })).toBe(expected);
});
