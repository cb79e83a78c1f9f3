// Which paths `git add` would take, and how to keep it from taking ours.
import { appendFile, mkdir, realpath, writeFile } from 'node:fs/promises';
import { basename, dirname, join, resolve } from 'node:path';
import { DrillError } from './errors.ts';
import { runProgram } from './program/command.ts';
import { systemReason } from './system-error.ts';

/** Returns none outside of a repository, and without git. */
export async function findNotIgnored(paths: readonly string[], cwd = '.'): Promise<string[]> {
  const isAtRisk = await Promise.all(
    paths.map(async (path) => {
      // It prints `::` for a path that no pattern matches, and fails then.
      const said = await runProgram('git', ['check-ignore', '--verbose', '--non-matching', '--', path], {
        cwd,
      }).catch((error: unknown) => (error instanceof DrillError ? (error.output ?? '') : ''));
      return /^::\t/m.test(said);
    }),
  );
  return paths.filter((_, index) => isAtRisk[index]);
}

/** False outside of a repository, and for a file that is committed. */
export const isIgnored = (path: string): Promise<boolean> =>
  runProgram('git', ['check-ignore', '--quiet', '--', basename(path)], { cwd: dirname(path) }).then(
    () => true,
    () => false,
  );

/** Lets the directory ignore itself, also in a repository that is created later. A failure is left to the next write there. */
export const ignoreDirectory = (directory: string): Promise<void> =>
  writeFile(join(directory, '.gitignore'), '# Written by swarm-drill.\n*\n', { flag: 'wx' }).catch(
    () => undefined,
  );

/**
 * Adds patterns for the directory of `file` to the repository's `info/exclude`, which changes no tracked file. Does nothing outside a
 * repository, or if git ignores `file` already.
 */
export async function excludeFromGit(file: string, patterns: readonly string[]): Promise<void> {
  const directory = dirname(file);
  if ((await findNotIgnored([basename(file)], directory)).length === 0) return;
  const ask = (...args: string[]): Promise<string> =>
    runProgram('git', ['rev-parse', ...args], { cwd: directory });
  const list = resolve(await realpath(directory), await ask('--git-path', 'info/exclude'));
  const prefix = asGitPattern(await ask('--show-prefix'));
  const lines = patterns.map((pattern) => `/${prefix}${pattern}\n`).join('');
  await mkdir(dirname(list), { recursive: true })
    .then(() => appendFile(list, `\n# Written by swarm-drill.\n${lines}`))
    .catch((error: unknown) =>
      console.error(`warning: git does not ignore ${file}: ${list}: ${systemReason(error)}`),
    );
}

/** Returns the pattern that matches only this path. */
export const asGitPattern = (path: string): string =>
  path.replaceAll(/[\\*?[ ]/g, '\\$&').replaceAll('\n', '?');
