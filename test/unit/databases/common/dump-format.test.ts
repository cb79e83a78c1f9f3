// Dumps as people store them: compressed once or twice, cut off, or not a dump at all.
import { execFileSync } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer, text } from 'node:stream/consumers';
import { expect, onTestFinished, test, vi } from 'vitest';
import { openDump } from '../../../../src/databases/common/dump-format.ts';
import { failureOf, finding } from '../../../support/method-lab.ts';

const SQL = `-- PostgreSQL database dump\n${randomBytes(100_000).toString('hex')}\n`;

const open = (content: string | Buffer, size = 1000) => {
  const bytes = Buffer.from(content);
  const chunks = Array.from({ length: Math.ceil(bytes.length / size) }, (_, at) =>
    bytes.subarray(at * size, (at + 1) * size),
  );
  return openDump(Readable.from(chunks, { objectMode: false }), 'shop.dump');
};
const pack = (program: string, input: string | Buffer): Buffer =>
  execFileSync(program, ['-c'], { input, maxBuffer: 2 ** 30 });

const PROGRAMS = ['gzip', 'zstd', 'pzstd', 'bzip2', 'xz', 'lz4'];

test.for(PROGRAMS)('opens what %s has compressed, also after gzip, and in two parts', async (program) => {
  expect(await text((await open(pack(program, SQL))).stream)).toBe(SQL);
  expect(await text((await open(pack(program, pack('gzip', SQL)))).stream)).toBe(SQL);
  const parts = Buffer.concat([pack(program, SQL), pack(program, 'the end')]);
  expect(await text((await open(parts)).stream)).toBe(`${SQL}the end`);
});

test.for(PROGRAMS)('says that a file of %s ends too early', async (program) => {
  const packed = pack(program, SQL);
  const reason =
    /^shop\.dump is damaged or truncated \(.*(?:unexpected|premature|unfinished|incomplete).*\)$/i;
  for (const end of [packed.length - 40_000, 11]) {
    const read = open(packed.subarray(0, end)).then(({ stream }) => text(stream));
    expect(await failureOf(read)).toMatchObject({
      ...finding('damaged-dump'),
      message: expect.stringMatching(reason),
    });
  }
});

test('opens zstd with the largest window, and without the program', async () => {
  const packed = execFileSync('zstd', ['-c', '--long=31'], { input: SQL });
  vi.stubEnv('PATH', '/nowhere');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await text((await open(packed)).stream)).toBe(SQL);
});

const FRAME = pack('zstd', SQL);

test.for([
  ['a second frame that is cut off in its magic number', [FRAME, FRAME.subarray(0, 2)]],
  ['a second frame without its last byte', [FRAME, FRAME.subarray(0, -1)]],
  ['a message between its frames', [FRAME, Buffer.from('warning\n'), FRAME]],
  ['zeros at its end', [FRAME, Buffer.alloc(512)]],
  ['a wrong checksum', [FRAME.subarray(0, -4), Buffer.alloc(4)]],
] as const)('says that zstd is damaged with %s', async ([, parts]) => {
  for (const size of [FRAME.length, 1000]) {
    const read = open(Buffer.concat(parts), size).then(({ stream }) => text(stream));
    expect(await failureOf(read)).toMatchObject(finding('damaged-dump'));
  }
});

test.for([
  ['pg-custom', 'PGDMP\x01\x0f'],
  ['sqlite', 'SQLite format 3\0\x10'],
  ['rdb', 'REDIS0011'],
  ['rdb', 'VALKEY080'],
  ['aof', '*2\r\n$6\r\nSELECT\r\n'],
  ['sql', 'CREATE TABLE "größe" (id int);\r\n'],
] as const)('recognises %s by its first bytes', async ([kind, start]) => {
  const dump = await open(pack('gzip', start));
  expect(dump.kind).toBe(kind);
  expect(await text(dump.stream)).toBe(start);
});

test('leaves out the byte order mark that some editors write', async () => {
  expect(await text((await open('\ufeffSELECT 1;')).stream)).toBe('SELECT 1;');
});

