// Completes dist/ for the package, with declarations, the file for managers, and the commit that it comes from.
// npm runs this as `prepack`, and as `postprepare` when it installs from git. Of a script `prepare` it would warn in each project.
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { installDependencies } from './src/cli/install.mjs';
import { compile, updateDist } from './src/cli/update-dist.mjs';

const root = import.meta.dirname;
const dist = join(root, 'dist');

// In a fresh clone, `npm pack` is started before anything is installed.
if (!existsSync(join(root, 'node_modules/typescript'))) await installDependencies(root, () => undefined);
await updateDist();
// Declarations of sources that are gone would stay.
for (const file of readdirSync(dist, { recursive: true, encoding: 'utf8' }))
  if (/\.d\.[cm]?ts$/.test(file)) rmSync(join(dist, file));
const entries = ['index.ts', 'workload.ts', 'vitest.ts'].map((name) => join(root, 'src', name));
compile(entries, dist, { declaration: true, emitDeclarationOnly: true });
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
