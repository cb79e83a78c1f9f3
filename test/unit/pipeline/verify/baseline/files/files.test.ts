// Lists of files made up by hand: what belongs to which aspect, and two lists walked side by side.
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { Worker } from 'node:worker_threads';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { FILE_ASPECTS, type Aspect } from '../../../../../../src/model/aspect.ts';
import { firstResponseId, namesOwnWrite } from '../../../../../../src/model/own-writes.ts';
import { compareFiles } from '../../../../../../src/pipeline/verify/baseline/files/compare-files.ts';
import { nameOf, sortKey, type Entry } from '../../../../../../src/pipeline/verify/baseline/files/entry.ts';
import { observeFiles } from '../../../../../../src/pipeline/verify/baseline/files/files.ts';
import {
  type FileManifest,
  keepManifests,
} from '../../../../../../src/pipeline/verify/baseline/files/keep-manifests.ts';

const file = (path: string, more: Partial<Entry> = {}): Entry => ({
  path,
  type: '-',
  mode: '0644',
  owner: '0:0',
  mtime: '1500000000.000000000',
  size: 5,
  sha256: 'aa',
  ...more,
});
const other = (type: string, path: string, more: Partial<Entry> = {}): Entry => {
  const { size: _, sha256: __, ...entry } = file(path, { type, ...more });
  return entry;
};
const directory = (path: string, more: Partial<Entry> = {}): Entry =>
  other('d', path, { mode: '0755', ...more });
const link = (path: string, target: string): Entry => other('l', path, { mode: '0777', target });
const root = directory('.');

async function* list(...entries: readonly Entry[]): AsyncGenerator<Entry> {
  yield* entries;
}
const compare = (was: readonly Entry[], is: readonly Entry[], loses: readonly Aspect[] = []) =>
  compareFiles(list(root, ...was), list(root, ...is), { loses });
async function all(entries: AsyncIterable<Entry>): Promise<Entry[]> {
  const found: Entry[] = [];
  for await (const entry of entries) found.push(entry);
  return found;
}

/** Lines as manifest.py writes them: ASCII only. */
const text = (...entries: readonly Entry[]): string =>
  entries
    .map((line) => `${JSON.stringify(line)}\n`)
    .join('')
    .replaceAll(/[\u0080-\u00ff]/g, (byte) => `\\u00${byte.charCodeAt(0).toString(16)}`);
function* inPieces(of: string, bytes: number): Generator<Buffer> {
  for (let at = 0; at < of.length; at += bytes) yield Buffer.from(of.slice(at, at + bytes));
}
const END = '#["end", []]\n';
const keepAll = (lines: string, bytes = 7) =>
  keepManifests(Readable.from(inPieces(lines, bytes), { objectMode: false }));
const keepOne = async (lines: string, bytes?: number) =>
  (await keepAll(lines + END, bytes))[0] as FileManifest;

