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
  const obstacle = await lstat(path).then(
    () => 'already exists',
    (error: NodeJS.ErrnoException) => {
      if (error.code === 'ENOENT') return undefined;
      return error.code === 'ENOTDIR'
        ? 'cannot be created, because a directory in this path already exists as a file'
        : systemReason(error);
    },
  );
  if (obstacle === undefined) return;
  throw usage(
    `${relative('.', path)}: ${obstacle}`,
    'Run the command in an empty directory, or move away what is in the way. Nothing was written.',
  );
}
