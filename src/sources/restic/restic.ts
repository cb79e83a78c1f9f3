// Snapshots of a restic repository, read without a lock: the nightly backup goes on, and nothing is written to the repository.
import type { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { finished } from 'node:stream/promises';
import { z } from 'zod';
import { readNames } from '../../support/dates-in-names.ts';
import { redactPasswords } from '../../support/redaction/passwords.ts';
import { once } from '../../support/once.ts';
import { reiterable } from '../../support/reiterable.ts';
import { says } from '../age.ts';
import { cacheOf } from '../cache.ts';
import { COMMON_FIELDS, sourceText, type StoreKind } from '../kind.ts';
import { withList } from '../part.ts';
import { Listings } from './listings.ts';
import type { RecoveryPoint, RestoreCommand, Sought, Store } from '../store.ts';
import { askTool, readFromTool, resolvePath, type Tool, variablesOf } from '../tool.ts';
import { completeDump } from './complete-dump.ts';
import { parseMasterKey } from './encryption.ts';
import { describeFilledHoles, mayHaveHoles, ZEROS } from './holes.ts';
import { restoreCommand } from './in-container.ts';
import { readLabel } from './labels.ts';
import { Trees } from './trees.ts';
import { usage } from '../../support/errors.ts';
import { collectedOf, readSourceEnvironment } from '../collected.ts';

const ResticSource = z.strictObject({
  restic: sourceText.describe('repository'),
  tags: z.array(sourceText).optional().describe('only snapshots that have one of these tags'),
  labels: z
    .array(sourceText)
    .optional()
    .describe('only snapshots to which rustic has given one of these labels'),
  ...COMMON_FIELDS,
});
export type ResticSource = z.infer<typeof ResticSource>;

export const RESTIC = {
  field: 'restic',
  schema: ResticSource,
  isFolder: ({ names }) => ['config', 'keys', 'snapshots'].every((name) => names.includes(name)),
  isAddress: (address) => /^(?:sftp|rest|s3|swift|b2|azure|gs|rclone):/.test(address),
  variable: 'RESTIC_REPOSITORY',
  isRepository: true,
  hasOneName: false,
  placeOf({ restic }) {
    const [, kind = 'local', path] = /^(?:([a-z0-9]+):)?(.*)$/s.exec(restic) ?? [];
    const packages = kind === 'rclone' ? ['restic', 'rclone'] : ['restic'];
    return { packages, usesSsh: kind === 'sftp', path: kind === 'local' ? path : undefined };
  },
  open: openRestic,
} satisfies StoreKind<ResticSource>;

export async function openRestic(source: ResticSource, base: string): Promise<Store> {
  const { restic, tags, labels } = source;
  const { env, cwd } = await readSourceEnvironment(source, base);
  const isRemote = /^(?!local:)[a-z0-9]+:/.test(restic);
  const repository = isRemote ? restic : resolvePath(base, restic.replace(/^local:/, ''));
  const tool: Tool = {
    program: 'restic',
    install: 'Install restic: `apt-get install restic` on Debian and Ubuntu.',
    store: `restic repository ${collectedOf(source)?.address ?? redactPasswords(repository)}`,
    // Newer versions list only the snapshots of this host.
    env: { RESTIC_HOST: undefined, ...env, RESTIC_REPOSITORY: repository, RESTIC_REPOSITORY_FILE: undefined },
    cwd,
    // Newer versions try for a quarter of an hour, also if there is no such server. The configuration is what they read first.
    retries: /<config\/\w*>\) returned error, retrying after/,
    landmark: isRemote ? undefined : `${repository}/config`,
    check: 'restic check --read-data',
    // What follows the first error is a consequence, or where in the program it was.
    reason: /^(?!Load\(|repository |created new cache|restoring |\s*$).+/m,
  };
  const isWanted = (snapshot: Snapshot): boolean =>
    (!tags || tags.some((tag) => tag.split(',').every((one) => snapshot.tags?.includes(one)))) &&
    (!labels || labels.includes(snapshot.label ?? ''));
  if (labels && isRemote)
    throw usage(
      `${tool.store}: the drill file selects snapshots by their rustic labels (\`from.labels\`), but swarm-drill can read such labels only in a local repository`,
      'Mount the remote storage as a directory, or copy the repository to this machine with a command in `from.fetch`. Then set `from.restic` to the local path.',
    );
  // Without a cache, a remote repository would send its index for each command.
  const cache = await cacheOf(repository);
  const run = ['--no-lock', '--cache-dir', cache];
  const ask = (...args: string[]): Promise<string> => askTool(tool, [...run, ...args], { onWarnings });
  const read = (...args: string[]): Readable => readFromTool(tool, [...run, ...args]);
  let warnings = '';
  const onWarnings = (text: string): void => void (warnings += text);
  const masterKey = once(async () => parseMasterKey(await ask('--quiet', 'cat', 'masterkey')));
  let listed: Promise<Snapshot[]> | undefined;
  const list = (): Promise<Snapshot[]> => (listed ??= readSnapshots());
  const readSnapshots = async (): Promise<Snapshot[]> => {
    const all = (JSON.parse(await ask('snapshots', '--json')) ?? []) as Snapshot[];
    if (isRemote || !(labels ?? mayHaveLabels(all))) return all;
    const key = await masterKey();
    const labelled: Snapshot[] = [];
    for (const one of all) labelled.push({ ...one, label: await readLabel(repository, one.id, key) });
    return labelled;
  };
  const listings = new Listings(read);
  const trees = new Trees(cache, masterKey);
  const restoreHelp = once(() => text(read('restore', '--help')));
  const canRestore: Access['canRestore'] = async (option) => (await restoreHelp()).includes(option);
  const inTurn = takeTurns();
  const commandFor: Access['commandFor'] = async (...args) =>
    isRemote ? undefined : restoreCommand(tool, repository, args);
  const filtersOf = ({ host }: Sought): string[] => [
    ...(host === undefined ? [] : ['--host', host]),
    ...(tags ?? []).map((tag) => `--tag=${tag}`),
  ];
  return {
    name: tool.store,
    isEncrypted: true,
    async points(sought) {
      // Each command takes half a second to derive its key: the newest snapshot is listed beside the list of them.
      const early = sought && listings.listNewest(sought, filtersOf(sought)).catch(() => undefined);
      const listIn: Access['list'] = async (...args) => {
        await early;
        return listings.list(...args);
      };
      return (await list())
        .filter(isWanted)
        .map((one) => pointOf(one, { read, list: listIn, trees, canRestore, inTurn, commandFor }));
    },
    async requireReadable() {
      // It warns of a snapshot that it can't read, leaves it out, and succeeds.
      const snapshots = await list();
      if (warnings === '') return;
      for (const id of (await ask('list', 'snapshots')).match(/^[0-9a-f]{64}$/gm) ?? [])
        if (!snapshots.some((one) => one.id === id)) await ask('cat', 'snapshot', id);
    },
    async copyTo(folder, points) {
      const copy = toCopy(tool, folder);
      await askTool(copy, [...run, 'init', '--copy-chunker-params']);
      await finished(readFromTool(copy, [...run, 'copy', ...points.map(({ id }) => id)]).resume());
    },
  };
}

/** Returns the tool for a new repository in that folder, which copies from the one that it had. */
function toCopy(tool: Tool, folder: string): Tool {
  const variables = variablesOf(tool);
  const ofSource = ['REPOSITORY', 'PASSWORD', 'PASSWORD_FILE', 'PASSWORD_COMMAND', 'KEY_HINT'].map(
    (name) => [`RESTIC_FROM_${name}`, variables[`RESTIC_${name}`]] as const,
  );
  const own = { RESTIC_REPOSITORY: folder, RESTIC_KEY_HINT: undefined };
  return { ...tool, env: { ...tool.env, ...Object.fromEntries(ofSource), ...own } };
}

/** The tag of autorestic begins so; then comes the name in its configuration. */
export const LOCATION = 'ar:location:';

interface Snapshot extends Readonly<Record<'id' | 'short_id' | 'time' | 'tree', string>> {
  readonly hostname?: string;
  readonly paths?: readonly string[];
  readonly tags?: readonly string[];
  readonly label?: string | undefined;
}

/** A tool that has each volume at `/` makes several such snapshots in a row. */
function mayHaveLabels(snapshots: readonly Snapshot[]): boolean {
  const days = snapshots.flatMap(({ paths, hostname, time }) =>
    paths?.join() === '/' ? `${hostname} ${time.slice(0, 10)}` : [],
  );
  return new Set(days).size < days.length;
}

type Read = (...args: string[]) => Readable;

/** How the recovery points of one repository are read. */
interface Access {
  readonly read: Read;
  readonly list: Listings['list'];
  readonly trees: Trees;
  /** Whether `restic restore` has this option. */
  readonly canRestore: (option: string) => Promise<boolean>;
  /** Runs the restore when few others do: each takes its own memory, and they share the disk. */
  readonly inTurn: <T>(restore: () => Promise<T>) => Promise<T>;
  readonly commandFor: (...args: string[]) => Promise<RestoreCommand | undefined>;
}

const RESTORES_AT_ONCE = 4;

function takeTurns(): Access['inTurn'] {
  const waiting: (() => void)[] = [];
  let free = RESTORES_AT_ONCE;
  return async (restore) => {
    if (--free < 0) await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await restore();
    } finally {
      free++;
      waiting.shift()?.();
    }
  };
}

