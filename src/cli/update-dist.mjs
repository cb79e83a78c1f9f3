// Keeps dist/ of a clone up to date: tsc compiles the sources that have changed, and other files are copied.
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { withLock } from '../support/lock.mjs';
import { StartError } from './start-error.mjs';
import { writablePlace } from './writable-place.mjs';

const ROOT = fileURLToPath(new URL('../..', import.meta.url));
/** When one of these changes, everything is compiled again. */
const SETTINGS = ['package-lock.json', 'tsconfig.json', 'tsconfig.build.json'];
/** A file in dist/, with the size and time of each source at the last build. `tsc --incremental` takes seconds to find no change. */
const BUILT = '.built.json';

/** @typedef {Readonly<Record<string, string>>} Stamps */

/**
 * @returns {Promise<URL>} of dist/, which is elsewhere if the clone can't be written
 * @throws {StartError} for a source that can't be compiled
 */
export async function updateDist() {
  let dist = join(ROOT, 'dist/');
  if (findChanged(readBuilt(dist), stampSources()).length > 0) {
    dist = join(writablePlace(ROOT), 'dist/');
    await withLock(dist, async () => build(dist));
  }
  return pathToFileURL(dist);
}

/** @param {string} dist */
function build(dist) {
  const now = stampSources();
  let changed = findChanged(readBuilt(dist), now);
  if (changed.some((file) => SETTINGS.includes(file))) {
    rmSync(dist, { recursive: true, force: true });
    changed = Object.keys(now).filter((file) => !SETTINGS.includes(file));
  }
  mkdirSync(dist, { recursive: true });
  const code = [];
  for (const file of changed) {
    const target = join(dist, file.slice('src/'.length).replace(/\.ts$/, '.js'));
    if (!(file in now)) for (const gone of [target, `${target}.map`]) rmSync(gone, { force: true });
    else if (/\.(?:ts|[cm]js)$/.test(file)) code.push(join(ROOT, file));
    else cpSync(join(ROOT, file), target);
  }
  if (code.length > 0) compile(code, dist, { noResolve: true, types: [] });
  writeFileSync(join(dist, BUILT), JSON.stringify(now));
}

/**
 * Runs tsc on these files. It takes a list of files together with a tsconfig only through a project file.
 * @param {readonly string[]} files
 * @param {string} dist
 * @param {object} options in addition to those of tsconfig.build.json
 * @throws {StartError}
 */
export function compile(files, dist, options) {
  const project = join(dist, `.tsconfig-${process.pid}.json`);
  const compilerOptions = { outDir: dist, ...options };
  const settings = { extends: join(ROOT, 'tsconfig.build.json'), compilerOptions, include: [], files };
  writeFileSync(project, JSON.stringify(settings));
  const tsc = [join(ROOT, 'node_modules/typescript/bin/tsc'), '--project', project];
  const { status, stdout, stderr } = spawnSync(process.execPath, tsc, { cwd: ROOT });
  rmSync(project);
  if (status !== 0) throw new StartError(`cannot compile the sources in ${ROOT}:\n${stdout}${stderr}`.trim());
}

/** @param {Stamps} before @param {Stamps} now */
const findChanged = (before, now) =>
  Object.keys({ ...before, ...now }).filter((file) => before[file] !== now[file]);

/** @returns {Stamps} */
const stampSources = () =>
  Object.fromEntries(
    [...SETTINGS, ...listFiles('src')].map((file) => {
      const { size, mtimeMs } = statSync(ROOT + file);
      return [file, `${size} ${Math.floor(mtimeMs)}`];
    }),
  );

/** Leaves out the overviews, and what editors and Python put beside a source. @param {string} folder relative to the clone @returns {string[]} */
const listFiles = (folder) =>
  readdirSync(ROOT + folder, { withFileTypes: true }).flatMap((entry) => {
    if (/^[._#]|~$|^README\.md$/.test(entry.name)) return [];
    return entry.isDirectory() ? listFiles(`${folder}/${entry.name}`) : `${folder}/${entry.name}`;
  });

/** @param {string} dist @returns {Stamps} */
function readBuilt(dist) {
  try {
    return JSON.parse(readFileSync(join(dist, BUILT), 'utf8'));
  } catch {
    return {};
  }
}
