// Reading raft's log without an engine: logs that engines wrote, whole, cut and damaged.
import { BinaryWriter } from '@bufbuild/protobuf/wire';
import { beforeAll, describe, expect, test } from 'vitest';
import { raftKeysIn } from '../../../../src/swarm-backup/autolock/opened.ts';
import { openRecord } from '../../../../src/swarm-backup/autolock/raft-key.ts';
import { NODE_KEY } from '../../../../src/swarm-backup/file/node-key.ts';
import { checksum } from '../../../../src/swarm-backup/raft/checksum.ts';
import { RaftLog } from '../../../../src/swarm-backup/raft/log.ts';
import { recordAt } from '../../../../src/swarm-backup/raft/log.ts';
import { readSnapshot } from '../../../../src/swarm-backup/raft/snapshot.ts';
import { releasedDirectory } from '../../../support/released.ts';

const filesOf = (files: ReadonlyMap<string, Buffer>, ending: string): [string, Buffer][] =>
  [...files].filter(([path]) => path.endsWith(ending));

/** The ends of the records of a file. */
function endsOf(log: Buffer): number[] {
  const ends: number[] = [];
  for (let record = recordAt(log, 0); record; record = recordAt(log, record.end)) ends.push(record.end);
  return ends;
}

test('has the checksum of the standard (RFC 3720, B.4), in one piece or in two', () => {
  const bytes = Buffer.from('123456789');
  expect(checksum(bytes)).toBe(0xe3069283);
  expect(checksum(bytes.subarray(4), checksum(bytes.subarray(0, 4)))).toBe(0xe3069283);
});

describe.for(['f6ad09a', '5cb3cbe', '31c85e4'])('the log of %s', (commit) => {
  test('is read to its end, and its own key opens it', async () => {
    const files = await releasedDirectory(commit);
    const snapshots = filesOf(files, '.snap').map((file) => readSnapshot(...file));
    const log = new RaftLog(snapshots.at(-1));
    for (const [path, bytes] of filesOf(files, '.wal')) {
      const end = log.read(path, bytes);
      expect(bytes.subarray(end).equals(Buffer.alloc(bytes.length - end))).toBe(true);
    }
    expect(() => log.end()).not.toThrow();
    expect(log.committed).toBeGreaterThan(10);
    const [key = new Uint8Array()] = raftKeysIn(String(files.get(NODE_KEY)), '');
    expect(openRecord(log.newest, key)?.length).toBeGreaterThan(0);
    expect(openRecord(log.newest, new Uint8Array(32))).toBeUndefined();
  });
});

describe('a log', () => {
  let name: string;
  let whole: Buffer;
  let ends: number[];
  beforeAll(async () => {
    const [file] = filesOf(await releasedDirectory('f6ad09a'), '.wal');
    if (!file) throw new Error('the sample has no log');
    [name, whole] = file;
    ends = endsOf(whole);
  }, 60_000);

  test.each([
    ['within the length', -3],
    ['within the content', 12],
  ])('that ends %s of a record is read up to the record before', (_where, more) => {
    const at = ends.length >> 1;
    const before = ends[at] as number;
    const cut = more < 0 ? before + 8 + more : before + more;
    expect(new RaftLog().read(name, whole.subarray(0, cut))).toBe(before);
  });

  test('of which a part was not written yet is read up to there', () => {
    const before = ends[ends.length >> 1] as number;
    const torn = Buffer.from(whole).fill(0, before + 20);
    expect(new RaftLog().read(name, torn)).toBe(before);
  });

  test('with a flipped bit is read up to the damaged record', () => {
    const [before = 0, after = 0] = ends.slice(-2);
    const damaged = Buffer.from(whole);
    const middle = (before + after) >> 1;
    damaged.writeUInt8(damaged.readUInt8(middle) ^ 1, middle);
    expect(new RaftLog().read(name, damaged)).toBe(before);
  });

  test('of another snapshot is refused', () => {
    const log = new RaftLog({ index: 5, term: 2 });
    log.read(name, whole);
    expect(() => log.end()).toThrow('the raft log does not continue from snapshot 5');
  });

  test('without its beginning is refused', () => {
    const later = whole.subarray(ends[5]);
    expect(() => new RaftLog().read(name, later)).toThrow(/does not continue|comes/);
  });

  test('of which a file is missing is refused', () => {
    const log = new RaftLog();
    log.read(name, whole);
    const third = name.replace(/[0-9a-f]{16}-/, `${'2'.padStart(16, '0')}-`);
    expect(() => log.read(third, whole)).toThrow('a raft log file is missing');
  });

  test('whose next file continues another log is refused', () => {
    const log = new RaftLog();
    const second = name.replace(/[0-9a-f]{16}-/, `${'1'.padStart(16, '0')}-`);
    log.read(name, whole.subarray(0, ends.at(-2)));
    expect(() => log.read(second, whole)).toThrow('does not continue the raft log');
  });
});

test('reads a snapshot, and refuses one of which only a part was written', () => {
  const metadata = new BinaryWriter()
    .uint32(2 << 3)
    .uint64(300)
    .uint32(3 << 3)
    .uint64(4)
    .finish();
  const state = Buffer.alloc(1000, 'state');
  const content = new BinaryWriter()
    .uint32((1 << 3) | 2)
    .bytes(state)
    .uint32((2 << 3) | 2)
    .bytes(metadata)
    .finish();
  const file = new BinaryWriter()
    .uint32(1 << 3)
    .uint32(checksum(content))
    .uint32((2 << 3) | 2)
    .bytes(content)
    .finish();
  expect(readSnapshot('a.snap', file)).toEqual({ index: 300, term: 4, data: new Uint8Array(state) });
  expect(() => readSnapshot('a.snap', Buffer.from(file).fill(0, 500))).toThrow('a.snap is incomplete');
  expect(() => readSnapshot('a.snap', new Uint8Array())).toThrow('a.snap is incomplete');
  expect(() => readSnapshot('a.snap', file.subarray(0, 500))).toThrow();
});
