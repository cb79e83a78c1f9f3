// The labels that rustic gives its snapshots. restic reads the same repositories, and prints no field that it does not know.
import { createZstdDecompress } from 'node:zlib';
import { createDecipheriv } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';

/** In bytes: a file is a nonce, the encrypted text, and a MAC, which restic has checked when it listed the snapshots. */
const [NONCE, MAC] = [16, 16];
/** The first byte of a compressed text. */
const COMPRESSED = 2;

/**
 * As https://restic.readthedocs.io/en/stable/100_references.html#design describes the files.
 * @param repository a folder of this machine @param masterKey what `restic cat masterkey` prints
 */
export async function readLabel(
  repository: string,
  id: string,
  masterKey: string,
): Promise<string | undefined> {
  const key = Buffer.from((JSON.parse(masterKey) as { encrypt: string }).encrypt, 'base64');
  const sealed = await readFile(join(repository, 'snapshots', id));
  const plain = createDecipheriv('aes-256-ctr', key, sealed.subarray(0, NONCE)).update(
    sealed.subarray(NONCE, -MAC),
  );
  const json =
    plain[0] === COMPRESSED
      ? await text(Readable.from([plain.subarray(1)]).pipe(createZstdDecompress()))
      : plain.toString();
  const { label } = JSON.parse(json) as { label?: unknown };
  return typeof label === 'string' && label !== '' ? label : undefined;
}
