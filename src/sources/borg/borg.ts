// Archives of a borg repository, read past its lock: the nightly backup goes on, and nothing is written to the repository.
import { existsSync } from 'node:fs';
import { join, posix } from 'node:path';
import { finished } from 'node:stream/promises';
import { z } from 'zod';
import { cacheDirectory } from '../../support/cache-directory.mjs';
import { readNames } from '../../support/dates-in-names.ts';
import { type DrillError, usage } from '../../support/errors.ts';
import { commandLine } from '../../support/program/shell.ts';
import { redactPasswords } from '../../support/redaction/passwords.ts';
import { sha256 } from '../../support/sha256.ts';
import { says } from '../age.ts';
import { cacheOf } from '../cache.ts';
import { FileList } from '../file-list.ts';
import { COMMON_FIELDS, sourceText, type StoreKind } from '../kind.ts';
import { listedPoints, readMode } from '../listing.ts';
import { withList } from '../part.ts';
import type { Store, StoredFile } from '../store.ts';
import { askTool, linesOf, readFromTool, resolvePath, type Tool, variablesOf } from '../tool.ts';
import { collectedOf, readSourceEnvironment } from '../collected.ts';
import { extractCommand } from './in-container.ts';

const BorgSource = z.strictObject({ borg: sourceText.describe('repository'), ...COMMON_FIELDS });
export type BorgSource = z.infer<typeof BorgSource>;