describe('a difference belongs to one aspect', () => {
  const attributes = { 'user.comment': 'c1', 'system.posix_acl_access': 'a1' };
  const rows: readonly [Aspect, Entry, Entry, string][] = [
    [
      'content',
      file('f'),
      file('f', { size: 6, sha256: 'bb' }),
      'content changed from 5 bytes with SHA-256 aa to 6 bytes with SHA-256 bb',
    ],
    ['content', file('f'), directory('f', { mode: '0644' }), 'changed from a file to a directory'],
    [
      'devices',
      other('c', 'f', { device: '1:3' }),
      other('c', 'f', { device: '1:5' }),
      'device changed from 1:3 to 1:5',
    ],
    [
      'devices',
      other('b', 'f', { device: '1:3' }),
      other('c', 'f', { device: '1:3' }),
      'changed from a block device to a character device',
    ],
    ['FIFOs', other('p', 'f'), file('f'), 'changed from a FIFO to a file'],
    ['sockets', other('s', 'f'), file('f'), 'changed from a socket to a file'],
    ['file flags', file('f', { flags: 'id' }), file('f', { flags: 'i' }), 'flags changed from d to none'],
    [
      'immutable files',
      file('f', { flags: 'id' }),
      file('f', { flags: 'd' }),
      'protection changed from i to none',
    ],
    ['owner', file('f'), file('f', { owner: '7:7' }), 'owner changed from 0:0 to 7:7'],
    ['mode', file('f', { mode: '4755' }), file('f', { mode: '4750' }), 'mode changed from 0755 to 0750'],
    [
      'set-uid bits',
      file('f', { mode: '4755' }),
      file('f', { mode: '0755' }),
      'set-uid mode changed from 4000 to 0000',
    ],
    [
      'set-uid bits',
      file('f', { mode: '0777' }),
      file('f', { mode: '1777' }),
      'set-uid mode changed from 0000 to 1000',
    ],
    [
      'mtime',
      file('f', { mtime: '1500000000.123456789' }),
      file('f', { mtime: '1600000000.123456789' }),
      'mtime changed from 2017-07-14T02:40:00.123456789Z to 2020-09-13T12:26:40.123456789Z',
    ],
    [
      'mtime below a second',
      file('f', { mtime: '1500000000.123456789' }),
      file('f', { mtime: '1500000000.123456788' }),
      'mtime changed from 2017-07-14T02:40:00.123456789Z to 2017-07-14T02:40:00.123456788Z',
    ],
    [
      'mtime below a second',
      file('f', { mtime: '-2.700000000' }),
      file('f', { mtime: '-1.000000000' }),
      'mtime changed from 1969-12-31T23:59:58.700000000Z to 1969-12-31T23:59:59.000000000Z',
    ],
    [
      'mtime before 1970',
      file('f', { mtime: '-86400.000000000' }),
      file('f', { mtime: '0.000000000' }),
      'mtime changed from 1969-12-31T00:00:00.000000000Z to 1970-01-01T00:00:00.000000000Z',
    ],
    [
      'mtime after 2038',
      file('f', { mtime: '4102444800.000000000' }),
      file('f', { mtime: '2147483647.000000000' }),
      'mtime changed from 2100-01-01T00:00:00.000000000Z to 2038-01-19T03:14:07.000000000Z',
    ],
    [
      'mtime after 2262',
      file('f', { mtime: '10413792000.000000000' }),
      file('f', { mtime: '0.000000000' }),
      'mtime changed from 2300-01-01T00:00:00.000000000Z to 1970-01-01T00:00:00.000000000Z',
    ],
    ['symbolic links', link('f', 'here'), link('f', 'there'), 'target changed from here to there'],
    ['symbolic links', link('f', 'here'), file('f'), 'changed from a symbolic link to a file'],
    [
      'hard links',
      file('f', { links: 2, first: 'a' }),
      file('f'),
      'number of names changed from 2 (first a) to 1',
    ],
    [
      'hard links',
      file('f', { links: 2, first: 'a' }),
      file('f', { links: 2, first: 'b' }),
      'number of names changed from 2 (first a) to 2 (first b)',
    ],
    [
      'extended attributes',
      file('f', { attributes }),
      file('f', { attributes: { 'system.posix_acl_access': 'a1' } }),
      'attributes changed from user.comment (c1) to none',
    ],
    [
      'ACLs',
      file('f', { attributes }),
      file('f', { attributes: { ...attributes, 'system.posix_acl_access': 'a2' } }),
      'ACL changed from system.posix_acl_access (a1) to system.posix_acl_access (a2)',
    ],
    [
      'file capabilities',
      file('f', { attributes: { 'security.capability': 'c1' } }),
      file('f'),
      'capability changed from security.capability (c1) to none',
    ],
    ['sparse files', file('f', { sparse: true }), file('f'), 'sparse changed from true to false'],
    ['root directory', root, directory('.', { owner: '1:1', mtime: '5.000000000' }), ''],
  ];

  test.for(rows)('%s: %j', async ([aspect, was, is, sentence]) => {
    const { aspects, differences, mismatched } = await compareFiles(list(was), list(is));
    expect(aspects.filter((seen) => seen.mismatched > 0)).toEqual([{ aspect, compared: 1, mismatched: 1 }]);
    expect(mismatched).toBe(1);
    if (sentence) expect(differences).toEqual([`f: ${sentence}`]);
  });

  test('every aspect of files has such a row', () => {
    expect(new Set(rows.map(([aspect]) => aspect))).toEqual(new Set(FILE_ASPECTS));
  });

  test.for(rows)('said to be lost, it is counted and no difference: %s', async ([aspect, was, is]) => {
    const { aspects, differences, mismatched } = await compareFiles(list(was), list(is), { loses: [aspect] });
    expect({ differences, mismatched }).toEqual({ differences: [], mismatched: 0 });
    expect(aspects).toContainEqual({ aspect, compared: 1, mismatched: 1 });
  });
});

