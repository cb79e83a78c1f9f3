// The module hooks of tests and benchmarks. Before Node.js 22.15 they run in a thread of their own, where the next hook returns a promise.
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

/** @typedef {{ readonly url: string }} Resolved */

const ROOT = new URL('../../../', import.meta.url).href;
const SOURCES = `${ROOT}src/`;
const CACHE = fileURLToPath(`${ROOT}node_modules/.cache/swarm-drill/tests/`);
const HOOKS = readFileSync(new URL(import.meta.url), 'utf8');

/** @returns {typeof import('esbuild')} */
const esbuild = () => createRequire(import.meta.url)('esbuild');

let dist = '';

/** @param {string} url of dist/ */
export function initialize(url) {
  dist = url;
}

/**
 * A test that imports a source gets the module that the program runs.
 * @param {string} specifier
 * @param {object} context
 * @param {(specifier: string, context: object) => Resolved | Promise<Resolved>} next
 */
export function resolve(specifier, context, next) {
  const [library, entry = 'index'] = /^swarm-drill(?:\/(workload|vitest))?$/.exec(specifier) ?? [];
  const found = next(library ? `${dist}${entry}.js` : specifier, context);
  return found instanceof Promise ? found.then(inDist) : inDist(found);
}

/** @param {Resolved} found */
const inDist = (found) =>
  found.url.startsWith(SOURCES)
    ? { url: dist + found.url.slice(SOURCES.length).replace(/\.ts\b/, '.js') }
    : found;

/**
 * @param {string} url
 * @param {object} context
 * @param {(url: string, context: object) => unknown} next
 */
export function load(url, context, next) {
  const file = url.startsWith('file:') ? fileURLToPath(url) : '';
  if (!file.endsWith('.ts')) return next(url, context);
  const isOfDrills = ['drills/', 'fixtures/'].some((folder) => url.startsWith(ROOT + folder));
  const source = cached(file, isOfDrills ? importAsDrill : compile);
  return { format: 'module', source, shortCircuit: true };
}

/** @param {string} file */
const compile = (file) =>
  esbuild().transformSync(readFileSync(file), {
    loader: 'ts',
    target: 'node20',
    sourcefile: file,
    sourcemap: 'inline',
    tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
  }).code;

/** Evidence knows a check by its compiled text, so the controls must get the built-in ones from the loader of drills. @param {string} file */
function importAsDrill(file) {
  const { metafile } = esbuild().buildSync({
    entryPoints: [file],
    format: 'esm',
    write: false,
    metafile: true,
  });
  const names = Object.values(metafile.outputs).flatMap(({ exports }) => exports);
  return `import { importTypeScript } from '${dist}runner/select/import-typescript.js';
const all = await importTypeScript(${JSON.stringify(file)});
${names.map((name) => `const $${name} = all.${name}; export { $${name} as ${name} };`).join('\n')}`;
}

/** Starting esbuild in each process would take longer than most test files. @param {string} file @param {(file: string) => string} make */
function cached(file, make) {
  const key = [HOOKS, dist, file, readFileSync(file, 'utf8')].join('\0');
  const path = CACHE + createHash('sha256').update(key).digest('hex');
  if (existsSync(path)) return readFileSync(path, 'utf8');
  const code = make(file);
  try {
    const unfinished = `${path}.${randomUUID()}`;
    mkdirSync(CACHE, { recursive: true });
    writeFileSync(unfinished, code);
    renameSync(unfinished, path);
  } catch {
    // Some tests run as another user, who can't write there.
  }
  return code;
}
