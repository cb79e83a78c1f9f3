// Notices when files are saved. It looks at them a few times a second: events of the file system are missing in shared folders, and editors
// replace a file in several steps.
import { stat } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';

const PAUSE_MS = 100;

/** When each file was last changed, and its size; a file that is being replaced is not there for a moment. */
async function look(files: readonly string[]): Promise<readonly string[]> {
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

/** @param list returns the files that count now */
export async function watchSaves(list: () => readonly string[]): Promise<Saves> {
  let files = list();
  let known = await look(files);
  return {
    async next(signal) {
      for (;;) {
        const now = list();
        // Those that came with the last change are as they were read.
        if (now.join('\n') !== files.join('\n')) {
          const before = new Map(files.map((file, index) => [file, known[index] ?? '']));
          const seen = await look(now);
          known = now.map((file, index) => before.get(file) ?? seen[index] ?? '');
          files = now;
        }
        const seen = await look(files);
        if (seen.some((one, index) => one !== known[index])) {
          const savedAt = await waitUntilWritten(files, known, seen);
          known = await look(files);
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
    const now = await look(files);
    const isWhole = now.every((one, index) => one === known[index] || (one !== '' && !one.endsWith(' 0')));
    if (now.join() === before.join() && (isWhole || Date.now() - began > 1000)) break;
    before = now;
  }
  return began - PAUSE_MS / 2;
}
