// The module hooks of tests and benchmarks. Node.js strips their types itself.
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

const ROOT = new URL('../../../', import.meta.url).href;
const SOURCES = `${ROOT}src/`;
const CACHE = fileURLToPath(`${ROOT}node_modules/.cache/swarm-drill/tests/`);
const HOOKS = readFileSync(new URL(import.meta.url), 'utf8');

/** @returns {typeof import('esbuild')} */
const esbuild = () => createRequire(import.meta.url)('esbuild');

/**
 * In a clone, the package's own name means its sources.
 * @type {import('node:module').ResolveHookSync}
 */
export const resolve = (specifier, context, next) => {
  const [library, entry = 'index'] = /^swarm-drill(?:\/(workload|vitest))?$/.exec(specifier) ?? [];
  return next(library ? `${SOURCES}${entry}.ts` : specifier, context);
};

/** @type {import('node:module').LoadHookSync} */
export const load = (url, context, next) => {
  const isOfDrills = ['drills/', 'fixtures/'].some((folder) => url.startsWith(ROOT + folder));
  if (!isOfDrills || !fileURLToPath(url).endsWith('.ts')) return next(url, context);
  return { format: 'module', source: cached(fileURLToPath(url), importAsDrill), shortCircuit: true };
};

/** Evidence knows a drill's own check by the text that jiti makes of it, so the controls must load it with jiti, too. @param {string} file */
function importAsDrill(file) {
  const { metafile } = esbuild().buildSync({
    entryPoints: [file],
    format: 'esm',
    write: false,
    metafile: true,
  });
  const names = Object.values(metafile.outputs).flatMap(({ exports }) => exports);
  return `import { importTypeScript } from '${SOURCES}runner/select/import-typescript.ts';
const all = await importTypeScript(${JSON.stringify(file)});
${names.map((name) => `const $${name} = all.${name}; export { $${name} as ${name} };`).join('\n')}`;
}

/** Starting esbuild in each process would take longer than most test files. @param {string} file @param {(file: string) => string} make */
function cached(file, make) {
  const key = [HOOKS, file, readFileSync(file, 'utf8')].join('\0');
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
