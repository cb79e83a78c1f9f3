// What Node.js asks for each import: where a module is, and what its code is. It calls these functions in the thread that imports, or, before
// version 22.15, in a thread of their own, where the next hook answers with a promise.
import { fileURLToPath } from 'node:url';
import { readCompiled } from './compiled.mjs';

/**
 * What the thread that imports shares with the hooks.
 * @typedef {object} Shared
 * @property {Int32Array} save how often `watch` has loaded its drill
 * @property {import('node:worker_threads').MessagePort} imported gets the path of each file of the project that such a drill imports
 */

/** @typedef {{ readonly url: string, readonly format?: string | null | undefined }} Resolved */

const DIST = new URL('..', import.meta.url).href;
const SOURCES = new URL('../../src/', import.meta.url).href;
const LIBRARY = new Map([
  ['swarm-drill', `${DIST}index.js`],
  ['swarm-drill/workload', `${DIST}workload.js`],
]);

/** @type {Shared} */
let shared;

/** @param {Shared} given */
export function initialize(given) {
  shared = given;
}

/**
 * @param {string} specifier
 * @param {object} context
 * @param {(specifier: string, context: object) => Resolved | Promise<Resolved>} next
 */
export function resolve(specifier, context, next) {
  const resolved = next(LIBRARY.get(specifier) ?? specifier, context);
  return resolved instanceof Promise ? resolved.then(redirect) : redirect(resolved);
}

/** The tests of a clone import its sources, and get the modules that the program runs. @param {Resolved} resolved @returns {Resolved} */
function redirect(resolved) {
  if (!resolved.url.startsWith(SOURCES)) return ofThisSave(resolved);
  return {
    ...resolved,
    url: DIST + resolved.url.slice(SOURCES.length).replace(/\.ts\b/, '.js'),
    format: 'module',
  };
}

/** Node.js keeps a module for as long as the process runs, unless its address is another one. @param {Resolved} resolved */
function ofThisSave(resolved) {
  const { url } = resolved;
  const save = Atomics.load(shared.save, 0);
  if (save === 0 || !url.startsWith('file:') || url.startsWith(DIST) || url.includes('/node_modules/'))
    return resolved;
  shared.imported.postMessage(fileURLToPath(url));
  return { ...resolved, url: `${url}?save=${save}` };
}

/**
 * A file that ends with .ts is always a module: `npm init` writes "type": "commonjs".
 * @param {string} url
 * @param {object} context
 * @param {(url: string, context: object) => unknown} next
 */
export function load(url, context, next) {
  const file = url.startsWith('file:') ? fileURLToPath(url) : '';
  if (!/\.[cm]?ts$/.test(file)) return next(url, context);
  return {
    format: file.endsWith('.cts') ? 'commonjs' : 'module',
    source: readCompiled(file),
    shortCircuit: true,
  };
}
