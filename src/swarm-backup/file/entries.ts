// The files of a swarm directory: as they are read, as a tar has them, and as a manifest lists them.
import { createHash } from 'node:crypto';
import type { Header } from 'tar-stream';
import { type DrillError, finding } from '../../support/errors.ts';
import { sha256 } from '../../support/sha256.ts';
import { type FileFact, isPathBelow } from './manifest.ts';
import type { Content } from '../../support/program/tar-entries.ts';
import { SWARM } from './node-key.ts';

/** A file that was read whole, or a directory, which has no bytes. */
export interface SwarmFile extends Omit<FileFact, 'size' | 'sha256'> {
  readonly bytes: Buffer;
}

/** Returns what a manifest says of it. */
export const factOf = ({ bytes, ...file }: SwarmFile): FileFact => ({
  ...file,
  size: bytes.length,
  sha256: file.type === 'file' ? sha256(bytes) : '',
});

/** The error for something that can't be copied. */
export const oddEntry = (reason: string): DrillError => finding(reason, { code: 'odd-entry' });

/** @throws what `refuse` makes of an entry that does not belong into a swarm directory */
export function parseHeader(
  header: Header,
  refuse: (reason: string) => DrillError,
): Omit<FileFact, 'sha256'> {
  const path = header.name.replace(/\/$/, '');
  if (header.type !== 'file' && header.type !== 'directory')
    throw refuse(`${path} is a ${header.type}, but Docker keeps only files and directories there`);
  if (!isPathBelow(path, SWARM)) throw refuse(`"${path}" is not a path inside the swarm directory`);
  return {
    path,
    type: header.type,
    mode: (header.mode ?? 0) & 0o7777,
    uid: header.uid ?? 0,
    gid: header.gid ?? 0,
    mtime: Math.floor((header.mtime?.getTime() ?? 0) / 1000),
    size: header.size ?? 0,
  };
}

/** Compares the entries of a tar with a manifest: they must be the same, in the same order. @param refuse creates the error for a difference */
export function matchEntries(files: readonly FileFact[], refuse: (reason: string) => DrillError) {
  let at = 0;
  return {
    /** @throws when it is not the expected entry */
    next(header: Header): FileFact {
      const found = parseHeader(header, refuse);
      const fact = files[at++];
      if (fact?.path !== found.path || fact.type !== found.type || fact.size !== found.size)
        throw refuse(
          `expected ${fact ? `${fact.path} of ${fact.size} bytes` : 'the end'}, got ${found.path} of ${found.size} bytes`,
        );
      return fact;
    },
    /** Returns the content of `fact`, which throws at its end when the hash differs. */
    async *compared(fact: FileFact, content: Content): Content {
      const hash = createHash('sha256');
      for await (const chunk of content) {
        hash.update(chunk);
        yield chunk;
      }
      if (fact.type === 'file' && hash.digest('hex') !== fact.sha256)
        throw refuse(`${fact.path}: its SHA-256 differs from manifest.json`);
    },
    /** @throws when entries are missing */
    end(): void {
      const missing = files.slice(at).map(({ path }) => path);
      if (missing.length > 0) throw refuse(`${missing.join(', ')} missing`);
    },
  };
}