describe('entries that are there on both sides', () => {
  test('lists an aspect that was restored, and not one that no entry has', async () => {
    const { aspects } = await compare([file('f'), link('l', 'f')], [file('f'), link('l', 'f')]);
    expect(aspects).toEqual([
      { aspect: 'content', compared: 1, mismatched: 0 },
      { aspect: 'owner', compared: 2, mismatched: 0 },
      { aspect: 'mode', compared: 1, mismatched: 0 },
      { aspect: 'mtime', compared: 2, mismatched: 0 },
      { aspect: 'symbolic links', compared: 1, mismatched: 0 },
      { aspect: 'root directory', compared: 1, mismatched: 0 },
    ]);
  });

  test('counts a new entry as a difference', async () => {
    const { differences } = await compare([file('f')], [file('f', { attributes: { 'user.new': 'n1' } })]);
    expect(differences).toEqual(['f: attributes changed from none to user.new (n1)']);
  });

  test('finds no difference in written zeros that are restored as a hole', async () => {
    const { aspects, mismatched } = await compare([file('f')], [file('f', { sparse: true })]);
    expect(mismatched).toBe(0);
    expect(aspects.map(({ aspect }) => aspect)).not.toContain('sparse files');
  });

  test('omits differences declared as lost from the sentence only', async () => {
    const [was, is] = [file('f', { sparse: true }), file('f', { owner: '7:7' })];
    const { aspects, differences } = await compare([was], [is], ['sparse files']);
    expect(differences).toEqual(['f: owner changed from 0:0 to 7:7']);
    expect(aspects).toContainEqual({ aspect: 'sparse files', compared: 1, mismatched: 1 });
  });

  test('a time that is all wrong says nothing about its fraction', async () => {
    const { aspects } = await compare(
      [file('f', { mtime: '1.500000000' })],
      [file('f', { mtime: '9.000000000' })],
    );
    expect(aspects.map(({ aspect }) => aspect)).not.toContain('mtime below a second');
  });

  test('that the root directory has whole seconds is the same loss as anywhere', async () => {
    const [was, is] = [directory('.', { mtime: '1.500000000' }), directory('.', { mtime: '1.000000000' })];
    const { aspects } = await compareFiles(list(was), list(is));
    expect(aspects).toEqual([
      { aspect: 'mtime below a second', compared: 1, mismatched: 1 },
      { aspect: 'root directory', compared: 1, mismatched: 0 },
    ]);
  });
});

