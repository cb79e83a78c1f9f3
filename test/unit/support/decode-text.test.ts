import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { expect, test } from 'vitest';
import { decodeText, streamAsUtf8 } from '../../../src/support/decode-text.ts';

const TEXT = 'city: Köln\nmood: 🙂\n';
const utf16 = (text: string): Buffer => Buffer.from(text, 'utf16le');

const SAVED = [
  ['UTF-8', Buffer.from(TEXT)],
  ['UTF-8 with a mark', Buffer.from(`\ufeff${TEXT}`)],
  ['UTF-16LE', utf16(`\ufeff${TEXT}`)],
  ['UTF-16BE', utf16(`\ufeff${TEXT}`).swap16()],
] as const;

/** In chunks that end inside characters. */
async function streamed(bytes: Buffer): Promise<Buffer> {
  const chunks = [...bytes].map((byte) => Buffer.of(byte));
  return buffer(await streamAsUtf8(Readable.from(chunks), 'seed.sql'));
}

test.for(SAVED)('reads %s', async ([, bytes]) => {
  expect(decodeText(bytes, 'a.yml')).toBe(TEXT);
  expect(await streamed(bytes)).toEqual(Buffer.from(TEXT));
});

test('keeps a replacement character that the file contains', () => {
  expect(decodeText(Buffer.from('# K\ufffdln\r\n'), 'a.yml')).toBe('# K\ufffdln\n');
});

test.for([
  ['Windows-1252', Buffer.from('a\r\nKöln', 'latin1'), 'a.yml, line 2, column 2: not valid UTF-8'],
  ['UTF-16 without a mark', utf16(TEXT), /^a\.yml, line 1, column 2: .*UTF-16 without a byte order mark$/],
  ['truncated UTF-16', utf16('\ufeffab').subarray(0, -1), /^a\.yml, line 1, column 2: /],
] as const)('names the place where %s is no text', ([, bytes, message]) => {
  expect(() => decodeText(bytes, 'a.yml')).toThrow(message);
});

test('streams binary values unchanged, also after the mark of UTF-8', async () => {
  const sql = Buffer.from("INSERT INTO t VALUES ('\xff\xfe\x80');\r\n", 'latin1');
  expect(await streamed(sql)).toEqual(sql);
  expect(await streamed(Buffer.concat([Buffer.from('\ufeff'), sql]))).toEqual(sql);
});

test('streams long UTF-16, and refuses it if it ends inside a character', async () => {
  const long = TEXT.repeat(200);
  expect(await streamed(utf16(`\ufeff${long}`))).toEqual(Buffer.from(long));
  await expect(streamed(utf16(`\ufeff${long}`).subarray(0, -1))).rejects.toThrow(
    'seed.sql: begins as UTF-16, but is truncated',
  );
});
