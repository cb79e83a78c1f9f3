// Where a clone's sources are compiled to. A systemd service sees the clone read-only, and has to run what `git pull` has brought.
import { createHash } from 'node:crypto';
import { accessSync, constants, existsSync, mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { cacheDirectory } from '../support/cache-directory.mjs';

/**
 * Returns the folder that dist/ is in: the clone, or else one in the cache with links to it. By these, the compiled files find the clone
 * and its dependencies.
 * @param {string} root of the clone
 */
export function writablePlace(root) {
  if ([root, join(root, 'dist')].filter(existsSync).every(isWritable)) return root;
  const place = join(
    cacheDirectory(),
    'clones',
    createHash('sha256').update(root).digest('hex').slice(0, 16),
  );
  mkdirSync(place, { recursive: true });
  for (const name of ['package.json', 'node_modules'])
    try {
      symlinkSync(join(root, name), join(place, name));
    } catch (error) {
      if (/** @type {NodeJS.ErrnoException} */ (error).code !== 'EEXIST') throw error;
    }
  return place;
}

/** @param {string} folder */
function isWritable(folder) {
  try {
    accessSync(folder, constants.W_OK);
    return true;
  } catch {
    return false;
  }
}