describe('entries that are there on one side', () => {
  test('at the begin, in the middle and at the end', async () => {
    const five = ['a', 'b', 'c', 'd', 'e'].map((path) => file(path));
    const [a, b, c, d, e] = five as [Entry, Entry, Entry, Entry, Entry];
    expect(await compare(five, [b, d])).toMatchObject({
      compared: 6,
      mismatched: 3,
      differences: ['a is missing', 'c is missing', 'e is missing'],
    });
    expect(await compare([b, d], five)).toMatchObject({
      compared: 3,
      mismatched: 3,
      differences: [
        'unexpected file or directory: "a"',
        'unexpected file or directory: "c"',
        'unexpected file or directory: "e"',
      ],
    });
    expect(await compare([a, c, e], [b, d])).toMatchObject({ mismatched: 5, missing: 3 });
  });

  test('a directory with all that is in it is one sentence, and every entry counts', async () => {
    const inside = Array.from({ length: 5000 }, (_, index) => file(`many/${String(index).padStart(4, '0')}`));
    const many = [directory('many'), ...inside];
    const found = await compare([...many, file('many.txt')], [file('many.txt', { owner: '7:7' })]);
    expect(found).toMatchObject({
      compared: 5003,
      mismatched: 5002,
      missing: 5001,
      differences: ['many is missing, with 5000 entries in it', 'many.txt: owner changed from 0:0 to 7:7'],
    });
    expect(found.aspects).toContainEqual({ aspect: 'content', compared: 5002, mismatched: 5001 });
    expect((await compare([], many)).differences).toEqual([
      'unexpected file or directory: "many", with 5000 entries in it',
    ]);
  });

  test('lists the first of very many differences, and counts all', async () => {
    const files = Array.from({ length: 5000 }, (_, index) => file(String(index).padStart(4, '0')));
    const found = await compare(files, []);
    expect(found.mismatched).toBe(5000);
    expect(found.differences).toHaveLength(1000);
    expect(found.differences.at(-1)).toBe('0999 is missing');
  });

  test('a missing link belongs to symbolic links, which may be said to be lost', async () => {
    const { aspects, differences } = await compare([link('l', 'f')], [], ['symbolic links']);
    expect(differences).toEqual([]);
    expect(aspects).toContainEqual({ aspect: 'symbolic links', compared: 1, mismatched: 1 });
  });
});

describe('the worst differences come first', () => {
  test('missing, then new, then other content, then other metadata', async () => {
    const was = [file('a'), file('b'), link('d', 'a'), file('e')];
    const is = [file('a', { mode: '0600' }), file('b', { sha256: 'bb' }), file('c'), link('d', 'b')];
    expect((await compare(was, is)).differences).toEqual([
      'e is missing',
      'unexpected file or directory: "c"',
      'b: content changed from 5 bytes with SHA-256 aa to 5 bytes with SHA-256 bb',
      'd: target changed from a to b',
      'a: mode changed from 0644 to 0600',
    ]);
  });

  test('also within a sentence: the time of a file that changed is the last', async () => {
    const { differences } = await compare(
      [file('f')],
      [file('f', { sha256: 'bb', owner: '7:7', mtime: '5.000000000' })],
    );
    expect(differences[0]).toMatch(
      /^f: content changed from .*; owner changed from 0:0 to 7:7; mtime changed from /,
    );
  });

  test('a missing file at the end of a thousand other times is the first', async () => {
    const names = Array.from({ length: 2000 }, (_, index) => String(index).padStart(4, '0'));
    const was = names.map((name) => file(name));
    const is = names.slice(0, -1).map((name) => file(name, { mtime: '5.000000000' }));
    const { differences, mismatched } = await compare(was, is);
    expect(differences[0]).toBe('1999 is missing');
    expect(differences).toHaveLength(1000);
    expect(mismatched).toBe(2000);
  });
});

describe('writes of swarm-drill itself', () => {
  const own = file('notes/first-response-1795690025259-1');
  const notes = (mtime: string): Entry => directory('notes', { mtime });

  test('do not count as differences, nor does the time of their directory', async () => {
    const [was, is] = [notes('1.000000000'), notes('2.000000000')];
    expect(await compare([was, file('notes/a')], [is, file('notes/a'), own])).toMatchObject({
      compared: 3,
      mismatched: 0,
      ownWrites: 1,
    });
  });

  test('in the root leave its owner and mode compared', async () => {
    const write = file('first-response-1795690025259-2.txt');
    const later = directory('.', { mtime: '1600000000.000000000' });
    expect(await compareFiles(list(root), list(later, write))).toMatchObject({ mismatched: 0, ownWrites: 1 });
    const other = directory('.', { mtime: '1600000000.000000000', owner: '7:7' });
    expect((await compareFiles(list(root), list(other, write))).differences).toEqual([
      'the top-level directory: owner changed from 0:0 to 7:7',
    ]);
  });

  test('excuse no other directory, and no file with another name', async () => {
    const was = [notes('1.000000000'), directory('other', { mtime: '1.000000000' })];
    const is = [
      notes('2.000000000'),
      own,
      file('notes/late-1'),
      directory('other', { mtime: '2.000000000' }),
    ];
    const { differences, ownWrites } = await compare(was, is);
    expect(ownWrites).toBe(1);
    expect(differences).toEqual([
      'unexpected file or directory: "notes/late-1"',
      'other: mtime changed from 1970-01-01T00:00:01.000000000Z to 1970-01-01T00:00:02.000000000Z',
    ]);
  });

  test('are recognized by the id that the drill writes', () => {
    expect(namesOwnWrite(`${firstResponseId(3)}.json`)).toBe(true);
    expect(namesOwnWrite('first-response')).toBe(false);
  });

  test('that were there before and are missing now are a difference', async () => {
    expect(await compare([notes('1.000000000'), own], [notes('1.000000000')])).toMatchObject({
      mismatched: 1,
    });
  });
});

