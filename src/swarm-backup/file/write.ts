// Writes a swarm file as a stream: a tar of the manifest and the swarm directory, compressed by zstd, encrypted by age.
import { createHash } from 'node:crypto';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createZstdCompress } from 'node:zlib';
import { pack, type Pack } from 'tar-stream';
import type { FileFact, Manifest } from './manifest.ts';
import { type OpeningKey, type SealingKey, sealStream } from './seal.ts';
import type { BackupTarget } from './target.ts';
import { runLinked } from '../../support/program/linked-streams.ts';
import type { Content } from '../../support/program/tar-entries.ts';

export const MANIFEST = 'manifest.json';

type Contents = Iterable<Buffer> | Content;

export interface Written {
  readonly bytes: number;
  readonly sha256: string;
  /** Decrypts what was just written, to read it back. */
  readonly key: OpeningKey;
}

/** Writes a swarm file, and returns when it is on the disk. @param contentOf the bytes of a file that `manifest` lists */
export async function writeSwarmFile(
  target: BackupTarget,
  lock: SealingKey,
  manifest: Manifest,
  contentOf: (file: FileFact) => Contents,
): Promise<Written> {
  const packed = pack();
  const compressed = createZstdCompress();
  const { sealed, key } = await sealStream(compressed, lock);
  const hash = createHash('sha256');
  let bytes = 0;
  const counted = async function* (chunks: Content): Content {
    for await (const chunk of chunks) {
      hash.update(chunk);
      bytes += chunk.length;
      yield chunk;
    }
  };
  await runLinked(
    (signal) => fill(packed, manifest, contentOf, signal),
    (signal) => pipeline(Readable.from(packed), compressed, { signal }),
    (signal) => pipeline(sealed, counted, (chunks: Content) => target.write(chunks), { signal }),
  );
  return { bytes, sha256: hash.digest('hex'), key };
}

async function fill(
  packed: Pack,
  manifest: Manifest,
  contentOf: (file: FileFact) => Contents,
  signal: AbortSignal,
): Promise<void> {
  const text = Buffer.from(JSON.stringify(manifest, undefined, 1));
  await pipeline([text], packed.entry({ name: MANIFEST, mode: 0o600, size: text.length }), { signal });
  for (const file of manifest.files) await addEntry(packed, file, file.path, contentOf(file), signal);
  packed.finalize();
}

/** Adds one file or directory to a tar. */
export async function addEntry(
  packed: Pack,
  { type, mode, uid, gid, mtime, size }: FileFact,
  name: string,
  content: Contents,
  signal: AbortSignal,
): Promise<void> {
  const entry = packed.entry({ name, type, mode, uid, gid, mtime: new Date(mtime * 1000), size });
  await pipeline(content, entry, { signal });
}
