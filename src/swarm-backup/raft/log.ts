// Reads a copied raft log to its end, without an engine, and refuses what an engine would refuse after a restore (go.etcd.io/etcd,
// wal/wal.go). The data of entries is encrypted; their numbers, and up to where they count, are not.
import { checksum } from './checksum.ts';
import { encodeMessage, NotWhole, parseMessage } from './message.ts';
import type { Snapshot } from './snapshot.ts';

const RECORD = { entry: 2, state: 3, checksum: 4, snapshot: 5 };
const ENTRY = { type: 1, term: 2, index: 3, data: 4 };
/** The other types of entries change the members. */
const NORMAL = 0;
const STATE = { term: 1, committed: 3 };
const SNAPSHOT = { index: 1, term: 2 };

/** `<number of the file>-<index of its first entry>.wal`, both hexadecimal. */
const NUMBER = /(?<number>[0-9a-f]{16})-[0-9a-f]{16}\.wal$/;

/** Takes the files of a log in their order. */
export class RaftLog {
  /** Every change up to this index counts: an engine that starts with the log has it. */
  committed = 0;
  /** The data of the newest entry that has some, encrypted. */
  newest: Uint8Array = new Uint8Array();
  readonly #snapshot: Pick<Snapshot, 'index' | 'term'>;
  /** Index of the last entry. */
  #last: number;
  /** The data of the normal entries after the snapshot. */
  readonly #changes: (Uint8Array | undefined)[] = [];
  /** The newest record of raft's own state. */
  #state: Uint8Array = new Uint8Array();
  #continuesSnapshot = false;
  #checksum = 0;
  #file: number | undefined;

  /** @param snapshot the newest one beside the log, from which an engine continues; index 0 when there is none */
  constructor(snapshot: Pick<Snapshot, 'index' | 'term'> = { index: 0, term: 0 }) {
    this.#snapshot = snapshot;
    this.#last = snapshot.index;
  }

  /** Reads the next file, up to its last whole record. @returns how many bytes that is @throws NotWhole when it does not continue the log */
  read(name: string, file: Buffer): number {
    const number = Number.parseInt(NUMBER.exec(name)?.groups?.['number'] ?? '', 16);
    if (this.#file !== undefined && number !== this.#file + 1)
      throw new NotWhole(`a raft log file is missing before ${name}`);
    this.#file = number;
    let end = 0;
    for (let record = recordAt(file, 0); record && this.#take(record); record = recordAt(file, end))
      end = record.end;
    // Also a file that is only begun has a first record, with the checksum of the files before it.
    if (end === 0) throw new NotWhole(`${name} does not continue the raft log`);
    return end;
  }

  /** @throws NotWhole when an engine could not start with what was read */
  end(): void {
    const { index } = this.#snapshot;
    if (!this.#continuesSnapshot) throw new NotWhole(`the raft log does not continue from snapshot ${index}`);
    if (this.committed < index || this.committed > this.#last)
      throw new NotWhole(
        `the raft log should contain entry ${this.committed}, but has entries ${index} to ${this.#last}`,
      );
  }

  /** Returns the committed changes of the swarm's objects since the snapshot, encrypted. */
  changes(): Uint8Array[] {
    return this.#changes.slice(0, this.committed - this.#snapshot.index).filter((data) => data !== undefined);
  }

  /** Returns the records that continue the last file with one more committed entry. It replaces those that are not committed. */
  append(data: Uint8Array): Buffer {
    const index = this.committed + 1;
    const term = parseMessage(this.#state).number(STATE.term);
    const entry = encodeMessage(
      [ENTRY.type, NORMAL],
      [ENTRY.term, term],
      [ENTRY.index, index],
      [ENTRY.data, data],
    );
    // The last value of a field counts.
    const state = Buffer.concat([this.#state, encodeMessage([STATE.committed, index])]);
    const ofEntry = checksum(entry, this.#checksum);
    return Buffer.concat([
      frame({ type: RECORD.entry, checksum: ofEntry, content: entry }),
      frame({ type: RECORD.state, checksum: checksum(state, ofEntry), content: state }),
    ]);
  }

  /** @returns false for a record whose content is not whole */
  #take({ type, checksum: expected, content }: LogRecord): boolean {
    if (type === RECORD.checksum) {
      if (this.#checksum !== 0 && this.#checksum !== expected) return false;
      this.#checksum = expected;
      return true;
    }
    if (checksum(content, this.#checksum) !== expected) return false;
    this.#checksum = expected;
    if (type === RECORD.entry) this.#takeEntry(content);
    if (type === RECORD.state) {
      this.#state = content;
      this.committed = parseMessage(content).number(STATE.committed);
    }
    if (type === RECORD.snapshot) {
      const found = parseMessage(content);
      const { index, term } = this.#snapshot;
      this.#continuesSnapshot ||=
        found.number(SNAPSHOT.index) === index && found.number(SNAPSHOT.term) === term;
    }
    return true;
  }

  #takeEntry(content: Uint8Array): void {
    const entry = parseMessage(content);
    const index = entry.number(ENTRY.index);
    // It is in the snapshot.
    if (index <= this.#snapshot.index) return;
    if (index > this.#last + 1) throw new NotWhole(`the raft log jumps from entry ${this.#last} to ${index}`);
    // A new leader replaces entries that do not count yet.
    this.#last = index;
    const data = entry.bytes(ENTRY.data);
    if (data.length > 0) this.newest = data;
    this.#changes[index - this.#snapshot.index - 1] = entry.number(ENTRY.type) === NORMAL ? data : undefined;
  }
}

/** As etcd frames it (go.etcd.io/etcd, wal/decoder.go): a length, the record, and up to 7 bytes that align the next one. Zeros follow the last. */
interface LogRecord {
  readonly type: number;
  /** Of the contents of all records up to this one. */
  readonly checksum: number;
  readonly content: Uint8Array;
  /** Where the next record begins, in bytes. */
  readonly end: number;
}

const FIELD = { type: 1, checksum: 2, content: 3 };
/** Bytes of the length: seven are the number, and the highest one says how many bytes follow the record. */
const LENGTH = 8;

/** Returns the record that begins at `at`; undefined where there is none, or only a part of one. */
export function recordAt(file: Buffer, at: number): LogRecord | undefined {
  if (at + LENGTH > file.length) return undefined;
  const size = Number(file.readBigUInt64LE(at) & 0xff_ffff_ffff_ffffn);
  const flags = file.readUInt8(at + LENGTH - 1);
  const end = at + LENGTH + size + (flags & 0x80 ? flags & 7 : 0);
  if (size === 0 || end > file.length) return undefined;
  try {
    const record = parseMessage(file.subarray(at + LENGTH, at + LENGTH + size));
    const [type, checksum] = [record.number(FIELD.type), record.number(FIELD.checksum)];
    return { type, checksum, content: record.bytes(FIELD.content), end };
  } catch {
    // Its length is written, and its content not yet.
    return undefined;
  }
}

function frame({ type, checksum, content }: Omit<LogRecord, 'end'>): Buffer {
  const record = encodeMessage([FIELD.type, type], [FIELD.checksum, checksum], [FIELD.content, content]);
  const padding = -record.length & 7;
  const length = Buffer.alloc(LENGTH);
  length.writeUInt32LE(record.length);
  if (padding > 0) length.writeUInt8(0x80 | padding, LENGTH - 1);
  return Buffer.concat([length, record, Buffer.alloc(padding)]);
}
