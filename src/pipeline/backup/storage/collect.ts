// Copies what a job has stored to this machine, before the nodes are destroyed.
import { lstat, mkdir, readdir, readlink, symlink, unlink } from 'node:fs/promises';
import { dirname, join, relative } from 'node:path';
import type { Readable } from 'node:stream';
import { type Aspect, FILE_ATTRIBUTES } from '../../../model/aspect.ts';
import { findEscapingLink } from '../../../sources/escaping-link.ts';
import { AS_THEY_WERE, gnuTar } from '../../../sources/gnu-tar.ts';
import { askTool, linesOf } from '../../../sources/tool.ts';
import { finding } from '../../../support/errors.ts';
import { runProgram } from '../../../support/program/command.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { InDirectory } from './directories.ts';
import type { PlannedStore } from './plan-storage.ts';

/** tar exits with code 1 if a file changes meanwhile, such as a sidecar's log. */
const PACK = `${commandLine(['tar', '--create', '--format=posix', '--sparse', ...AS_THEY_WERE, '.'])} || [ $? = 1 ]`;

/** The empty directory of another node must not give its owner and mode to the merged copy. */
const unlessEmpty = (script: string, otherwise = 'true'): string =>
  `if [ "$(ls -A | head -n 1)" ]; then ${script}; else ${otherwise}; fi`;
const EMPTY_TAR = 'head -c 1024 /dev/zero';

/** Without root, the restore packs the copy from its listing. */
const WITHOUT_ROOT: readonly Aspect[] = [...FILE_ATTRIBUTES, 'hard links', 'FIFOs', 'devices'];

interface CollectOptions {
  /** The store's directory on each node, which are merged, or the one on its server. */
  readonly from: readonly InDirectory[];
  /** Absolute paths under which the job sees the store. */
  readonly seenAs: readonly string[];
  /** What `from` lacks already. */
  readonly dropped?: readonly Aspect[];
  readonly isRoot?: boolean;
}

const READERS: Readonly<Record<string, { readonly args: readonly string[]; readonly debian: string }>> = {
  restic: { args: ['version'], debian: 'restic' },
  borg: { args: ['--version'], debian: 'borgbackup' },
};

/** Checks that this machine has the programs that copy and read what the job stores. @throws DrillError `usage` */
export async function requireReaders(stores: readonly PlannedStore[]): Promise<void> {
  gnuTar();
  for (const { field: program, where } of stores) {
    const reader = READERS[program];
    if (!reader) continue;
    const install = `Install ${program} on this machine: \`apt-get install ${reader.debian}\` on Debian and Ubuntu.`;
    await askTool({ program, install, store: where, env: {}, cwd: '/' }, reader.args);
  }
}

/** @throws DrillError `nothing-stored`, a finding */
export async function collectStore(
  store: PlannedStore,
  directory: string,
  { from, seenAs, dropped = [], isRoot = process.getuid?.() === 0 }: CollectOptions,
): Promise<void> {
  const copy = join(directory, store.copy);
  // Repositories and archives have the owners of their contents inside.
  const isPlain = store.field === 'directory';
  const keepsOwners = isPlain && isRoot;
  const options = keepsOwners ? ['--same-permissions', ...AS_THEY_WERE] : ['--no-same-owner'];
  // With --ignore-zeros, tar reads its input to the end.
  const extract = ['--extract', '--file=-', '--ignore-zeros', `--directory=${copy}`, ...options];
  await mkdir(copy, { recursive: true });
  const drop = (aspects: readonly Aspect[]): void => aspects.forEach((one) => store.dropped.add(one));
  store.dropped.clear();
  drop([...dropped, ...(isRoot ? [] : WITHOUT_ROOT)]);
  // tar only warns if the file system of the copy has no such attributes.
  const onWarnings = (text: string): void => drop(/xattr|acl_/.test(text) ? FILE_ATTRIBUTES : []);
  for (const run of from) {
    await run(unlessEmpty(PACK, EMPTY_TAR), {
      read: (input) => runProgram(gnuTar(), extract, { input, onWarnings }),
    });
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
  store.rewrittenLinks.length = 0;
  for (const link of links) if (await makeRelative(link, copy, seenAs)) store.rewrittenLinks.push(link);
  // The reader of a plain directory follows no escaping symlink, but restic and borg would.
  for (const link of isPlain ? [] : links)
    if ((await findEscapingLink(copy, link)) !== undefined) await unlink(link);

  if (isPlain && !isRoot)
    for (const run of from)
      await run(unlessEmpty(String.raw`find . -printf '%U %G %m %P\0'`), {
        read: (listing) => recordOwners(listing, copy, store),
      });
}

/** `latest -> /mnt/backups/2026-03-01` has to point into the copy, and not to that path of this machine. @returns whether it changed */
async function makeRelative(link: string, copy: string, seenAs: readonly string[]): Promise<boolean> {
  const target = await readlink(link);
  const root = seenAs.find((path) => isWithin(target, path));
  if (root === undefined) return false;
  await unlink(link);
  await symlink(relative(dirname(link), join(copy, relative(root, target))) || '.', link);
  return true;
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
