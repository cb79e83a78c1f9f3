// A tar of files that a tool can only restore to a folder, for a lab whose disks are out of reach. They stay in a private folder until it is read.
import { createReadStream } from 'node:fs';
import { lstat, mkdir, readdir, readlink } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { extract, type Pack, pack } from 'tar-stream';
import { cacheDirectory } from '../support/cache-directory.mjs';
import { finding } from '../support/errors.ts';
import { createPrivateFolder } from '../support/private-folder.ts';
import { runProgram } from '../support/program/command.ts';
import { pathIn } from './entries.ts';
import { requireInside } from './escaping-link.ts';
import type { StoredFile, StoredItem } from './store.ts';

export const STAGED_LACKS =
  'if the backup has ACLs, extended attributes, hard links, holes, named pipes or devices, they are not restored: the files were staged in a local directory';

interface Staged {
  readonly directory: StoredFile;
  readonly files: Iterable<StoredFile>;
  /** Where the directory is, in the folder and in the tar. */
  readonly root: string;
}

/** Owners and modes are those that the store lists: only root could give them to the files here. */
export async function tarOfStaged(
  { directory, files, root }: Staged,
  restore: (folder: string) => Promise<void>,
): Promise<Readable> {
  await mkdir(cacheDirectory(), { recursive: true });
  const folder = await createPrivateFolder({ at: cacheDirectory() });
  try {
    await restore(folder.path);
    await runProgram('chmod', ['-R', 'u+rwX', folder.path]);
    await requireInside(folder.path, join(folder.path, root), 'the backup');
  } catch (error) {
    await folder[Symbol.asyncDispose]();
    throw error;
  }
  return tarAsListed({ directory, files, root }, folder.path).once(
    'close',
    () => void folder[Symbol.asyncDispose](),
  );
}

/** Packs the files in `folder` with the owners and modes of their listing. */
export function tarAsListed({ directory, files, root }: Staged, folder: string): Readable {
  const listed = new Map([[posix.normalize(root), directory]]);
  for (const file of files) listed.set(posix.join(root, pathIn(directory, file)), file);
  const tar = pack();
  const stream = Readable.from(tar);
  add(tar, Buffer.from(join(folder, root)), posix.normalize(root), listed).then(
    () => tar.finalize(),
    (error: unknown) => tar.destroy(error as Error),
  );
  return stream;
}

/**
 * Returns the target of a symlink. Not every tool lists targets, so this restores that one entry.
 * @param path relative to the directory @throws DrillError a finding if it can't be restored alone
 */
export async function readStoredLink(directory: StoredItem, path: string): Promise<string> {
  const part = directory.inParts?.take(new Set([path]));
  let target: string | null | undefined;
  if (part) {
    const name = posix.join((await part.packed()).root, path);
    const entries = extract().on('entry', (header, content, next) => {
      if (header.name === name) target = header.linkname;
      content.on('end', next).resume();
    });
    await pipeline(await part.open(), entries);
  }
  if (target) return target;
  throw finding(
    `${posix.join(directory.path, path)} is a symlink in ${directory.pointName}, and swarm-drill cannot read where it points`,
    {
      code: 'not-in-store',
      hint: 'Data cannot be restored through this symlink, so use the real path instead. In production, run `realpath` on the symlink to get its target. Then use the path of the target in the compose file, the drill file and the backup job.',
    },
  );
}

/** @param file as bytes: not each name is UTF-8 */
async function add(
  tar: Pack,
  file: Buffer,
  name: string,
  listed: ReadonlyMap<string, StoredFile>,
): Promise<void> {
  const found = await lstat(file);
  const entry = listed.get(name);
  const { uid = 0, gid = 0, mode = found.mode & 0o777 } = entry?.isImplied ? {} : (entry ?? {});
  const header = { name, uid, gid, mode, mtime: found.mtime };
  if (found.isFile()) return pipeline(createReadStream(file), tar.entry({ ...header, size: found.size }));
  if (found.isSymbolicLink()) tar.entry({ ...header, type: 'symlink', linkname: await readlink(file) });
  if (!found.isDirectory()) return;
  tar.entry({ ...header, type: 'directory', ...(entry?.isImplied && { mode: 0o755 }) });
  for (const inner of await readdir(file, { encoding: 'buffer' }))
    await add(
      tar,
      Buffer.concat([file, Buffer.from('/'), inner]),
      posix.join(name, inner.toString()),
      listed,
    );
}
