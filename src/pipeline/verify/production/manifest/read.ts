// Reads and validates a manifest in one pass. The file lists stay in memory, compressed, in batches for each mount.
import type { Readable } from 'node:stream';
import { compressInMemory, decompressInMemory } from '../../../../support/compress-in-memory.ts';
import { DrillError, finding, reasonOf } from '../../../../support/errors.ts';
import { parseLoosely } from '../../../../support/parse-loosely.ts';
import {
  type FileEntry,
  FORMAT,
  Header,
  type Manifest,
  ManifestRecord,
  type Mount,
  type MountRecord,
  SQLITE_RECORD,
  SYMLINK,
} from './format.ts';
import { LIMITS, type Limits, readElements, tooLarge } from './lines.ts';

/** The length of the JSON text of one batch: a few thousand files. */
const BATCH_LENGTH = 256 * 1024;

/**
 * @param open is called once. Its stream may be compressed or plain
 * @param name for messages, which never quote the contents
 * @throws DrillError `no-manifest` for another kind of file, `manifest-damaged`, `manifest-refused` beyond a limit or for a newer format
 */
export async function readManifest(
  open: () => Promise<Readable>,
  name: string,
  limits = LIMITS,
): Promise<Manifest> {
  const stored = await open();
  try {
    let reader: Reader | undefined;
    for await (const elements of readElements(stored, name, limits))
      for (const text of elements)
        if (reader) reader.add(text);
        else reader = new Reader(parseHeader(text, name), name, limits);
    if (!reader) throw damaged(name, 'it is empty');
    return reader.finish();
  } catch (error) {
    throw error instanceof DrillError ? error : damaged(name, reasonOf(error));
  } finally {
    stored.destroy();
  }
}

const damaged = (name: string, reason: string): Error =>
  finding(`${name} is truncated or damaged: ${reason}`, {
    code: 'manifest-damaged',
    hint: 'Look for a warning from `swarm-drill manifest` in the log of the backup job. Make sure that the job waits for `swarm-drill manifest` to finish before it starts the backup.',
  });

function parseHeader(text: string, name: string): Header {
  const value = parseLoosely(text) as Record<string, unknown> | undefined;
  const format = value?.['swarm-drill-manifest'];
  if (typeof format === 'number' && format > FORMAT)
    throw finding(`${name} has the newer format ${format}, and this version reads format ${FORMAT}`, {
      code: 'manifest-refused',
      hint: 'Update swarm-drill on the machine that runs the drill.',
    });
  const { data } = Header.safeParse(value);
  if (!data) throw damaged(name, 'its header is invalid');
  return data;
}

/** Written by hand because it runs for every file. */
const isFileEntry = (value: unknown): boolean =>
  Array.isArray(value) &&
  typeof value[0] === 'string' &&
  (value[1] === null || (Number.isInteger(value[1]) && value[1] >= 0)) &&
  typeof value[2] === 'number' &&
  (value[3] === undefined || value[3] === SYMLINK || isAccess(value[3]));

const isAccess = (value: unknown): boolean =>
  Array.isArray(value) && value.length === 3 && value.every(Number.isInteger);

class Reader {
  readonly #header: Header;
  readonly #name: string;
  readonly #limits: Limits;
  readonly #records: ManifestRecord[] = [];
  readonly #mounts: Mount[] = [];
  /** By the source of the mount. */
  readonly #batches = new Map<string, Buffer[]>();
  #mount: MountRecord | undefined;
  #batch = '';
  #position = 1;
  #recordLength = 0;
  #endedAt: string | undefined;

  constructor(header: Header, name: string, limits: Limits) {
    this.#header = header;
    this.#name = name;
    this.#limits = limits;
  }

  add(text: string): void {
    this.#position++;
    const isValid =
      this.#endedAt === undefined && (text.startsWith('[') ? this.#addFile(text) : this.#addRecord(text));
    if (!isValid) throw damaged(this.#name, `record ${this.#position} is invalid`);
  }

  #addFile(text: string): boolean {
    if (!this.#mount || !isFileEntry(parseLoosely(text))) return false;
    this.#batch += `,${text}`;
    if (this.#batch.length >= BATCH_LENGTH) this.#flush(this.#mount);
    return true;
  }

  #addRecord(text: string): boolean {
    const { records: limit } = this.#limits;
    if ((this.#recordLength += text.length) > limit)
      throw tooLarge(this.#name, 'its services, tables and hashes', limit);
    const { data } = ManifestRecord.safeParse(parseLoosely(text));
    if (!data) return false;
    if (data.record === 'mount') {
      if (this.#mount || this.#batches.has(data.source)) return false;
      this.#mount = data;
      this.#batches.set(data.source, []);
    } else if (data.record === 'mount-end') {
      if (!this.#mount) return false;
      this.#flush(this.#mount);
      const { record: _record, ...mount } = { ...this.#mount, ...data };
      this.#mounts.push(mount);
      this.#mount = undefined;
    } else if (data.record === 'end') {
      if (this.#mount) return false;
      this.#endedAt = data.endedAt;
    } else this.#records.push(data);
    return true;
  }

  #flush({ source }: MountRecord): void {
    if (this.#batch !== '') this.#batches.get(source)?.push(compressInMemory(`[${this.#batch.slice(1)}]`));
    this.#batch = '';
  }

  finish(): Manifest {
    if (this.#endedAt === undefined) throw damaged(this.#name, 'its end record is missing');
    const batches = this.#batches;
    return {
      ...this.#header,
      endedAt: this.#endedAt,
      services: this.#records.filter((one) => one.record === 'service'),
      mounts: this.#mounts,
      servers: this.#records.filter((one) => one.record === 'server'),
      sqlite: this.#records.filter((one) => one.record === SQLITE_RECORD),
      async *entries({ source }) {
        for (const batch of batches.get(source) ?? [])
          yield JSON.parse(decompressInMemory(batch).toString()) as FileEntry[];
      },
    };
  }
}
