// Copies the files of this machine that a stack needs to the nodes, under the same paths: the compose files work unchanged.
import { createReadStream, statSync } from 'node:fs';
import { readdir, readlink, stat } from 'node:fs/promises';
import { join, relative } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pack, type Pack } from 'tar-stream';
import type { Node } from '../../lab/swarm/node/node.ts';
import { hereOf, type StackFacts } from '../../project/compose/facts.ts';
import { readCommitted } from '../../project/mounts/clone.ts';
import { isOfHost } from '../../project/mounts/data.ts';
import { isWithin, type ProjectPath } from '../../project/mounts/project.ts';
import { giveToUsers } from './folder-owners.ts';

/** Every node has its own. */
const OF_THE_NODE = /^\/(proc|sys|dev)(\/|$)/;
const OF_ITS_ENGINE = /^\/(run|var\/run|var\/lib\/docker)(\/|$)/;

/** A file that the lab gets. */
export interface HostFile {
  /** On the node. */
  readonly path: string;
  /** Its path here. */
  readonly from: string;
  /** In place of what is at `from`. */
  readonly text?: string | undefined;
  /** Whether a symbolic link stays one: in a mounted folder, it leads to where it does in production. */
  readonly isLink?: boolean;
  /** Default: as here. */
  readonly mode?: number | undefined;
  /** The repository whose last commit has the file, if it is another one here. */
  readonly otherIn?: string | undefined;
}

/** Copies the compose files, env files, and files of secrets and configs. @param texts further files, by path on the node */
export async function copyToNode(
  node: Node,
  stack: StackFacts,
  texts: Readonly<Record<string, string>>,
): Promise<void> {
  const { files, envFiles, secrets, configs } = stack;
  const referenced = [...secrets, ...configs].flatMap(({ file }) => file ?? []);
  const paths = new Set([...files, ...envFiles, ...referenced]);
  await copyFiles(
    node,
    [...paths].map((path) => ({ path, from: hereOf(stack, path) })),
    texts,
  );
}

/**
 * Swarm refuses a task whose bind source does not exist. What comes with the project is copied, and single files of the host that the node
 * lacks, such as its time zone; everything else is an empty directory.
 * @param restored files that the drill restores: they must not become directories
 */
export async function createBindSources(
  node: Node,
  stack: StackFacts,
  {
    ofProject = [],
    restored = [],
  }: { readonly ofProject?: readonly ProjectPath[]; readonly restored?: readonly string[] } = {},
): Promise<void> {
  const binds = stack.services.flatMap(({ mounts }) => mounts.filter(({ kind }) => kind === 'bind'));
  const sources = new Set(binds.map(({ source }) => source).filter((path) => !OF_THE_NODE.test(path)));
  const mounted = ofProject.filter(({ path }) => [...sources].some((source) => isWithin(path, source)));
  const withTestValues = (stack.testFiles ?? [])
    .filter(({ path }) => sources.has(path) || mounted.some((one) => isWithin(path, one.path)))
    .map(({ path, here }): HostFile => ({ path, from: here }));
  const cloned = (await Promise.all(mounted.map(listFiles))).flat();
  const files = [
    ...cloned.filter(({ path }) => !withTestValues.some((one) => one.path === path)),
    ...withTestValues,
  ];
  const known = new Set([...files.map(({ path }) => path), ...restored]);
  const missing = await listMissing(
    node,
    [...sources].filter((path) => !known.has(path)),
  );
  // A compose file of a backup must not choose files of this machine.
  const lookHere = (path: string) => (stack.backedUp ? undefined : statSync(path, MAY_LACK));
  const isFile = (path: string): boolean => lookHere(path)?.isFile() ?? path in USUAL_FILES;
  const single = missing.filter((path) => !OF_ITS_ENGINE.test(path) && isFile(path));
  const directories = missing.filter((path) => !single.includes(path));
  if (directories.length > 0) await node.exec(['mkdir', '-p', ...directories]);
  await giveToUsers(node, stack.services, directories);
  const lacking = single.filter((path) => !lookHere(path));
  for (const path of single.filter((one) => !lacking.includes(one)))
    // Nothing brings the others back, and a service can't start on a directory in place of a file.
    files.push(isOfHost(path) ? { path, from: path } : { path, from: '/dev/null', mode: 0o666 });
  files.push(...lacking.map((path) => ({ path, from: '', text: USUAL_FILES[path], mode: 0o644 })));
  if (files.length > 0) await copyFiles(node, files);
}

