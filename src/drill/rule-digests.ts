// Digests of the source code that decides a built-in check. They are the same in a clone, which runs the sources, and in a
// package, which has only compiled files: build.mjs computes them from the sources when it packs.
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { sha256 } from '../support/sha256.ts';

/** In dist/: the result of `digestSource` for each file and directory of `src/`. */
export const PACKED_DIGESTS = 'source-digests.json';

const PROGRAM = join(import.meta.dirname, '..');
const isCompiled = import.meta.filename.endsWith('.js');

let digests: Record<string, string> | undefined;

/** @param paths below `src/`, with a slash at the end of a directory */
export const hashRule = (paths: readonly string[]): string => sha256(paths.map(digestOf).join());

function digestOf(path: string): string {
  digests ??= isCompiled
    ? (JSON.parse(readFileSync(join(PROGRAM, PACKED_DIGESTS), 'utf8')) as Record<string, string>)
    : {};
  return (digests[path] ??= digestSource(path, PROGRAM));
}

/** A directory stands for its own files, without its wording. @param sources the directory that `path` is relative to */
export function digestSource(path: string, sources: string): string {
  const files = path.endsWith('/')
    ? readdirSync(join(sources, path))
        .filter((name) => /\.(?:ts|py|sh)$/.test(name) && name !== 'wording.ts')
        .sort()
        .map((name) => path + name)
    : [path];
  return sha256(files.map((file) => codeOf(readFileSync(join(sources, file), 'utf8'))).join('\0'));
}

/** Strips what does not affect behaviour: imports, comments on their own lines, and whitespace. */
const codeOf = (text: string): string =>
  text
    .replaceAll(/^import\b[^;]*?from '[^']+';/gm, '')
    .replaceAll(/^\s*(?:\/\/.*|# .*|\/\*\*[^]*?\*\/)/gm, '')
    .replaceAll(/\s+/g, '');

/**
 * Also strips what `tsc` prints differently from the source that Node.js has stripped of its types: separators, the parentheses
 * around a cast, and the extensions of imported files.
 * @param text of a running function
 */
export const codeOfFunction = (text: string): string => codeOf(text).replaceAll(/[,;()_]|\.[jt]s(?=')/g, '');