describe('names', () => {
  const bytes = (name: string): string => Buffer.from(name).toString('latin1');

  test('are in the order of their bytes, a directory before its entries', () => {
    const inOrder = ['.', '!', 'a', 'a/b', 'a/b/c', 'a!', 'a.b', 'ab', '\u{ff5e}', '\u{1f600}'].map((name) =>
      file(bytes(name)),
    );
    for (const [index, entry] of inOrder.entries())
      expect(inOrder.map((one) => sortKey(entry) < sortKey(one))).toEqual(inOrder.map((_, at) => index < at));
  });

  test('are shown as text, and escaped where that would mislead', () => {
    const shown = ['größe-日本.txt', '\'quotes"', 'back\\slash', 'new\nline', '\u001b[31mred'].map((name) =>
      nameOf(bytes(name)),
    );
    expect(shown).toEqual(['größe-日本.txt', '\'quotes"', 'back\\slash', '"new\\nline"', '"\\u001b[31mred"']);
    expect(nameOf('not-utf8-\u00ff\u00fe')).toBe('not-utf8-\\xff\\xfe');
  });

  test('that are odd are matched and shown', async () => {
    const odd = ['\n', 'not-utf8-\u00ff', bytes('größe'), bytes('\u{1f600}')].map((path) => file(path));
    expect(await compare(odd, odd)).toMatchObject({ compared: 5, mismatched: 0 });
    const { differences } = await compare(odd, odd.slice(0, 1));
    expect(differences).toEqual(['not-utf8-\\xff is missing', 'größe is missing', '\u{1f600} is missing']);
  });
});

describe('lines', () => {
  const entries = [root, file('f', { mtime: '9007199254740993.000000001' }), file('not-utf8-\u00ff\n')];
  const read = async (lines: string, bytes?: number): Promise<Entry[]> => all(await keepOne(lines, bytes));

  test('come whole however they are cut in pieces', async () => {
    for (const bytes of [1, 7, 100_000]) expect(await read(text(...entries), bytes)).toEqual(entries);
  });
});

describe('a manifest', () => {
  let home: string;
  beforeEach(async () => {
    home = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
    vi.stubEnv('TMPDIR', home);
  });
  afterEach(async () => {
    vi.unstubAllEnvs();
    await rm(home, { recursive: true });
  });
  const keep = (...entries: readonly Entry[]) => keepOne(text(...entries));

  test('can be read repeatedly, and leaves no file in a directory', async () => {
    const manifest = await keep(root, file('f'));
    expect(await readdir(home)).toEqual([]);
    expect(manifest.entries).toBe(2);
    for (let turn = 0; turn < 2; turn++) expect(await all(manifest)).toEqual([root, file('f')]);
    const [one, two] = await Promise.all([all(manifest), all(manifest)]);
    expect(one).toEqual(two);
  });

  test('equals another by what it says', async () => {
    expect(await keep(root, file('f'))).toEqual(await keep(root, file('f')));
    expect(await keep(root, file('f'))).not.toEqual(await keep(root, file('g')));
  });

  test('is none for a mount that the program has not read to its end', async () => {
    expect(await keepAll(text(root) + END + text(root, file('f')))).toMatchObject([{ entries: 1 }]);
  });
});

