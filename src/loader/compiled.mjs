// The JavaScript of TypeScript files. That of a clone's own drills and tests is kept by content, since loading the compiler takes longer than reading it.
// A project's drills are compiled each time: they may have passwords, of which no copy is to stay.
import { createHash } from 'node:crypto';
import { mkdirSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { replaceFile } from './replace-file.mjs';

const PACKAGE = fileURLToPath(new URL('../..', import.meta.url));
/** New dependencies replace node_modules, and this folder with it. */
const CACHE = join(PACKAGE, 'node_modules/.cache/swarm-drill/compiled');
const RESOURCES = new URL('../support/backports/resources.mjs', import.meta.url).href;
const COMPILER = ['./compile.mjs', './lower-using.mjs'];

/** @type {string | undefined} */
let compilerKey;

/** @param {string} file @throws {SyntaxError} */
export function readCompiled(file) {
  const source = readFileSync(file, 'utf8');
  if (!file.startsWith(PACKAGE)) return compile(source, file);
  compilerKey ??= hashOf(
    RESOURCES,
    ...COMPILER.map((name) => readFileSync(new URL(name, import.meta.url), 'utf8')),
  );
  const kept = join(CACHE, hashOf(compilerKey, source));
  try {
    return readFileSync(kept, 'utf8');
  } catch {
    const code = compile(source, file);
    keep(kept, code);
    return code;
  }
}

/** @param {string[]} texts */
const hashOf = (...texts) => createHash('sha256').update(texts.join('\0')).digest('hex');

/** @param {string} source @param {string} file */
function compile(source, file) {
  /** @type {typeof import('./compile.mjs')} */
  const compiler = createRequire(import.meta.url)('./compile.mjs');
  return compiler.compile(source, { file, resources: RESOURCES });
}

/** @param {string} path @param {string} code */
function keep(path, code) {
  try {
    mkdirSync(CACHE, { recursive: true });
    replaceFile(path, code);
  } catch {
    // A clone that can't be written compiles at each start.
  }
}
