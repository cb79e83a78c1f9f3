import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { compareListing, judgeMismatches } from '../../../../src/pipeline/restore/files.ts';
import { PERSON } from '../../../../src/terminal/audience.ts';
import type { StoredEntry } from '../../../../src/sources/store.ts';

const file = (path: string, more: Partial<StoredEntry> = {}): StoredEntry => ({
  path,
  type: 'file',
  bytes: 5,
  uid: 33,
  gid: 33,
  mode: 0o640,
  ...more,
});

/** @param arrived as `find` prints it */
const compare = async (entries: readonly StoredEntry[], ...arrived: readonly string[]) => {
  const { compared, differences } = await compareListing(
    Readable.from([arrived.map((line) => `${line}\0`).join('')]),
    entries,
  );
  return {
    compared,
    differences: judgeMismatches('uploads', differences).map(({ code, subject, params }) => ({
      code,
      subject,
      params,
    })),
  };
};

const finding = (code: string, params: object) => ({ code, subject: 'uploads', params });

test('finds each entry that is missing or arrived otherwise', async () => {
  const entries = ['a', 'b', 'c', 'd', 'e'].map((path) => file(path));
  const arrived = ['f 5 33 33 640 a', 'f 4 33 33 640 b', 'f 5 0 33 640 c', 'f 5 33 33 644 d'];
  const listed = { bytes: 5, uid: 33, gid: 33, mode: '640' };
  expect(await compare(entries, ...arrived, 'f 5 33 33 640 of the image')).toEqual({
    compared: 5,
    differences: [
      finding('restored-file-size-differs', { path: '…', listedBytes: 5, restoredBytes: 4 }),
      finding('restored-file-attributes-differ', { path: '…', listed, restored: { ...listed, uid: 0 } }),
      finding('restored-file-attributes-differ', { path: '…', listed, restored: { ...listed, mode: '644' } }),
      finding('restored-file-missing', { path: '…' }),
    ],
  });
});

test('names only common directories at the top, and gives the other names to a person at a terminal', async () => {
  const entries = [file('scans', { type: 'directory' }), file('patients/jane/scan.pdf')];
  expect((await compare(entries)).differences).toEqual([
    finding('restored-file-missing', { path: 'scans' }),
    finding('restored-file-missing', { path: '…972de3d1e7/…' }),
  ]);
  const [missing] = judgeMismatches('uploads', [
    { listed: file('patients/jane/scan.pdf'), restored: undefined },
  ]);
  expect(PERSON.show(missing?.text ?? '')).toContain('patients/jane/scan.pdf');
});

test('counts entries whose names are no text: they look the same', async () => {
  const entries = ['\u{fffd}.jpg', '?.jpg', 'ü.jpg'].map((path) => file(path));
  const three = Array.from({ length: 3 }, () => 'f 5 33 33 640 \u{fffd}.jpg');
  expect(await compare(entries, ...three)).toEqual({ compared: 3, differences: [] });
  expect((await compare(entries, ...three.slice(1))).differences).toEqual([
    finding('restored-file-missing', { path: '…' }),
  ]);
});

test('counts what arrived where the store has no list', async () => {
  expect(await compare([], 'f 5 33 33 640 a', 'd 0 33 33 755 b')).toEqual({ compared: 2, differences: [] });
});

test.for([
  ['uploads/2026', ['uploads/2026/a', 'uploads/2026/12/b']],
  ['uploads', ['uploads/2026/a', 'uploads/2025/b']],
  ['', ['uploads/2026/a', 'index.html']],
  ['', ['uploads/a', 'uploads-old/b']],
] as const)('knows the folder that has all files: %j', async ([top, files]) => {
  const folders = ['d 0 0 0 755 uploads', 'd 0 0 0 755 empty'];
  const lines = [...folders, ...files.map((path) => `f 5 33 33 640 ${path}`)];
  const listing = Readable.from([lines.map((line) => `${line}\0`).join('')]);
  expect((await compareListing(listing, [])).top).toBe(top);
});