test('memory is the same however many files there are: lines of 25 MB in a heap of 24 MB', async () => {
  const program = `
    const { workerData: { manifest, compare }, parentPort } = require('node:worker_threads');
    const line = (index) => '{"path":"many/' + String(index).padStart(7, '0') + '","type":"-","mode":"0644","owner":"0:0","mtime":"1500000000.123456789","size":5,"sha256":"' + 'a'.repeat(64) + '"}\\n';
    async function* lines(count) {
      for (let from = 0; from < count; from += 500)
        yield Buffer.from(Array.from({ length: 500 }, (_, index) => line(from + index)).join(''));
      yield Buffer.from('#["end", []]\\n');
    }
    (async () => {
      const [{ keepManifests }, { compareFiles }] = await Promise.all([import(manifest), import(compare)]);
      const keep = async (count) => (await keepManifests(require('node:stream').Readable.from(lines(count), { objectMode: false })))[0];
      const { compared, mismatched } = await compareFiles(await keep(125000), await keep(124000));
      parentPort.postMessage({ compared, mismatched });
    })();`;
  const worker = new Worker(program, {
    eval: true,
    execArgv: [],
    workerData: {
      manifest: new URL(
        '../../../../../../src/pipeline/verify/baseline/files/keep-manifests.ts',
        import.meta.url,
      ).href,
      compare: new URL(
        '../../../../../../src/pipeline/verify/baseline/files/compare-files.ts',
        import.meta.url,
      ).href,
    },
    resourceLimits: { maxOldGenerationSizeMb: 16, maxYoungGenerationSizeMb: 8 },
  });
  const found = await new Promise((done, fail) => worker.once('message', done).once('error', fail));
  expect(found).toEqual({ compared: 125_000, mismatched: 1000 });
}, 60_000);

test('with hidden names, the top directory is not counted as one of its own entries', async () => {
  const hidden = Object.assign(list(root, file('a')), { areNamesHidden: true as const });
  const { differences } = await compareFiles(hidden, list({ ...root, owner: '7:7' }, file('a')));
  expect(differences).toEqual([
    'the top-level directory differs only in metadata, such as its owner, permissions or modification time',
  ]);
});

test('of files of production, only numbers and folders at the top are named', async () => {
  const before = [
    directory('2026'),
    directory('2026/anna'),
    file('2026/anna/letter'),
    file('2026/b'),
    link('c', 'anna'),
  ];
  const now = [directory('2026'), file('2026/b', { owner: '7:7' }), link('c', 'hunter')];
  const hidden = Object.assign(list(root, ...before), { areNamesHidden: true as const });
  const { mismatched, differences } = await compareFiles(hidden, list(root, ...now));
  expect(mismatched).toBe(4);
  expect(differences).toEqual([
    '2 files or directories in folder 2026 are missing (file names are hidden, because a stored backup may contain personal data)',
    '1 file or directory at the top level has different contents (file names are hidden, because a stored backup may contain personal data)',
    '1 file or directory in folder 2026 differs only in metadata (file names are hidden, because a stored backup may contain personal data)',
  ]);
});

test('with hidden names, the default policy still warns, and gives numbers', async () => {
  const before = await keepOne(text(root, file('anna'), directory('hunter')));
  const now = await keepOne(text(root, file('anna', { mode: '0664' })));
  const subject = { mount: 'volume uploads', ifUnneeded: () => '', ifEmpty: '' };
  const seen = await observeFiles(
    'uploads',
    Object.assign(before, { areNamesHidden: true as const }),
    now,
    {},
    subject,
  );
  expect(seen).toMatchObject({ mismatched: 0 });
  expect(seen.reasons?.map((one) => one.text)).toEqual([
    'volume uploads differs in "mode" for 1 file or directory',
    'volume uploads lacks 1 empty directory',
  ]);
  expect(JSON.stringify(seen)).not.toMatch(/anna|hunter/);
});
