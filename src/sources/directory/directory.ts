// A directory of this machine with backups in it: dumps, copies of volumes, a mounted share.
import { createReadStream, type Stats } from 'node:fs';
import { lstat, readdir, realpath, stat } from 'node:fs/promises';
import { join, posix } from 'node:path';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { z } from 'zod';
import { usage } from '../../support/errors.ts';
import { streamProgram } from '../../support/program/command.ts';
import { systemReason } from '../../support/system-error.ts';
import { findEscapingLink, requireInside } from '../escaping-link.ts';
import { FileList } from '../file-list.ts';
import { gnuTar, AS_THEY_WERE, listOfNames, onlyListed } from '../gnu-tar.ts';
import { COMMON_FIELDS, sourceText, type StoreKind } from '../kind.ts';
import { withList } from '../part.ts';
import { findRemote, placeOfAddress } from '../rclone.ts';
import type { RecoveryPoint, Store, StoredFile } from '../store.ts';
import { readFromTool, readToolEnvironment, resolvePath, type Tool } from '../tool.ts';
import { openRemoteDirectory } from './remote-directory.ts';
import { collectedOf, type Owners } from '../collected.ts';
import { tarAsListed } from '../staged.ts';

const DirectorySource = z.strictObject({
  directory: sourceText.describe('directory, or address of a bucket, with files as they are'),
  ...COMMON_FIELDS,
});
export type DirectorySource = z.infer<typeof DirectorySource>;

export const DIRECTORY = {
  field: 'directory',
  schema: DirectorySource,
  isFolder: () => true,
  isAddress: () => false,
  variable: undefined,
  isRepository: false,
  hasOneName: true,
  placeOf: ({ directory }) => placeOfAddress(directory),
  async open(source, base) {
    const remote = await findRemote(source.directory, 'files', await readToolEnvironment(source.env, base));
    return remote ? openRemoteDirectory(remote, source.host) : openDirectory(source, base);
  },
} satisfies StoreKind<DirectorySource>;

const NO_OWNERS: Owners = new Map();

