// Writes dist/libraries/: few files for the libraries of bundled.mjs, and their licenses.
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { build } from 'esbuild';
import { BUNDLED, bundleOf, NEWER_GLOBALS } from './bundled.mjs';
import { licensesOf } from './licenses.mjs';
import { withoutGlobals } from './without-globals.mjs';

/** Loaded with dockerode and Testcontainers, for BuildKit and ssh. This program builds without the first, and starts OpenSSH for the second. */
export const UNUSED = /^(?:ssh2|protobufjs|@grpc\/grpc-js|@grpc\/proto-loader)$/;

/** Half of zod. English is imported by itself. */
const ZOD_LANGUAGES = /^\.\.\/locales\/index\.js$/;

/** Much of it is CommonJS, which needs `require` for the modules of Node.js. */
const OPENING = `import { createRequire as $createRequire } from 'node:module'; const require = $createRequire(import.meta.url);`;

/** @param {string} root of the clone @param {string} dist */
export async function bundleLibraries(root, dist) {
  const { metafile } = await build({
    absWorkingDir: root,
    entryPoints: {
      ...Object.fromEntries(BUNDLED.map((name) => [bundleOf(name), `library:${name}`])),
      [bundleOf(NEWER_GLOBALS)]: `src/loader/${NEWER_GLOBALS}`,
    },
    outdir: dist,
    chunkNames: 'libraries/shared-[hash]',
    bundle: true,
    splitting: true,
    metafile: true,
    platform: 'node',
    format: 'esm',
    target: 'node20',
    banner: { js: OPENING },
    // Less to read at each start. Names stay, for stacks.
    minifyWhitespace: true,
    lineLimit: 200,
    legalComments: 'none',
    logLevel: 'silent',
    plugins: [
      leaveOut(UNUSED),
      leaveOut(ZOD_LANGUAGES),
      withoutGlobals,
      withoutUrlWarning,
      withAllExports(root),
    ],
  });
  writeFileSync(join(dist, 'libraries/LICENSES.txt'), licensesOf(root, Object.keys(metafile.inputs)));
}

/**
 * Node.js 24 warns of `url.parse` and `url.resolve` unless the caller is in node_modules, which dist/ of a clone is not. The methods of
 * `url.Url` do the same without a warning.
 * @type {import('esbuild').Plugin}
 */
const withoutUrlWarning = {
  name: 'without the warning of url',
  setup(building) {
    building.onLoad({ filter: /docker-modem.lib.\w+\.js$/ }, ({ path }) => ({
      contents: readFileSync(path, 'utf8')
        .replaceAll('url.parse(', 'new url.Url().parse(')
        .replaceAll(
          'url.resolve(',
          '((from, to) => new url.Url().parse(from, false, true).resolveObject(to).format())(',
        ),
    }));
  },
};

/** Puts an empty module in place of these. @param {RegExp} names @returns {import('esbuild').Plugin} */
export const leaveOut = (names) => ({
  name: 'unused',
  setup(building) {
    building.onResolve({ filter: names }, ({ path }) => ({ path, namespace: 'unused' }));
    building.onLoad({ filter: /./, namespace: 'unused' }, () => ({ contents: 'module.exports = {};' }));
  },
});

/** Of CommonJS, esbuild would export only `default`: Node.js finds the other names. @param {string} root @returns {import('esbuild').Plugin} */
const withAllExports = (root) => ({
  name: 'library',
  setup(building) {
    building.onResolve({ filter: /^library:/ }, ({ path }) => ({
      path: path.slice('library:'.length),
      namespace: 'library',
    }));
    building.onLoad({ filter: /./, namespace: 'library' }, async ({ path }) => {
      const names = Object.keys(await import(path)).filter((name) => /^[a-z]\w*$/i.test(name));
      return { contents: `export { ${names.join(', ')} } from '${path}';`, resolveDir: root };
    });
  },
});
