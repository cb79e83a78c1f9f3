// Copies an SQLite database that may be in use, without a lock.
import { createWriteStream } from 'node:fs';
import { rm, statfs } from 'node:fs/promises';
import { freemem } from 'node:os';
import { dirname } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { isDeepStrictEqual } from 'node:util';
import { IN_MEMORY } from '../../support/private-places.ts';
import type { DatabaseFiles } from '../database.ts';

/** The logs come after the main file: they then contain every page that changed while it was read. */
const SUFFIXES = ['', '-wal', '-journal'];
const ATTEMPTS = 3;
const WAL_HEADER_BYTES = 32;

type Copy = { readonly isConsistent: boolean; readonly walBytes: number } | { readonly unknown: string };

/** Retries if the database changed meanwhile. @throws if a file is unreadable, or the signal fires */
export async function copyLive(
  files: DatabaseFiles,
  path: string,
  copy: string,
  signal: AbortSignal,
): Promise<Copy> {
  const statAll = () => Promise.all(SUFFIXES.map((suffix) => files.stat(path + suffix)));
  for (let attempt = 1; ; attempt++) {
    await Promise.all(SUFFIXES.map((suffix) => rm(copy + suffix, { force: true })));
    const before = await statAll();
    if (!before[0]) return { unknown: 'the file no longer exists' };
    if (before.reduce((sum, one) => sum + (one?.bytes ?? 0), 0) > (await usableBytes(dirname(copy))))
      return { unknown: 'a copy would take too much of the free space in TMPDIR' };
    const walBytes = before[1]?.bytes ?? 0;
    const header = walBytes > 0 ? await readWalHeader(files, path) : undefined;
    try {
      for (const suffix of SUFFIXES.filter((_, index) => before[index]))
        await pipeline(await files.read(path + suffix), createWriteStream(copy + suffix, { mode: 0o600 }), {
          signal,
        });
    } catch (error) {
      if (signal.aborted || isDeepStrictEqual(before, await statAll())) throw error;
      // A commit has removed the log.
      if (attempt < ATTEMPTS) continue;
      return { isConsistent: false, walBytes };
    }
    // A WAL only grows until it restarts, which changes its header: https://www.sqlite.org/fileformat2.html#wal_reset
    const isConsistent =
      isDeepStrictEqual(before, await statAll()) ||
      (header !== undefined && header === (await readWalHeader(files, path)));
    if (isConsistent || attempt === ATTEMPTS) return { isConsistent, walBytes };
  }
}

/** A tmpfs takes its space from production's memory. */
async function usableBytes(directory: string): Promise<number> {
  const { bavail, bsize, type } = await statfs(directory);
  return Math.min((bavail * bsize) / 2, IN_MEMORY.includes(type) ? freemem() / 4 : Infinity);
}

async function readWalHeader(files: DatabaseFiles, path: string): Promise<string | undefined> {
  let start = Buffer.alloc(0);
  try {
    for await (const chunk of (await files.read(`${path}-wal`)) as AsyncIterable<Buffer>) {
      start = Buffer.concat([start, chunk]);
      if (start.length >= WAL_HEADER_BYTES) return start.toString('hex', 0, WAL_HEADER_BYTES);
    }
  } catch {
    // The last connection removes the WAL when it closes.
  }
  return undefined;
}
