// Detects saved files by polling. File system events are missing in shared directories, and editors replace a
// file in several steps.
import { stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

const PAUSE_MS = 100;

/**
 * Returns a fingerprint of each file: mtime, inode and size. It is empty for a missing file, such as one that
 * is being replaced.
 */
async function fingerprint(files: readonly string[]): Promise<readonly string[]> {
  return Promise.all(
    files.map(async (file) => {
      const found = await stat(file).catch(() => undefined);
      return found ? `${found.mtimeMs} ${found.ino} ${found.size}` : '';
    }),
  );
}

export interface Saves {
  /** Resolves after a file was saved since the last call. @returns when, in ms since 1970 @throws when `signal` is aborted */
  next(signal: AbortSignal): Promise<number>;
}

/** @param list returns the files to watch, which may change after each save */
export async function watchSaves(list: () => readonly string[]): Promise<Saves> {
  let files = list();
  let known = await fingerprint(files);
  return {
    async next(signal) {
      for (;;) {
        const now = list();
        // A file that is new in the list was just read, so its current state is not a change.
        if (now.join('\n') !== files.join('\n')) {
          const before = new Map(files.map((file, index) => [file, known[index] ?? '']));
          const seen = await fingerprint(now);
          known = now.map((file, index) => before.get(file) ?? seen[index] ?? '');
          files = now;
        }
        const seen = await fingerprint(files);
        if (seen.some((one, index) => one !== known[index])) {
          const savedAt = await waitUntilWritten(files, known, seen);
          known = await fingerprint(files);
          return savedAt;
        }
        await sleep(PAUSE_MS, undefined, { signal });
      }
    },
  };
}

/** Waits until nothing changes any more, and no changed file is missing or empty. */
async function waitUntilWritten(
  files: readonly string[],
  known: readonly string[],
  first: readonly string[],
): Promise<number> {
  let before = first;
  const began = Date.now();
  for (;;) {
    await sleep(PAUSE_MS / 2);
    const now = await fingerprint(files);
    const isWhole = now.every((one, index) => one === known[index] || (one !== '' && !one.endsWith(' 0')));
    if (now.join() === before.join() && (isWhole || Date.now() - began > 1000)) break;
    before = now;
  }
  return began - PAUSE_MS / 2;
}
