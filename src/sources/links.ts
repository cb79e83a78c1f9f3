// Symbolic links on the way to data: Docker follows them, and a backup tool stores only the link.
import { partsOf, pathOf, startOf } from './find.ts';
import type { RecoveryPoint } from './store.ts';

export const ONLY_A_LINK = 'is a symlink, and the backup has only the symlink, not its target';
export const BACK_UP_TARGET =
  'In production, run `realpath` on the symlink to get its target. Make the backup job back up the target, and use that path in the drill file.';
export const NAME_LOCAL_TARGET = `${BACK_UP_TARGET} If the symlink points to another backup directory, specify that directory in \`from\`.`;

export const remedyForLink = (point: RecoveryPoint): string =>
  point.localPath ? NAME_LOCAL_TARGET : BACK_UP_TARGET;

/** Returns the link that the path of the pattern goes through; undefined if there is none. */
export async function findLinkAbove(point: RecoveryPoint, pattern: string): Promise<string | undefined> {
  const parts = partsOf(startOf(pattern).start);
  // As `describeNearest` asks, so that the tool starts once for both.
  const folders = partsOf(pattern).map((_, index, all) => pathOf(all.slice(0, index)));
  const above = parts.map((_, index) => pathOf(parts.slice(0, index + 1)));
  const listed = [...(await point.list(folders))];
  // A directory follows the symlinks that stay inside it, such as `latest`.
  const leadsNowhere = (link: string): boolean => !listed.some(({ path }) => path.startsWith(`${link}/`));
  return listed.find(({ path, type }) => type === 'symlink' && above.includes(path) && leadsNowhere(path))
    ?.path;
}