/** Paths start at the directory; the full ones of this machine work, too. */
export async function openDirectory(
  source: DirectorySource,
  base: string,
  name = `directory ${collectedOf(source)?.address ?? resolvePath(base, source.directory)}`,
): Promise<Store> {
  const { directory, host } = source;
  const root = resolvePath(base, directory);
  const { nodePath: prefix = root, owners = NO_OWNERS } = collectedOf(source) ?? {};
  const inside = (path: string): string =>
    join(root, `${path}/`.startsWith(`${prefix}/`) ? path.slice(prefix.length) : path);
  const localPath = ({ path }: StoredFile): Promise<string> => requireInside(root, inside(path), name);
  const tool: Omit<Tool, 'program'> = { install: 'Install GNU tar.', store: name, env: {}, cwd: root };
  const packFrom = (local: string, ...what: string[]): Readable =>
    readFromTool({ ...tool, program: gnuTar() }, [
      '--create',
      '--format=posix',
      ...AS_THEY_WERE,
      `--directory=${local}`,
      ...what,
    ]);
  const listBelow = async (path: string): Promise<FileList> =>
    (await findEscapingLink(root, inside(path))) === undefined
      ? contents(Buffer.from(inside(path)), path, owners, { recursive: true })
      : new FileList();
  /** The last listing: its age is asked for first, then what is in it. */
  let last: { readonly path: string; readonly files: Promise<FileList> } | undefined;
  const point: RecoveryPoint = {
    id: root,
    name,
    host,
    evidence: [],
    series: root,
    async list(paths) {
      const lists = await Promise.all(
        paths.map(async (path) => {
          // As in a snapshot, an escaping symlink is listed as a symlink, with nothing behind it.
          const link = await findEscapingLink(root, inside(path));
          if (link !== undefined && join(root, link) !== inside(path)) return [];
          const self = await look(Buffer.from(inside(path)), path, owners, link === undefined ? stat : lstat);
          if (self?.type !== 'directory') return self ? [self] : [];
          return [self, ...(await contents(Buffer.from(inside(path)), path, owners))];
        }),
      );
      return lists.flat();
    },
    listAll(path) {
      if (last?.path !== path) last = { path, files: listBelow(path) };
      return last.files;
    },
    async open(file, { allowsSparse = false } = {}) {
      const local = await localPath(file);
      if (file.type !== 'directory') return createReadStream(local);
      if (owners.size === 0) return packFrom(local, ...(allowsSparse ? ['--sparse'] : []), '.');
      return tarAsListed(
        { directory: file, files: await point.listAll(file.path), root: '.' },
        await realpath(local),
      );
    },
    localPath,
    async restorePart({ directory, files }, folder) {
      const local = await localPath(directory);
      const start = Buffer.byteLength(join(local, '/'));
      const names = files.map(
        ({ path, name = Buffer.from(inside(path)).toString('latin1') }) => `./${name.slice(start)}`,
      );
      return withList(listOfNames(['.', ...names]), (list) => {
        const unpack = [
          '--extract',
          '--file=-',
          '--same-permissions',
          ...AS_THEY_WERE,
          `--directory=${folder}`,
        ];
        return finished(
          streamProgram(gnuTar(), unpack, {
            input: packFrom(local, '--sparse', ...onlyListed(list)),
          }).resume(),
        );
      });
    },
    packed: async () => ({ root: '.', members: [] }),
  };
  return {
    name,
    isEncrypted: false,
    async points() {
      await readdir(root).catch((error: unknown) => {
        throw usage(
          `cannot read the backups in ${name}: ${systemReason(error)}`,
          'Correct the path of the backup directory, or mount the backup storage at that path.',
        );
      });
      return [point];
    },
  };
}

/** @param how `stat` for a path that the drill names: `latest` is often a link to the newest copy */
async function look(
  file: Buffer,
  path: string,
  owners: Owners,
  how: (path: Buffer) => Promise<Stats> = lstat,
): Promise<StoredFile | undefined> {
  const found = await how(file).catch((error: NodeJS.ErrnoException) => {
    // Removed since it was listed: the directory is in use.
    if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return undefined;
    throw error;
  });
  // No tool copies a socket.
  if (!found || found.isSocket()) return undefined;
  const { size, mtimeMs, ino } = found;
  const { uid, gid, mode } = owners.get(ino) ?? found;
  const type = typeOf(found);
  const bytes = type === 'file' ? size : 0;
  const name = path.includes('\uFFFD') && { name: file.toString('latin1') };
  return { path, type, bytes, changedAt: Math.round(mtimeMs), uid, gid, mode: mode & 0o7777, ...name };
}

const typeOf = (found: Stats): StoredFile['type'] =>
  found.isFile() ? 'file' : found.isDirectory() ? 'directory' : found.isSymbolicLink() ? 'symlink' : 'other';

/** Names are bytes: a file whose name is no valid text belongs to the backup, too. */
async function contents(
  directory: Buffer,
  path: string,
  owners: Owners,
  { recursive = false, files = new FileList() } = {},
): Promise<FileList> {
  const names = (await readdir(directory, { encoding: 'buffer' })).sort((a, b) => Buffer.compare(a, b));
  // Some at a time: each is a question to the disk.
  for (let at = 0; at < names.length; at += 64) {
    const looking = names.slice(at, at + 64).map(async (name) => {
      const file = Buffer.concat([directory, Buffer.from('/'), name]);
      return { file, found: await look(file, posix.join(path, name.toString()), owners) };
    });
    for (const { file, found } of await Promise.all(looking)) {
      if (found) files.push(found);
      if (recursive && found?.type === 'directory')
        await contents(file, found.path, owners, { recursive, files });
    }
  }
  return files;
}
