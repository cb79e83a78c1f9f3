// Compiles the sources whose content has changed into dist/. Other processes may be running from there.
import { createHash } from 'node:crypto';
import { chmodSync, existsSync, mkdirSync, readFileSync, rmSync, statSync } from 'node:fs';
import { dirname, join, posix } from 'node:path';
import { replaceFile } from '../loader/replace-file.mjs';

/** When one of these changes, everything is made again. */
const TOOLS = /^(?:package-lock\.json$|src\/(?:build|loader)\/)/;

/**
 * @param {string} root of the clone
 * @param {string} dist
 * @param {readonly string[]} sources relative to the clone
 */
export async function writeDist(root, dist, sources) {
  const record = join(dist, '.hashes.json');
  /** @type {Readonly<Record<string, string>>} */
  const before = existsSync(record) ? JSON.parse(readFileSync(record, 'utf8')) : {};
  const now = Object.fromEntries(
    ['package-lock.json', ...sources].map((file) => [file, hashOf(join(root, file))]),
  );
  const changed = Object.keys({ ...before, ...now }).filter((file) => now[file] !== before[file]);
  if (changed.length === 0) return;
  const isAnew = changed.some((file) => TOOLS.test(file));
  if (isAnew) rmSync(dist, { recursive: true, force: true });
  // If this fails half-way, the changed files count as not compiled, whatever they have next time.
  else
    replaceFile(
      record,
      JSON.stringify({ ...before, ...Object.fromEntries(changed.map((file) => [file, ''])) }),
    );
  if (isAnew) await (await import('./libraries.mjs')).bundleLibraries(root, dist);
  await writeFiles(root, dist, isAnew ? sources : changed);
  replaceFile(record, JSON.stringify(now));
}

/** @param {string} path */
const hashOf = (path) => createHash('sha256').update(readFileSync(path)).digest('base64');

/** Removes the compiled file of a source that is gone. @param {string} root @param {string} dist @param {readonly string[]} sources */
async function writeFiles(root, dist, sources) {
  const [{ compile }, { rewriteImports }] = await Promise.all([
    import('../loader/compile.mjs'),
    import('./imports.mjs'),
  ]);
  for (const source of sources) {
    const file = join(root, source);
    const target = join(dist, source.slice('src/'.length).replace(/\.ts$/, '.js'));
    if (!existsSync(file)) {
      rmSync(target, { force: true });
      continue;
    }
    const toDist = posix.relative(posix.dirname(source), 'src') || '.';
    const resources = `${toDist}/support/backports/resources.mjs`;
    const content = readFileSync(file);
    const isCode = source.endsWith('.ts');
    mkdirSync(dirname(target), { recursive: true });
    replaceFile(
      target,
      isCode ? rewriteImports(compile(content.toString(), { file, resources }), source, toDist) : content,
    );
    chmodSync(target, statSync(file).mode);
  }
}
