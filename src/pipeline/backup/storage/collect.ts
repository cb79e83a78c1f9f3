// Copies what a job has stored to this machine, before the nodes are destroyed.
import { lstat, mkdir, readdir, readlink, symlink, unlink } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import type { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { findEscapingLink } from '../../../sources/escaping-link.ts';
import { AS_THEY_WERE, gnuTar } from '../../../sources/gnu-tar.ts';
import { linesOf } from '../../../sources/tool.ts';
import { finding } from '../../../support/errors.ts';
import { runProgram, streamProgram } from '../../../support/program/command.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { InDirectory } from './directories.ts';
import type { PlannedStore } from './plan-storage.ts';

/** tar exits with code 1 if a file changes meanwhile, such as a sidecar's log. */
const PACK = `${commandLine(['tar', '--create', '--format=posix', '--sparse', ...AS_THEY_WERE, '.'])} || [ $? = 1 ]`;

interface CollectOptions {
  /** The store's directory on each node, which are merged, or the one on its server. */
  readonly from: readonly InDirectory[];
  /** Absolute paths under which the job sees the store. */
  readonly seenAs: readonly string[];
  readonly isRoot?: boolean;
}

/** @throws DrillError `nothing-stored`, a finding */
export async function collectStore(
  store: PlannedStore,
  directory: string,
  { from, seenAs, isRoot = process.getuid?.() === 0 }: CollectOptions,
): Promise<void> {
  const copy = join(directory, store.copy);
  // Repositories and archives have the owners of their contents inside.
  const isPlain = store.field === 'directory';
  const keepsOwners = isPlain && isRoot;
  const options = keepsOwners ? ['--same-permissions', ...AS_THEY_WERE] : ['--no-same-owner'];
  // With --ignore-zeros, tar reads its input to the end.
  const extract = ['--extract', '--file=-', '--ignore-zeros', `--directory=${copy}`, ...options];
  await mkdir(copy, { recursive: true });
  for (const run of from) {
    await run(PACK, { read: (input) => finished(streamProgram(gnuTar(), extract, { input }).resume()) });
    if (!keepsOwners) await runProgram('chmod', ['-R', 'u+rwX', copy]);
  }
  if ((await readdir(copy)).length === 0)
    throw finding(`the backup job stored nothing in ${store.address}`, {
      code: 'nothing-stored',
      hint: `Check that the field \`${store.where}\` of the drill is set to the address that the job writes to.`,
    });

  const links = (await runProgram('find', [copy, '-type', 'l', '-print0']))
    .split('\0')
    .filter((path) => path !== '' && !path.includes('\uFFFD'));
  for (const link of links) await makeRelative(link, copy, seenAs);
  // The reader of a plain directory follows no escaping symlink, but restic and borg would.
  for (const link of isPlain ? [] : links)
    if ((await findEscapingLink(copy, link)) !== undefined) await unlink(link);

  store.owners.clear();
  if (isPlain && !isRoot)
    for (const run of from)
      await run(String.raw`find . -printf '%U %G %m %P\0'`, {
        read: (listing) => recordOwners(listing, copy, store),
      });
}

/** `latest -> /mnt/backups/2026-03-01` has to point into the copy, and not to that path of this machine. */
async function makeRelative(link: string, copy: string, seenAs: readonly string[]): Promise<void> {
  const target = await readlink(link);
  const root = seenAs.find((path) => isWithin(target, path));
  if (root === undefined) return;
  await unlink(link);
  await symlink(relative(dirname(link), join(copy, relative(root, target))) || '.', link);
}

async function recordOwners(listing: Readable, copy: string, { owners }: PlannedStore): Promise<void> {
  for await (const line of linesOf(listing, 'latin1', '\0')) {
    const [uid, gid, mode = '', ...name] = line.split(' ');
    // Sockets are not copied.
    const found = await lstat(
      Buffer.concat([Buffer.from(`${copy}/`), Buffer.from(name.join(' '), 'latin1')]),
    ).catch(() => undefined);
    if (found) owners.set(found.ino, { uid: Number(uid), gid: Number(gid), mode: Number.parseInt(mode, 8) });
  }
}
