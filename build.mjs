// Writes dist/ for the package, because Node.js strips no types below node_modules. A clone runs src/ instead.
// npm runs this as `prepack`, and as `postprepare` when it installs from git. Of a script `prepare` it would warn in each project.
import { execFileSync } from 'node:child_process';
import { cpSync, existsSync, globSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installDependencies } from './src/cli/install.mjs';
import { digestSource, PACKED_DIGESTS } from './src/drill/rule-digests.ts';

const root = import.meta.dirname;
const [src, dist] = [join(root, 'src'), join(root, 'dist')];
const COMPILED = /\.(?:ts|[cm]js)$/;

// In a fresh clone, `npm pack` is started before anything is installed.
if (!existsSync(join(root, 'node_modules/typescript'))) await installDependencies(root, () => undefined);
rmSync(dist, { recursive: true, force: true });
for (const project of ['tsconfig.build.json', 'tsconfig.declarations.json'])
  execFileSync(process.execPath, ['node_modules/typescript/bin/tsc', '--project', project], {
    cwd: root,
    stdio: 'inherit',
  });

// Without the overviews, and what editors and Python put beside a source.
const sources = globSync('**', { cwd: src, exclude: ['**/README.md', '**/[_#]*', '**/*~'] })
  .map((path) => (statSync(join(src, path)).isDirectory() ? `${path}/` : path))
  .sort();
for (const path of sources)
  if (!path.endsWith('/') && !COMPILED.test(path)) cpSync(join(src, path), join(dist, path));
const digests = Object.fromEntries(sources.map((path) => [path, digestSource(path, src)]));
writeFileSync(join(dist, PACKED_DIGESTS), JSON.stringify(digests));
writeFileSync(join(dist, 'commit'), `${readCommit()}\n`);
// Loaded late: it needs the dependencies.
const { buildBundle } = await import('./bundle/build.mjs');
writeFileSync(join(dist, 'swarm-drill.mjs'), await buildBundle());

/** Returns `unknown` outside of git. */
function readCommit() {
  /** @param {string[]} args */
  const git = (...args) => execFileSync('git', args, { cwd: root, encoding: 'utf8' }).trim();
  try {
    return `${git('rev-parse', '--short=12', 'HEAD')}${git('status', '--porcelain') && '-dirty'}`;
  } catch {
    return 'unknown';
  }
}
