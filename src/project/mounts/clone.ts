// What a fresh clone of the project has of the paths that a stack mounts. Git knows it; this machine may have more, such as live data.
import { existsSync, lstatSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { runGit } from '../../support/program/git.ts';
import { streamProgram } from '../../support/program/command.ts';

/** A file of the last commit. */
export interface Committed {
  /** Of the work tree, absolute. */
  readonly path: string;
  /** As git keeps it: 0o644 or 0o755; undefined for a symbolic link. */
  readonly mode: number | undefined;
  /** The repository that has it, if the file here is another one, or is gone. */
  readonly otherIn: string | undefined;
}

export interface Clone {
  readonly files: readonly Committed[];
  /** What is here and in no commit. A path stands for all that is below it. */
  readonly lacks: readonly string[];
  /** Submodules that are empty here. */
  readonly empty: readonly string[];
}

/**
 * @param directory without symbolic links
 * @returns the top of the repository that has it; undefined for none
 * @throws DrillError if git is not installed, or refuses to read it
 */
export async function findRepository(directory: string): Promise<string | undefined> {
  for (let one = directory; ; one = dirname(one)) {
    if (existsSync(join(one, '.git'))) return runGit(directory, ['rev-parse', '--show-toplevel']);
    if (one === dirname(one)) return undefined;
  }
}

/** @param top of the repository @param paths absolute, in it */
export async function readClone(top: string, paths: readonly string[]): Promise<Clone> {
  if (paths.length === 0) return { files: [], lacks: [], empty: [] };
  const wanted = paths.map((path) => relative(top, path) || '.');
  const ask = async (...args: string[]): Promise<string[]> =>
    (await runGit(top, ['--literal-pathspecs', ...args, '--', ...wanted])).split('\0').filter(Boolean);
  const [tracked, changes] = await Promise.all([
    ask('ls-files', '-z', '--stage', '-v'),
    ask(
      'status',
      '--porcelain=v1',
      '-z',
      '--no-renames',
      '--untracked-files=normal',
      '--ignored=traditional',
    ),
  ]);
  const changed = new Map(
    changes.map((line) => [join(top, line.slice(3).replace(/\/$/, '')), line.slice(0, 2)] as const),
  );
  const files: Committed[] = [];
  const inner: Promise<Clone>[] = [];
  for (const line of tracked) {
    const [, tag = '', mode = '', name = ''] = /^(\S) (\d+) \S+ \d\t([^]*)$/.exec(line) ?? [];
    const path = join(top, name);
    const change = changed.get(path) ?? '';
    if (mode === '160000') inner.push(readSubmodule(path, paths));
    else if (!change.startsWith('A'))
      // Git does not look at files with another tag, which people set for local changes.
      files.push({ path, mode: modeOf(mode), otherIn: change !== '' || tag !== 'H' ? top : undefined });
  }
  for (const [path, change] of changed) if (change === 'D ') files.push({ path, mode: 0o644, otherIn: top });
  const lacks = [...changed].flatMap(([path, change]) => (/^(?:\?\?|!!|A.)$/.test(change) ? path : []));
  const all = [{ files, lacks, empty: [] }, ...(await Promise.all(inner))];
  return {
    files: all.flatMap((one) => one.files),
    lacks: all.flatMap((one) => one.lacks),
    empty: all.flatMap((one) => one.empty),
  };
}

/** Returns what a commit of the working tree would have: every file as it is now, unless git ignores it. */
export async function readWorkTree(top: string, paths: readonly string[]): Promise<Clone> {
  const wanted = paths.map((path) => relative(top, path) || '.');
  const list = async (...args: string[]): Promise<string[]> =>
    (await runGit(top, ['--literal-pathspecs', 'ls-files', '-z', ...args, '--', ...wanted])).split('\0');
  const names = await Promise.all([list('--recurse-submodules'), list('--others', '--exclude-standard')]);
  return asClone([...new Set(names.flat())].map((name) => join(top, name)));
}

/** Skips directories, and paths that do not exist. */
export function asClone(paths: readonly string[]): Clone {
  const files = paths.flatMap((path): Committed[] => {
    const found = lstatSync(path, { throwIfNoEntry: false });
    if (found?.isSymbolicLink()) return [{ path, mode: undefined, otherIn: undefined }];
    return found?.isFile() ? [{ path, mode: found.mode & 0o100 ? 0o755 : 0o644, otherIn: undefined }] : [];
  });
  return { files, lacks: [], empty: [] };
}

const modeOf = (mode: string): number | undefined =>
  mode === '120000' ? undefined : Number.parseInt(mode.slice(-3), 8);

/** @param paths that are asked for: some are in the submodule, or it is in one of them */
async function readSubmodule(path: string, paths: readonly string[]): Promise<Clone> {
  const names = await readdir(path).catch(() => []);
  if (names.length === 0) return { files: [], lacks: [], empty: [path] };
  const within = paths.filter((one) => one.startsWith(`${path}/`));
  return readClone(path, within.length > 0 ? within : [path]);
}

/** Returns the file as a clone of the last commit has it. @param top of its repository @param path absolute */
export async function readCommitted(top: string, path: string): Promise<Buffer> {
  const args = ['-C', top, 'cat-file', '--filters', `HEAD:${relative(top, path)}`];
  return buffer(streamProgram('git', args, { env: { GIT_DIR: undefined, GIT_WORK_TREE: undefined } }));
}
