// What `import()` of an own module becomes in the commands and the runner, which load hundreds of files that way.
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

const require = createRequire(import.meta.url);

/** Node.js 22.12 would warn. */
const IS_WANTED = process.versions.node.startsWith('20.');

/**
 * Loads a module without waiting for each of its files, which saves a quarter of the time. Node.js refuses that while one of these files
 * is being imported: so it is not for the library, which runs in the processes of others.
 * @param {string} importer its address
 * @param {string} path
 * @returns {Promise<unknown>}
 */
export async function importAtOnce(importer, path) {
  const url = new URL(path, importer);
  return IS_WANTED ? require(fileURLToPath(url)) : import(url.href);
}
