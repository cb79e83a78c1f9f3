// Finds a compose file or an env file in the backup, and follows symlinks without leaving the backup.
import { posix } from 'node:path';
import { BACK_UP_TARGET, ONLY_A_LINK } from '../../../sources/links.ts';
import { missing } from '../../../sources/match.ts';
import type { NearFile, StoredItem } from '../../../sources/store.ts';
import { usage } from '../../../support/errors.ts';
import type { Source } from '../../../project/drill-file/definition.ts';
import { findItem, type FindOptions } from '../find-stored.ts';

export interface Backup extends Pick<FindOptions, 'base' | 'at' | 'open'> {
  readonly from: Source | undefined;
  /** As in the drill file. */
  readonly folder: string | undefined;
}

/** Identifies the backup for `oncePerRun`. */
export const questionOf = ({ base, from, at }: Backup): unknown => [base, from, at];

/** Compose files stay the same for years, so no RPO applies. The item may be a symlink. */
export async function findFile(pattern: string, { from, base, at, open }: Backup): Promise<StoredItem> {
  if (!from || 'swarm-state' in from)
    throw usage(
      `${pattern} has to be read from the backup, but the drill has no backup source`,
      'Add `from`.',
    );
  if (from.fetch !== undefined)
    throw usage(
      `the drill file takes ${pattern} from the backup, which does not work together with a download command (\`from.fetch\`)`,
      'This file is needed to plan the drill, which happens before the download. Remove `from.fetch` from the drill file, and download the backup yourself before each run.',
    );
  const item = await findItem(from, pattern, {
    base,
    at,
    open,
    rpo: undefined,
    withNear: 'folder',
    mayBeLink: true,
  });
  if (item.kind !== 'file')
    throw usage(
      `${item.path} in the backup is a directory, not a file`,
      `In the drill file, under \`compose\`, \`stack\` or \`env\`, change \`backup:${pattern}\` so that it names a file inside that directory.`,
    );
  return item;
}

export interface FollowedFile extends NearFile {
  /** The path on its machine of the file that a symlink leads to; undefined without a symlink. */
  readonly target: string | undefined;
}

const MOST_LINKS = 8;

/**
 * Returns the file at a path of the machine that was backed up. The target of a symlink is looked up in the backup, never on this machine.
 * @param folder where that machine had the directory of `item` @param first what is at `path`, if it was looked up already
 * @throws DrillError `not-in-store`, a finding
 */
export async function followLinks(
  item: StoredItem,
  folder: string,
  path: string,
  first?: NearFile,
): Promise<FollowedFile> {
  const lookAt = async (one: string): Promise<NearFile | undefined> =>
    (await item.lookNear([posix.relative(folder, one)]))[0];
  let near = first ?? (await lookAt(path));
  let target: string | undefined;
  for (let links = 0; near?.file.type === 'symlink'; links++) {
    const written = links < MOST_LINKS ? await near.readLink() : undefined;
    target = written && posix.resolve(posix.dirname(target ?? path), written);
    near = target ? await lookAt(target) : undefined;
    if (!near) throw missing(`${path} in ${item.pointName} ${ONLY_A_LINK}`, BACK_UP_TARGET);
  }
  if (near?.file.type === 'file') return { ...near, target };
  throw missing(
    `the project needs ${path}, and ${item.pointName} ${near ? 'has a folder in its place' : 'lacks it'}`,
    `Change your backup job so that it includes the file ${path}, then make a new backup.`,
  );
}
