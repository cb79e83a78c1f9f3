// Makes dist/ for an installed package: what a clone runs, and also declarations, the file for managers, and the commit that it comes from.
// npm runs this as `prepack`, and as `postprepare` when it installs from git. Of a script `prepare` it would warn in each project.
import { execFileSync } from 'node:child_process';
import { readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { installDependencies } from './src/cli/install.mjs';
import { updateDist } from './src/build/dist.mjs';

const root = fileURLToPath(new URL('.', import.meta.url));
const source = join(root, 'src');
const target = join(root, 'dist');

const ts = await loadCompiler();
const { config } = ts.readConfigFile(join(root, 'tsconfig.json'), ts.sys.readFile);
const { options: settings } = ts.parseJsonConfigFileContent(
  { ...config, include: [], files: [] },
  ts.sys,
  root,
);
await updateDist();
// Those of sources that are gone would stay.
for (const file of readdirSync(target, { recursive: true, encoding: 'utf8' }))
  if (/\.d\.m?ts$/.test(file)) rmSync(join(target, file));
writeDeclarations();
writeFileSync(join(target, 'commit'), `${readCommit()}\n`);
// Loaded late: it needs what loadCompiler may have installed.
const { buildBundle } = await import('./bundle/build.mjs');
writeFileSync(join(target, 'swarm-drill.mjs'), await buildBundle());

/** In a fresh clone, `npm pack` is started before anything is installed. @returns {Promise<typeof import('typescript')>} */
async function loadCompiler() {
  const require = createRequire(import.meta.url);
  try {
    return require('typescript');
  } catch {
    await installDependencies(root, () => undefined);
    return require('typescript');
  }
}

/** For those who write drills and workloads. `npm run types` checks the types: here, only what can't be written is an error. */
function writeDeclarations() {
  const entries = ['index.ts', 'workload.ts', 'vitest.ts'].map((name) => join(source, name));
  const { diagnostics } = ts
    .createProgram(entries, {
      ...settings,
      noEmit: false,
      declaration: true,
      emitDeclarationOnly: true,
      noCheck: true,
      rootDir: source,
      outDir: target,
    })
    .emit();
  if (diagnostics.length === 0) return;
  const host = {
    getCurrentDirectory: () => root,
    getCanonicalFileName: (/** @type {string} */ name) => name,
    getNewLine: () => '\n',
  };
  throw new Error(ts.formatDiagnostics(diagnostics, host));
}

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
