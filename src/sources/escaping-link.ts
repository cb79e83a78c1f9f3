// The rule for backups on this machine's file system: a symlink is followed only if it resolves inside the backup.
import { lstat, realpath } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { finding } from '../support/errors.ts';
import { partsOf, pathOf } from './find.ts';
import { NAME_LOCAL_TARGET, ONLY_A_LINK } from './links.ts';

/**
 * Returns the symlink that takes `file` out of `root`, as a path of the backup; undefined if the file is inside, or does not exist.
 * A symlink that can't be resolved, such as a loop, counts as escaping.
 * @param root may be a symlink itself: the user has named it
 */
export async function findEscapingLink(root: string, file: string): Promise<string | undefined> {
  const parts = partsOf(relative(root, file));
  // Only a drill file can write `..` at the start of a path, and so names a larger directory.
  const boundary = join(root, ...parts.filter((part) => part === '..'));
  const escapes = (path: string): Promise<boolean> =>
    Promise.all([realpath(path), realpath(boundary)]).then(
      ([real, top]) => !join(real, '/').startsWith(join(top, '/')),
      ({ code }: NodeJS.ErrnoException) => code !== 'ENOENT' && code !== 'ENOTDIR',
    );
  if (!(await escapes(file))) return undefined;
  for (const index of parts.keys()) {
    const link = pathOf(parts.slice(0, index + 1));
    const local = join(root, link);
    if ((await lstat(local)).isSymbolicLink() && (await escapes(local))) return link;
  }
  return undefined;
}

/** Returns `file`. @param backup its name, for the message @throws DrillError `not-in-store`, a finding that names the symlink */
export async function requireInside(root: string, file: string, backup: string): Promise<string> {
  const link = await findEscapingLink(root, file);
  if (link === undefined) return file;
  throw finding(`${link} in ${backup} ${ONLY_A_LINK}`, { code: 'not-in-store', hint: NAME_LOCAL_TARGET });
}
