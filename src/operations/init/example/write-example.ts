// Copies the example of a backup job drill into a project: a stack, its fixtures and backup script, and two drills.
import { lstat, mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import { usage } from '../../../support/errors.ts';
import { systemReason } from '../../../support/system-error.ts';

const TEMPLATES = join(import.meta.dirname, 'templates');
/** Keeps the build from compiling a TypeScript template. */
const SUFFIX = /\.template$/;

/**
 * @returns the absolute paths of the new files
 * @throws DrillError `usage` if one of them exists, in which case nothing is written, or if one can't be written
 */
export async function writeExample(project: string): Promise<string[]> {
  const files = (await readdir(TEMPLATES, { recursive: true, withFileTypes: true }))
    .filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => join(parentPath, name))
    .toSorted()
    .map((source) => ({ source, target: join(project, relative(TEMPLATES, source).replace(SUFFIX, '')) }));
  for (const { target } of files) await requireAbsent(target);
  for (const { source, target } of files) {
    const contents = await readFile(source);
    await mkdir(dirname(target), { recursive: true })
      .then(() => writeFile(target, contents, { flag: 'wx' }))
      .catch((error: unknown) => {
        throw usage(`${relative('.', target)}: ${systemReason(error)}`, 'Use a writable directory.');
      });
  }
  return files.map(({ target }) => target);
}

async function requireAbsent(path: string): Promise<void> {
  const obstacle = await findObstacle(path);
  if (obstacle !== undefined)
    throw usage(obstacle, 'Run the command in an empty directory, or move that file. Nothing was written.');
}

async function findObstacle(path: string, isParent = false): Promise<string | undefined> {
  try {
    await lstat(path);
    const name = relative('.', path);
    return isParent
      ? `cannot create the directory ./${name}, because a file has that name`
      : `${name}: already exists`;
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOTDIR') return findObstacle(dirname(path), true);
    return code === 'ENOENT' ? undefined : `${relative('.', path)}: ${systemReason(error)}`;
  }
}