test.for([
  ['', 'empty-dump', /^shop\.dump is empty$/],
  [pack('gzip', ''), 'empty-dump', /is empty/],
  [
    Buffer.from('\ufeffSELECT 1;', 'utf16le'),
    'unknown-dump',
    /is UTF-16 text, as written by ">" in PowerShell/,
  ],
  ['-----BEGIN PGP MESSAGE-----\n', 'unknown-dump', /is encrypted/],
  ['PK\x03\x04\x14', 'unknown-dump', /is a zip/],
  ['/*!40101 SET NAMES utf8 */;\r-- rows\rSELECT 1;\r', 'unknown-dump', /has only CR as line ends/],
  ["-- rows\nSELECT 'a\0';\n", 'unknown-dump', /is SQL with a null byte/],
  ['one\0two', 'unknown-dump', /not in any dump format that swarm-drill knows/],
  [
    'pg_dump: error: connection to server failed: fe_sendauth: no password supplied\n',
    'dump-is-message',
    /\(pg_dump: error: connection to server failed: fe_sendauth: no password supplied\)$/,
  ],
] as const)('refuses what is no dump: %s', async ([content, code, message]) => {
  expect(await failureOf(open(content))).toMatchObject({
    ...finding(code),
    message: expect.stringMatching(message),
  });
});

const LETTERS = 'Grüße aus Köln, 5 € für Øl, 写真 🙂';
const GARBLED = {
  437: 'Gr├╝├ƒe aus K├╢ln, 5 Γé¼ f├╝r ├ÿl, σåÖτ£ƒ ≡ƒÖé',
  850: 'Gr├╝├ƒe aus K├Âln, 5 Ôé¼ f├╝r ├ÿl, ÕåÖþ£ƒ \xadƒÖé',
};
/** The rows come long after the first bytes. */
const dumpWith = (...rows: string[]): string => `${SQL}${rows.join('\n')}\n-- complete\n`;
const asOnWindows = (dump: string): string => dump.replaceAll('\n', '\r\n');

test.for([
  ['437, a mark and CRLF', `\ufeff${asOnWindows(dumpWith(GARBLED[437]))}`],
  ['850 and a mark', `\ufeff${dumpWith(GARBLED[850])}`],
  ['850, CRLF and gzip', pack('gzip', asOnWindows(dumpWith(GARBLED[850])))],
] as const)('refuses a dump that PowerShell has garbled, with code page %s', async ([, dump]) => {
  expect(await failureOf(open(dump).then(({ stream }) => text(stream)))).toMatchObject({
    ...finding('damaged-dump'),
    message: 'shop.dump was piped through PowerShell, which corrupted all non-ASCII characters',
    hint: expect.stringMatching(/pg_dump --file or mysqldump --result-file/),
  });
});

test('sees garbled characters wherever the chunks end', async () => {
  const dump = `${'--\r\n'.repeat(300)}${GARBLED[437]}\r\n`;
  for (const size of [1, 2, 3, 5])
    await expect(text((await open(dump, size)).stream)).rejects.toThrow('was piped through PowerShell');
});

test.for([
  ['only ASCII', Buffer.from(asOnWindows(dumpWith('plain')))],
  ['right letters', Buffer.from(asOnWindows(dumpWith(LETTERS)))],
  ['letters that the code pages have', Buffer.from(asOnWindows(dumpWith('Grüße')))],
  ['a drawn tree', Buffer.from(asOnWindows(dumpWith('├── a', '└─┐')))],
  ['garbled rows before a right one', Buffer.from(asOnWindows(dumpWith(GARBLED[437], SQL, 'é')))],
  ['Latin-1', Buffer.from(asOnWindows(dumpWith('Grüße')), 'latin1')],
  ['garbled rows, and no sign of Windows', Buffer.from(dumpWith(GARBLED[437]))],
] as const)('takes no dump for garbled that has %s', async ([, dump]) => {
  expect((await buffer((await open(dump)).stream)).equals(dump)).toBe(true);
});

test('passes on the error of a store that breaks', async () => {
  const gone = new Error('the store is gone');
  const packed = pack('xz', SQL);
  const breaking = Readable.from(
    (async function* () {
      yield packed.subarray(0, 50_000);
      throw gone;
    })(),
    { objectMode: false },
  );
  const read = openDump(breaking).then(({ stream }) => buffer(stream));
  expect(await failureOf(read)).toBe(gone);
});

test('names the program that is missing', async () => {
  const packed = pack('xz', SQL);
  vi.stubEnv('PATH', '/nowhere');
  // At once: other files may look for programs before their first test.
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await failureOf(open(packed))).toMatchObject({
    blame: 'usage',
    message: 'shop.dump: cannot be decompressed, because there is no program "xz"',
  });
});
