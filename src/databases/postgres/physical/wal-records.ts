// The records of a WAL segment that have a clock time. `pg_waldump` does not print a checkpoint's, and `restore` needs these times before
// it has a container of Postgres. The layouts are those of xlog_internal.h, xlogrecord.h, xact.h and pg_control.h, little-endian.

export type TimedRecord = {
  readonly lsn: bigint;
  /** In ms since 1970. A checkpoint has whole seconds, rounded down. */
  readonly at: number;
} & ({ readonly kind: 'commit' } | { readonly kind: 'checkpoint'; readonly timeline: number });

/** In bytes. The first page of a segment has the long header. */
const HEADER = { longPage: 40, page: 24, record: 24 };
const CONTINUES_RECORD = 1;
const POSTGRES_EPOCH = Date.UTC(2000, 0);

const align = (bytes: number): number => Math.ceil(bytes / 8) * 8;

/** Returns the position of the segment's first byte; undefined for a file that is no segment. */
export const startOf = (segment: Buffer): bigint | undefined =>
  segment.length >= HEADER.longPage && segment.readUInt32LE(36) >= 1024
    ? segment.readBigUInt64LE(8)
    : undefined;

/** Returns them in their order, without one that goes on in the next segment. It verifies no checksum: the replay does. */
export function readTimedRecords(segment: Buffer): TimedRecord[] {
  const pages = splitPages(segment);
  const stream = Buffer.concat(pages.map(({ body }) => body));
  const records: TimedRecord[] = [];
  let before = 0;
  for (const { body, lsn, first } of pages) {
    for (let offset = first; offset + 4 <= body.length;) {
      const length = body.readUInt32LE(offset);
      const bytes = stream.subarray(before + offset, before + offset + length);
      if (length < HEADER.record || bytes.length < length) break;
      const record = readRecord(bytes, lsn + BigInt(offset));
      if (record) records.push(record);
      offset += align(length);
    }
    before += body.length;
  }
  return records;
}

/** Stops at a page that is empty, or left from an earlier use of the file. `first` is where the page's first own record begins. */
function splitPages(segment: Buffer) {
  const start = startOf(segment);
  const pages: { readonly body: Buffer; readonly lsn: bigint; readonly first: number }[] = [];
  if (start === undefined) return pages;
  const size = segment.readUInt32LE(36);
  for (let offset = 0; offset + size <= segment.length; offset += size) {
    const page = segment.subarray(offset, offset + size);
    const address = start + BigInt(offset);
    if (page.readBigUInt64LE(8) !== address) break;
    const header = offset === 0 ? HEADER.longPage : HEADER.page;
    const first = page.readUInt16LE(2) & CONTINUES_RECORD ? align(page.readUInt32LE(16)) : 0;
    pages.push({ body: page.subarray(header), lsn: address + BigInt(header), first });
  }
  return pages;
}

const MANAGER = { xlog: 0, transaction: 1 };
const COMMIT = { plain: 0x00, prepared: 0x30 };
const XLOG = { shutdownCheckpoint: 0x00, onlineCheckpoint: 0x10, endOfRecovery: 0x90 };
/** The fields before a checkpoint's time differ between versions, and those after it don't. */
const CHECKPOINT_TIME_FROM_END = 24;

function readRecord(record: Buffer, lsn: bigint): TimedRecord | undefined {
  const [info, manager] = [record.readUInt8(16), record.readUInt8(17)];
  if (manager !== MANAGER.xlog && manager !== MANAGER.transaction) return undefined;
  const data = mainDataOf(record);
  if (data.length < 8) return undefined;
  const at = POSTGRES_EPOCH + Number(data.readBigInt64LE(0) / 1000n);
  if (manager === MANAGER.transaction)
    return Object.values(COMMIT).includes(info & 0x70) ? { kind: 'commit', lsn, at } : undefined;
  const type = info & 0xf0;
  if (type === XLOG.endOfRecovery && data.length >= 12)
    return { kind: 'checkpoint', lsn, at, timeline: data.readUInt32LE(8) };
  const isCheckpoint = type === XLOG.shutdownCheckpoint || type === XLOG.onlineCheckpoint;
  if (!isCheckpoint || data.length < CHECKPOINT_TIME_FROM_END) return undefined;
  const seconds = data.readBigInt64LE(data.length - CHECKPOINT_TIME_FROM_END);
  return { kind: 'checkpoint', lsn, at: Number(seconds) * 1000, timeline: data.readUInt32LE(8) };
}

/** The bytes that a part of a record's header takes, by its first byte: top transaction, origin, long and short length of the data. */
const PARTS: Readonly<Record<number, number>> = { 252: 5, 253: 3, 254: 5, 255: 2 };

/** Returns nothing for a record that changes a block: none with a time does. */
function mainDataOf(record: Buffer): Buffer {
  for (let offset = HEADER.record; ;) {
    const id = record[offset] ?? 0;
    const length = PARTS[id];
    if (length === undefined) return Buffer.alloc(0);
    offset += length;
    if (id >= 254) return record.subarray(offset);
  }
}
