// The labels that rustic gives its snapshots. restic reads the same repositories, and prints no field that it does not know.
import { createZstdDecompress } from 'node:zlib';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { decrypt } from './encryption.ts';

/** The first byte of a compressed text. */
const COMPRESSED = 2;

/** @param repository a folder of this machine @param key the master key */
export async function readLabel(repository: string, id: string, key: Buffer): Promise<string | undefined> {
  const plain = decrypt(await readFile(join(repository, 'snapshots', id)), key);
  const json =
    plain[0] === COMPRESSED
      ? await text(Readable.from([plain.subarray(1)]).pipe(createZstdDecompress()))
      : plain.toString();
  const { label } = JSON.parse(json) as { label?: unknown };
  return typeof label === 'string' && label !== '' ? label : undefined;
}
