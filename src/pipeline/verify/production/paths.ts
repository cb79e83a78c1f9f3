// Groups the paths in a mount without knowing the application.
import { type FileEntry, SYMLINK } from './manifest/format.ts';

/** The parent of a top-level entry, and of the mount itself, is the empty path. */
export const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));

/** Returns the top directory and the depth. Top directories with a digit, such as dates and ids, count as one. */
export function levelOf(path: string): string {
  const parts = path.split('/');
  const top = parts.length > 1 ? (parts[0] ?? '') : '';
  return `${/\d/.test(top) ? '*' : top}/${parts.length}`;
}

/** Files of one kind have the same level and extension. */
export const kindOf = (path: string): string =>
  `${levelOf(path)}/${/\.[a-z]\w{0,7}$/i.exec(path)?.[0] ?? ''}`;

/** Jobs that copy `*`, or only regular files, leave out exactly the hidden files or the symlinks. So these never vouch for other files of their kind. */
export const familyOf = ([path, , , access]: FileEntry): string =>
  `${kindOf(path)}${/(?:^|\/)\./.test(path) ? '/hidden' : ''}${access === SYMLINK ? '/symlink' : ''}`;

/** Returns a pattern for both paths, with `*` for each name in which they differ. */
export function commonPattern(one: string, other: string): string {
  if (one === other) return one;
  const [first, second] = [one.split('/'), other.split('/')];
  const common = first.slice(0, second.length).map((name, index) => (name === second[index] ? name : '*'));
  return common.join('/');
}
