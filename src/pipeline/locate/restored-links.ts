// Docker follows symlinks when it mounts a path, and so does a restore when it writes. Before either happens, this resolves each such path
// through the symlinks that the backup will restore.
import { lstat } from 'node:fs/promises';
import { posix } from 'node:path';
import { partsOf } from '../../sources/find.ts';
import { readStoredLink } from '../../sources/staged.ts';
import type { StoredItem } from '../../sources/store.ts';
import { usage } from '../../support/errors.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { hostPathOf, hostPathsOf } from '../../project/mounts/host-paths.ts';
import { isWithin } from '../../project/mounts/project.ts';
import type { StoredTarget } from './find-stored.ts';

interface RestoredDirectory {
  /** A path of the host, or the full name of a volume. */
  readonly root: string;
  /** Returns the target of the symlink at this relative path; undefined if there is no symlink. */
  readonly readLink: (path: string) => Promise<string | undefined>;
}

/** As in Linux. */
const MAX_LINKS = 40;

/**
 * Checks nested restore targets, bind mounts and database files. Symlinks on none of these paths may point anywhere.
 * @throws DrillError `usage` if a symlink of the backup takes one of them out of the restored directories
 */
export async function requireContainedLinks(
  stacks: readonly StackFacts[],
  stored: readonly StoredTarget[],
): Promise<void> {
  const volumes = stacks.flatMap((stack) => stack.volumes);
  const locate = (source: string): string =>
    hostPathOf(volumes.find(({ fullName }) => fullName === source)) ?? source;
  const outerFirst = stored
    .flatMap(({ target, item, mounted }) =>
      target.kind === 'files' && !target.forRunbook ? { path: locate(target.source), item, mounted } : [],
    )
    .sort((a, b) => partsOf(a.path).length - partsOf(b.path).length);
  const restored: RestoredDirectory[] = [];
  for (const { path, item, mounted } of outerFirst) {
    const root = await resolve(path, restored);
    if (!mounted) restored.push({ root, readLink: linkReader(item) });
  }
  for (const path of new Set(stacks.flatMap(pathsUsedBy))) await resolve(path, restored);
  for (const { target } of stored) {
    if (target.kind !== 'dump' || !target.file) continue;
    // A container with only this volume writes the file, and replaces a symlink of the same name.
    const volume = await resolve(locate(target.file.volume), restored);
    await resolve(posix.join(volume, posix.dirname(target.file.path)), restored, [volume]);
  }
}

/** Compose bind-mounts the files of secrets and configs. */
const pathsUsedBy = (stack: StackFacts): string[] => [
  ...stack.services.flatMap((service) => hostPathsOf(service, stack)),
  ...(stack.project ? [...stack.secrets, ...stack.configs].flatMap(({ file }) => file ?? []) : []),
  ...(stack.backedUp?.files ?? []).map(({ path }) => path),
];

/** Returns where the path leads after the restore. @param allowed the directories that a symlink may lead into */
async function resolve(
  path: string,
  restored: readonly RestoredDirectory[],
  allowed = restored.map(({ root }) => root),
): Promise<string> {
  const isAllowed = (one: string): boolean => allowed.some((root) => isWithin(one, root));
  const followed: string[] = [];
  const refusal = (problem = 'points outside the restored volume or bind mount'): Error =>
    usage(
      followed[0] === path
        ? `can't use the symlink ${path} in the backup, because it ${problem}`
        : `can't use the path ${path}, because the symlink ${followed[0]} in the backup ${problem}`,
      `In production, run \`realpath ${path}\` to get the path without symlinks. Use that path in both the compose file and the drill file.`,
    );
  const rest = partsOf(path);
  let current = path.startsWith('/') ? '/' : '.';
  for (let part = rest.shift(); part !== undefined; part = rest.shift()) {
    const next = posix.join(current, part);
    // The parent of a symlink of the host is on the disk that it points to.
    if (part === '..' && followed.length > 0 && !isAllowed(next) && (await isHostLink(current)))
      throw refusal();
    const [target, conflicting] = await linkTargetsAt(next, restored);
    if (target === undefined) current = next;
    else {
      if (followed.push(next) > MAX_LINKS) throw refusal('leads into a loop of symlinks');
      if (conflicting !== undefined)
        throw refusal('leads to different places in two entries under `restore`');
      if (target.startsWith('/')) current = '/';
      rest.unshift(...partsOf(target));
    }
  }
  if (followed.length > 0 && !isAllowed(current)) throw refusal();
  return current;
}

const isHostLink = async (path: string): Promise<boolean> =>
  (await lstat(path).catch(() => undefined))?.isSymbolicLink() ?? false;

/** Nested restore targets may each have a symlink at the same path. */
async function linkTargetsAt(path: string, restored: readonly RestoredDirectory[]): Promise<string[]> {
  const targets = await Promise.all(
    restored
      .filter(({ root }) => path !== root && isWithin(path, root))
      .map(({ root, readLink }) => readLink(posix.relative(root, path))),
  );
  return [...new Set(targets)].filter((target) => target !== undefined);
}

/** Reads nothing until it is called: most directories have no nested path, and a tar has to be read in full to list it. */
function linkReader(item: StoredItem): RestoredDirectory['readLink'] {
  const list = async () => {
    const directory = (await item.asFolder?.()) ?? item;
    const links = new Map<string, Promise<string> | undefined>();
    for (const { type, path } of directory.entries) if (type === 'symlink') links.set(path, undefined);
    return { directory, links };
  };
  let listed: ReturnType<typeof list> | undefined;
  return async (path) => {
    const { directory, links } = await (listed ??= list());
    if (links.has(path)) links.set(path, links.get(path) ?? readStoredLink(directory, path));
    return links.get(path);
  };
}
