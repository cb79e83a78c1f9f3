// Makes the one file that `swarm bundle` writes: bundle/main.ts with everything that it imports.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { NEEDED_NODE, OLDEST_NODE } from '../src/support/node-version.mjs';
import { licensesOf } from './licenses.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

/** Loaded with dockerode, for BuildKit and ssh. This program builds without the first, and starts OpenSSH for the second. */
const UNUSED = /^(?:ssh2|protobufjs|@grpc\/grpc-js|@grpc\/proto-loader)$/;

/** Only for drills, and for registries with a login. */
const NOT_ON_MANAGERS = /^testcontainers(?:\/.*)?$/;

/** These modules read files next to themselves, but only in functions that the bundle never calls. */
const READS_ONLY_IN_DRILLS = /^src\/(?:support\/project\.ts$|databases\/sqlite\/)/;

/**
 * It runs whatever the name of the file is. Node.js takes one that ends with .mjs for a module, and one without an ending for CommonJS:
 * only `import()` works in both.
 * @param {string} version
 */
const opening = (version) => `#!/usr/bin/env node
// swarm-drill ${version}: \`manifest\`, \`swarm backup\` and \`swarm restore\` in one file. The licenses of what it contains are at its end.
'use strict';
import('node:module').then(({ createRequire }) => {
if (process.versions.node.split('.', 2).reduce((major, minor) => major * 1000 + Number(minor)) < ${OLDEST_NODE.major * 1000 + OLDEST_NODE.minor}) {
  console.error('swarm-drill: Node.js ' + process.versions.node + ' is too old for this single-file build of swarm-drill, which needs ${NEEDED_NODE}\\nwhat to do: Upgrade Node.js to a current version.');
  process.exit(2);
}
const require = createRequire(process.argv[1]), module = { exports: {} };`;

/** Puts an empty module in place of these. @param {RegExp} names @returns {import('esbuild').Plugin} */
const leaveOut = (names) => ({
  name: 'unused',
  setup(building) {
    building.onResolve({ filter: names }, ({ path }) => ({ path, namespace: 'unused' }));
    building.onLoad({ filter: /./, namespace: 'unused' }, () => ({ contents: 'module.exports = {};' }));
  },
});

/**
 * Returns the text of the file.
 * @param {string} [entry] of the program
 * @throws {Error} when a module reads a file beside itself, which a single file can't
 */
export async function buildBundle(entry = 'bundle/main.ts') {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8'));
  const { outputFiles, metafile, warnings } = await build({
    absWorkingDir: root,
    entryPoints: [entry],
    bundle: true,
    write: false,
    metafile: true,
    platform: 'node',
    format: 'cjs',
    // An older Node.js has to parse the whole file before it can say that it is too old.
    target: 'node18',
    define: { BUNDLED_VERSION: JSON.stringify(version) },
    banner: { js: opening(version) },
    footer: { js: '});' },
    logLevel: 'silent',
    plugins: [leaveOut(UNUSED), leaveOut(NOT_ON_MANAGERS)],
  });
  const problems = warnings.filter(({ location }) => !READS_ONLY_IN_DRILLS.test(location?.file ?? ''));
  if (problems.length > 0)
    throw new Error(
      `the bundle would not work:\n${problems.map(({ text, location }) => `${location?.file}:${location?.line}: ${text}`).join('\n')}`,
    );
  return `${outputFiles[0]?.text}${licensesOf(root, Object.keys(metafile.inputs)).replaceAll(/^/gm, '// ')}`;
}
