// The project's files that a backup script gets on the manager, under the same paths as on this machine.
import { existsSync, lstatSync, realpathSync } from 'node:fs';
import { readdir } from 'node:fs/promises';
import { homedir } from 'node:os';
import { dirname, join, relative } from 'node:path';
import { runGit } from '../../../support/program/git.ts';
import type { HostFile } from '../../deploy/host-files.ts';
import { findRepository } from '../../../project/mounts/clone.ts';
import { isWithin } from '../../../project/mounts/project.ts';

/** Returns the top of the git repository, or else the directory above the drills; undefined if that contains the home directory. */
export async function findProjectRoot(base: string): Promise<string | undefined> {
  const real = realpathSync(base);
  const top = await findRepository(real).catch(() => undefined);
  const roots = [...(top === undefined ? [] : [join(base, relative(real, top))]), dirname(base)];
  return roots.find((root) => !isWithin(homedir(), root));
}

/** Lists what git does not ignore or, without git, all but hidden directories. @param except absolute paths */
export async function listProjectFiles(root: string, except: readonly string[]): Promise<HostFile[]> {
  const isWanted = (path: string): boolean =>
    !except.some((one) => isWithin(path, one)) && !relative(root, path).split('/').includes('node_modules');
  const walk = async (directory: string): Promise<string[]> => {
    const inside = (await readdir(directory, { withFileTypes: true })).map(async (entry) => {
      const path = join(directory, entry.name);
      if (!entry.isDirectory()) return [path];
      return isWanted(path) && !entry.name.startsWith('.') ? walk(path) : [];
    });
    return (await Promise.all(inside)).flat();
  };
  const paths = existsSync(join(root, '.git'))
    ? (await runGit(root, ['ls-files', '-z', '--cached', '--others', '--exclude-standard']))
        .split('\0')
        .map((name) => join(root, name))
    : await walk(root);
  return paths.filter(isWanted).flatMap((path) => {
    const found = lstatSync(path, { throwIfNoEntry: false });
    return found?.isFile() || found?.isSymbolicLink()
      ? { path, from: path, isLink: found.isSymbolicLink() }
      : [];
  });
}

/** The storage starts without this machine's backups, but a project may keep its scripts beside them. @param storage absolute paths */
export async function listScriptsIn(storage: readonly string[], base: string): Promise<HostFile[]> {
  const root = await findProjectRoot(base);
  const inside = storage.filter((path) => root !== undefined && isWithin(path, root) && existsSync(path));
  if (root === undefined || inside.length === 0) return [];
  const files = await listProjectFiles(root, []);
  return files.filter(({ path }) => path.endsWith('.sh') && inside.some((one) => isWithin(path, one)));
}