export const BORG = {
  field: 'borg',
  schema: BorgSource,
  isFolder: ({ path, names }) =>
    names.includes('config') && names.includes('README') && existsSync(join(path, 'data')),
  isAddress: (address) => address.startsWith('ssh:'),
  variable: 'BORG_REPO',
  isRepository: true,
  hasOneName: false,
  placeOf({ borg }) {
    const usesSsh = /^ssh:|^(?![a-z]+:\/\/)[^/]+:/.test(borg);
    return { packages: ['borgbackup'], usesSsh, path: usesSsh ? undefined : borg.replace(/^file:\/\//, '') };
  },
  open: openBorg,
} satisfies StoreKind<BorgSource>;

const TAR_LACKS =
  'if the backup has ACLs, extended attributes or sparse files, the attributes are not restored and the holes are filled: `borg export-tar` omits them, and `borg list` does not show whether there are any';

export async function openBorg(source: BorgSource, base: string): Promise<Store> {
  const { borg } = source;
  const collected = collectedOf(source);
  const { env, cwd } = await readSourceEnvironment(source, base);
  const repository = /^([a-z]+:\/\/|[^/]+:)/.test(borg) ? borg : resolvePath(base, borg);
  // Kept from night to night: it has nothing of a backup, and borg notices by it that an older state of the repository took its place, or one
  // without encryption. Each address has its own, since a copy of the repository may be older.
  const seen = collected
    ? join(await cacheOf(repository), 'seen')
    : join(cacheDirectory(), 'borg-seen', sha256(repository).slice(0, 16));
  const tool: Tool = {
    program: 'borg',
    check: 'borg check --verify-data',
    install: 'Install borg: `apt-get install borgbackup` on Debian and Ubuntu.',
    store: `borg repository ${collected?.address ?? redactPasswords(repository)}`,
    env: {
      // Fail instead of asking: nobody may be there to answer.
      BORG_RSH: process.env['BORG_RSH'] ?? 'ssh -o BatchMode=yes',
      ...env,
      BORG_REPO: repository,
      // Not the user's own directories. Keys stay where they are.
      BORG_CACHE_DIR: await cacheOf(repository),
      BORG_SECURITY_DIR: seen,
      BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'yes',
      BORG_RELOCATED_REPO_ACCESS_IS_OK: 'yes',
      // Its JSON has local times without a zone.
      TZ: 'UTC',
    },
    cwd,
    seen,
    landmark: repository.startsWith('/') ? `${repository}/config` : undefined,
  };
  const pointOf = listedPoints();
  const list = ['list', '--bypass-lock', '--json', '--format', '{hostname}'];
  const listed = JSON.parse(
    await askTool(tool, list).catch((error: unknown) => blameVersion(tool, error)),
  ) as RepositoryList;
  const { mode } = listed.encryption;
  // A container gets only the repository's folder, and a key file is elsewhere.
  const isSelfContained = repository.startsWith('/') && !mode.startsWith('keyfile');
  // Their times have whole seconds. Of two in the same second, borg lists the newer one last, and the first one counts here.
  const archives = listed.archives.toReversed();
  // `{hostname}-{now}` is usual.
  const names = readNames(archives.map((one) => ({ name: one.name.replaceAll(one.hostname || ' ', '*') })));
  const points = archives.map(({ name, hostname, time }, index) => {
    const only = ({ path }: StoredFile): string[] => (path === '/' ? [] : [`pp:${path.slice(1)}`]);
    const archive = ['--bypass-lock', `::${name}`];
    return pointOf(
      {
        id: name,
        name: `archive ${name}`,
        host: hostname,
        evidence: says('the archive', dateOf(time)),
        series: names[index]?.series ?? name,
        open: async (file, { onLoss } = {}) => {
          if (file.type === 'directory') {
            onLoss?.(TAR_LACKS);
            return readFromTool(tool, ['export-tar', ...archive, '-', ...only(file)]);
          }
          // Of a file with two names, borg prints only the first.
          const path = file.source ?? file.path;
          return readFromTool(tool, ['extract', '--stdout', ...archive, ...only({ ...file, path })]);
        },
        restoreTo: (file, folder) => extract(tool, folder, [...archive, ...only(file)]),
        async restoreBy(file, run) {
          const command = isSelfContained && extractCommand(tool, repository, [...archive, ...only(file)]);
          return command ? run(command) : false;
        },
        restorePart: ({ directory, files }, folder) =>
          withList([...[directory, ...files].map(patternOf), '- re:^'].join('\n'), (list) =>
            extract(tool, folder, ['--patterns-from', list, ...archive]),
          ),
      },
      () => filesOf(tool, name),
    );
  });
  return {
    name: tool.store,
    isEncrypted: !/^(none|authenticated)/.test(mode),
    points: async () => points,
    copyLacks:
      'if the backup has ACLs or extended attributes, they are not restored: the copy of the repository has none',
    async copyTo(folder, copied) {
      const copy = await toCopy(tool, folder);
      await askTool(copy, ['init', '--encryption', mode.replace('keyfile', 'repokey')]);
      for (const { id, takenAt = new Date() } of copied) {
        const tar = readFromTool(tool, ['export-tar', '--bypass-lock', `::${id}`, '-']);
        const time = takenAt.toISOString().slice(0, 19);
        await finished(readFromTool(copy, ['import-tar', '--timestamp', time, `::${id}`, '-'], tar).resume());
      }
    },
  };
}

/** borg 2 has other commands and options, and its complaint would read like a fault of the repository. */
async function blameVersion(tool: Tool, error: unknown): Promise<never> {
  const printed = await askTool(tool, ['--version']).catch(() => '');
  const [version = '', major] = /(\d+)\.\d+\S*/.exec(printed) ?? [];
  if (Number(major) >= 2)
    throw usage(
      `borg 1.x is required, but this machine has borg ${version}`,
      'Put borg 1.2 or 1.4 first on the PATH. If borg 2 created the repository, set `from.fetch` in the drill file to a command that extracts the backup. Then set `from.directory` to the directory with the extracted files.',
    );
  throw error;
}

/** Returns the tool for a new repository in that folder. What borg remembers of it goes with the cache of this run. */
async function toCopy(tool: Tool, folder: string): Promise<Tool> {
  const cache = await cacheOf(folder);
  const hasPassphrase = Object.entries(variablesOf(tool)).some(
    ([name, value]) => name.startsWith('BORG_PASS') && value,
  );
  const env = {
    BORG_REPO: folder,
    BORG_CACHE_DIR: cache,
    BORG_SECURITY_DIR: join(cache, 'seen'),
    BORG_KEY_FILE: undefined,
    BORG_NEW_PASSPHRASE: hasPassphrase ? undefined : '',
  };
  return { ...tool, env: { ...tool.env, ...env } };
}

async function extract(tool: Tool, folder: string, what: readonly string[]): Promise<void> {
  // It writes to the working directory. These names of its options are known to all versions; an immutable file could not be removed.
  const options = ['--numeric-owner', '--nobsdflags', '--sparse'];
  const restored = readFromTool({ ...tool, env: envFrom(tool), cwd: folder }, [
    'extract',
    ...options,
    ...what,
  ]);
  await finished(restored.resume()).catch((error: Partial<DrillError>) => {
    // Of many lines, only the end is there.
    const last = error.output?.split('\n').slice(-9) ?? [''];
    if (!last.every((line) => HARMLESS.test(line))) throw error as Error;
  });
}

/** borg lists a byte that is no text as a question mark, and trims the lines of a file with patterns. */
const UNWRITABLE = /[?\n\r]|\s$/g;

/** Whole paths are looked up at once, however many there are. */
function patternOf({ path }: StoredFile): string {
  const name = path.slice(1) || '.';
  if (name.search(UNWRITABLE) < 0) return `+ pf:${name}`;
  return `+ re:(?s)^${name.replaceAll(/[\\^$.*+()[\]{}|]/g, '\\$&').replaceAll(UNWRITABLE, '.')}\\Z`;
}

/** What borg says if this disk can't have an attribute, such as one of btrfs. Names, sizes and owners are compared afterwards. */
const HARMLESS = /when setting extended attribute|has been deprecated/;

/** Returns the environment for another working directory: commands and paths in it are relative to that of the tool. */
const envFrom = ({ env, cwd }: Tool): Tool['env'] =>
  Object.fromEntries(
    Object.entries(env).map(([name, value]) => {
      if (value === undefined) return [name, value];
      if (/_(?:PASSCOMMAND|RSH)$/.test(name)) return [name, `${commandLine(['env', '-C', cwd])} ${value}`];
      return [name, /^BORG_.*_(?:DIR|FILE)$/.test(name) ? resolvePath(cwd, value) : value];
    }),
  );

const dateOf = (time: string): Date => new Date(`${time}Z`);

interface RepositoryList {
  readonly archives: readonly Readonly<Record<'name' | 'hostname' | 'time', string>>[];
  readonly encryption: { readonly mode: string };
}

type Item = Readonly<
  Record<'mode' | 'path' | 'mtime' | 'source', string> &
    Record<'uid' | 'gid' | 'size', number> & { healthy: boolean }
>;

async function filesOf(tool: Tool, archive: string): Promise<FileList> {
  const sizes = new Map<string, number>();
  const files = new FileList();
  const format = ['--json-lines', '--format', '{mode}{uid}{gid}{path}{size}{mtime}{source}{health}'];
  const lines = readFromTool(tool, ['list', '--bypass-lock', ...format, `::${archive}`]);
  for await (const line of linesOf(lines)) {
    const { mode, uid, gid, path, size, mtime, source, healthy } = JSON.parse(line) as Item;
    // Another hard link to a file has the size 0, and the first one as its source.
    const bytes = mode.startsWith('h') ? (sizes.get(source) ?? size) : size;
    sizes.set(path, bytes);
    const kind = readMode(mode);
    files.push({
      path: posix.join('/', path).replace(/(?<=.)\/$/, ''),
      ...kind,
      uid,
      gid,
      bytes: kind.type === 'file' ? bytes : 0,
      changedAt: Number(dateOf(mtime)),
      ...(mode.startsWith('h') && { source: `/${source}` }),
      // `borg check --repair` puts zeros where the repository has lost something.
      ...(!healthy && { damage: 'borg lists it as broken: a part of its contents is lost' }),
    });
  }
  return files;
}