/** Files that many compose files mount, and that some machines lack: Debian 13 has no `/etc/timezone`. */
const USUAL_FILES: Readonly<Record<string, string>> = {
  '/etc/timezone': 'Etc/UTC\n',
  '/etc/localtime': '',
  '/etc/machine-id': '',
};

const MAY_LACK = { throwIfNoEntry: false } as const;

async function listMissing(node: Node, paths: readonly string[]): Promise<string[]> {
  if (paths.length === 0) return [];
  const list = 'for path; do test -e "$path" || printf "%s\\0" "$path"; done';
  return (await node.exec(['sh', '-euc', list, 'sh', ...paths])).split('\0').filter(Boolean);
}

/** Returns what the lab gets of a path that comes with the project: what git has of it or, without git, what is here. */
export async function listFiles({ path, real, type, clone, except }: ProjectPath): Promise<HostFile[]> {
  const asMounted = (from: string): string => join(path, relative(real, from));
  const isWanted = (one: string): boolean => !except.some((other) => isWithin(one, other));
  if (clone)
    return clone.files
      .map(({ path: from, mode, otherIn }) => ({
        path: asMounted(from),
        from,
        mode,
        otherIn,
        isLink: mode === undefined,
      }))
      .filter((file) => isWanted(file.path));
  if (type === undefined) return [];
  if (type === 'file') return [{ path, from: real }];
  const found: HostFile[] = [];
  const list = async (directory: string): Promise<void> => {
    for (const one of await readdir(directory, { withFileTypes: true })) {
      const from = join(directory, one.name);
      if (!isWanted(asMounted(from))) continue;
      if (one.isDirectory()) await list(from);
      const isLink = one.isSymbolicLink();
      if (isLink || one.isFile()) found.push({ path: asMounted(from), from, isLink });
    }
  };
  await list(real);
  return found;
}

/** @param texts further files, by path on the node: only root can read them */
export async function copyFiles(
  node: Node,
  files: readonly HostFile[],
  texts: Readonly<Record<string, string | Buffer>> = {},
): Promise<void> {
  await node.exec(['tar', '-x', '-C', '/'], { input: tarOfFiles(files, texts) });
}

/** The stream fails if one of the files can't be read. */
export function tarOfFiles(
  files: readonly HostFile[],
  texts: Readonly<Record<string, string | Buffer>> = {},
): Readable {
  const tar = pack();
  const fill = async (): Promise<void> => {
    for (const file of files) await addFile(tar, file);
    for (const [path, text] of Object.entries(texts)) tar.entry({ name: nameOf(path), mode: 0o600 }, text);
    tar.finalize();
  };
  // The reader gets the error, also if it begins later.
  const stream = Readable.from(tar.on('error', () => undefined));
  fill().catch((error: unknown) => tar.destroy(error as Error));
  return stream;
}

const nameOf = (path: string): string => path.replace(/^\/+/, '');

async function addFile(tar: Pack, { path, from, isLink, mode: own, otherIn, text }: HostFile): Promise<void> {
  const name = nameOf(path);
  const committed = otherIn === undefined ? undefined : await readCommitted(otherIn, from);
  if (isLink) {
    tar.entry({ name, type: 'symlink', linkname: committed?.toString() ?? (await readlink(from)) });
    return;
  }
  const known = text ?? committed;
  if (known !== undefined) {
    tar.entry({ name, mode: own ?? 0o644 }, known);
    return;
  }
  // The map that a service mounts may have many gigabytes, and a log beside its settings may grow meanwhile.
  const { size, mode } = await stat(from);
  const content = createReadStream(from, { end: Math.max(0, size - 1) });
  await pipeline(content, tar.entry({ name, size, mode: own ?? mode & 0o777 }));
}