function pointOf(
  { id, short_id, time, tree, hostname, paths = [], tags = [], label }: Snapshot,
  { read, list, trees, canRestore, inTurn, commandFor }: Access,
): RecoveryPoint {
  async function restore(folder: string, ...options: string[]): Promise<void> {
    const sparse = (await canRestore('--sparse')) ? ['--sparse'] : [];
    await inTurn(() => finished(read('restore', id, '--target', folder, ...sparse, ...options).resume()));
  }
  async function fillsHoles(directory: string): Promise<boolean> {
    if (await canRestore('--sparse')) return false;
    const hasLargeFile = Iterator.from(await list(id, [directory], true)).some(({ bytes }) => bytes >= ZEROS);
    return hasLargeFile && mayHaveHoles(trees.walk(tree, directory));
  }
  return {
    id,
    name: `snapshot ${short_id}`,
    host: hostname,
    evidence: says('the snapshot', new Date(time)),
    paths,
    tags,
    label,
    // As `restic forget` groups them, and autorestic, whose volumes all have the same path.
    series: JSON.stringify([
      ...readNames(paths.toSorted().map((name) => ({ name }))).map(({ series }) => series),
      ...tags.filter((tag) => tag.startsWith(LOCATION)),
      ...(label === undefined ? [] : [label]),
    ]),
    list: (paths, areNamed = false) => list(id, paths, areNamed),
    async listAll(directory) {
      const all = await list(id, [directory], true);
      return reiterable(() => Iterator.from(all).filter(({ path }) => path !== directory));
    },
    async open({ path, type }, { onLoss = () => undefined } = {}) {
      const dump = read('dump', id, path);
      return type === 'directory' ? completeDump(dump, trees.walk(tree, path), onLoss) : dump;
    },
    packed: async (self) => ({ root: self.path.slice(1), members: [], self }),
    async restoreTo({ path }, folder, onLoss) {
      const [isFilled] = await Promise.all([fillsHoles(path), restore(folder, ...only(path))]);
      if (isFilled) onLoss?.(describeFilledHoles('restic before 0.15'));
    },
    async restoreBy({ path }, run) {
      const command = await commandFor(id, ...only(path));
      return command !== undefined && inTurn(() => run(command));
    },
    async restorePart({ roots }, folder) {
      const patterns = roots.map(patternOf);
      if (await canRestore('--include-file'))
        // It expands variables there, and trims each line.
        return withList(
          patterns.map((one) => one.replaceAll('$', '$$$$').replace(/\s$/, '[$&]')).join('\n'),
          (file) => restore(folder, '--include-file', file),
        );
      for (const some of inBatches(patterns)) await restore(folder, ...some.map((one) => `--include=${one}`));
    },
  };
}

const only = (path: string): string[] => (path === '/' ? [] : ['--include', patternOf(path)]);

/** restic lists a byte that is no text as U+FFFD. */
const patternOf = (path: string): string =>
  path.replaceAll(/[\\*?[]/g, '\\$&').replaceAll(/[\n\r\uFFFD]/g, '?');

/** Characters in the arguments of one command: a fourth of what macOS allows. */
const LONGEST_COMMAND = 250_000;

function inBatches(patterns: readonly string[]): string[][] {
  const batches: string[][] = [];
  let length = Infinity;
  for (const pattern of patterns) {
    length += pattern.length + '--include='.length;
    if (length > LONGEST_COMMAND) {
      batches.push([]);
      length = pattern.length;
    }
    batches.at(-1)?.push(pattern);
  }
  return batches;
}
