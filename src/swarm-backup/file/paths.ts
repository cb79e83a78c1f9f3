// Checks the path of a backup's file before anything else is done.
import { existsSync } from 'node:fs';
import { access, readlink, realpath, stat } from 'node:fs/promises';
import { basename, dirname, join, resolve, sep } from 'node:path';
import { usage } from '../../support/errors.ts';
import type { DataRoot } from '../engine/manager.ts';
import { SWARM } from './node-key.ts';
import { systemReason } from '../../support/system-error.ts';

/** Returns the absolute path of the file. @throws DrillError of usage when it can't be written there */
export async function resolveOutput(
  { output, overwrite }: { readonly output: string; readonly overwrite: boolean },
  root: Pick<DataRoot, 'localPath'>,
): Promise<string> {
  const path = resolve(output);
  const directory = await realpath(dirname(path)).catch((cause: unknown) => {
    throw usage(
      `the directory ${dirname(path)} can't be reached (${systemReason(cause)})`,
      'Create or mount that directory, then run the command again.',
    );
  });
  const link = await readlink(path).catch(() => undefined);
  if (link !== undefined && !existsSync(path))
    throw usage(
      `${path} is a symlink to ${link}, which does not exist`,
      'Mount the disk that holds the target of the symlink, or remove the symlink.',
    );
  // What a link leads to is replaced, and not the link.
  const file = link === undefined ? join(directory, basename(path)) : await realpath(path);
  // It may be a link.
  const forbidden =
    root.localPath === undefined
      ? undefined
      : await realpath(join(root.localPath, SWARM)).catch(() => join(root.localPath ?? '', SWARM));
  if (forbidden !== undefined && `${file}${sep}`.startsWith(`${forbidden}${sep}`))
    throw usage(
      `${file} is inside the swarm directory, which the engine may wipe`,
      'Choose a path outside the swarm directory, preferably on another machine.',
    );
  if (!existsSync(file)) return file;
  if (!(await stat(file)).isFile())
    throw usage(
      `${file} exists, but is not a regular file`,
      'Pass the path of the file to write, including its file name.',
    );
  if (!overwrite)
    throw usage(
      `${file} already exists`,
      'Choose another file name. To replace the file that --output names, add --overwrite.',
    );
  return file;
}

/** @throws DrillError of usage when there is no file to read */
export async function requireReadableFile(input: string): Promise<string> {
  const hint = 'Pass the file that `swarm-drill swarm backup` wrote.';
  await access(input).catch((cause: unknown) => {
    throw usage(`${input} can't be read: ${systemReason(cause)}`, hint);
  });
  if (!(await stat(input)).isFile()) throw usage(`${input} is not a file`, hint);
  return input;
}
