// Everything runs from dist/. A clone brings it up to date first: `npm link` gives the command and the library to people who then update
// with `git pull`.
import { existsSync } from 'node:fs';

const sources = new URL('../src/', import.meta.url);
const dist = new URL('../dist/', import.meta.url);
const isClone = existsSync(sources);

/** @param {string} path of a file in plain JavaScript, which is in both folders */
const importPlain = (path) => import(new URL(path, isClone ? sources : dist).href);

/**
 * Starts the program with the arguments of this process.
 * @returns {Promise<unknown>}
 */
export const startProgram = () => importPlain('cli/start.mjs');

/**
 * Loads an entry of the library.
 * @param {string} name
 */
export async function loadLibrary(name) {
  (await importPlain('cli/start-error.mjs')).requireNode();
  const compiled = isClone ? await (await importPlain('build/dist.mjs')).updateDist() : dist;
  return await import(new URL(`${name}.js`, compiled).href);
}
