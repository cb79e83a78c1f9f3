// Keeps dist/ up to date with src/. A clone runs the same files as a package, and calls this at each start.
import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** A file in dist/: size and time of each source when it was last compared. Asking for these is much faster than reading the sources. */
const SEEN = '.seen';

/**
 * @returns {Promise<URL>} of dist/, which is elsewhere if the clone can't be written
 * @throws {SyntaxError} for a source that can't be compiled
 */
export async function updateDist() {
  if (describeSources() === readSeen(ROOT)) return distIn(ROOT);
  const [{ withLock }, { replaceFile }, { writeDist }, { writablePlace }] = await Promise.all([
    import('../support/lock.mjs'),
    import('../loader/replace-file.mjs'),
    import('./write-dist.mjs'),
    import('./writable-place.mjs'),
  ]);
  const place = writablePlace(ROOT);
  const dist = join(place, 'dist');
  await withLock(dist, async () => {
    // Before they are read: one that is saved meanwhile is compiled by the next start.
    const seen = describeSources();
    if (seen === readSeen(place)) return;
    await writeDist(ROOT, dist, listFiles('src'));
    replaceFile(join(dist, SEEN), seen);
  });
  return distIn(place);
}

/** @param {string} place */
const distIn = (place) => pathToFileURL(join(place, 'dist/'));

function describeSources() {
  const lines = ['package-lock.json', ...listFiles('src')].map((file) => {
    const { size, mtimeMs } = statSync(ROOT + file);
    return `${file} ${size} ${Math.floor(mtimeMs)}`;
  });
  return lines.join('\n');
}

/** Leaves out the overviews, and what editors and Python put beside a source. @param {string} folder relative to the clone @returns {string[]} */
const listFiles = (folder) =>
  readdirSync(ROOT + folder, { withFileTypes: true }).flatMap((entry) => {
    if (/^[._#]|~$|^README\.md$/.test(entry.name)) return [];
    return entry.isDirectory() ? listFiles(`${folder}/${entry.name}`) : `${folder}/${entry.name}`;
  });

/** @param {string} place */
function readSeen(place) {
  try {
    return readFileSync(join(place, 'dist', SEEN), 'utf8');
  } catch {
    return undefined;
  }
}
