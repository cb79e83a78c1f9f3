// What the store has for each target: found before any node starts, and recorded for the report when it is read.
import { createHash } from 'node:crypto';
import { pipeline, type Readable, Transform } from 'node:stream';
import { isDeepStrictEqual } from 'node:util';
import { DUMPS } from '../../databases/all.ts';
import type { ArtifactFact, BackupSource } from '../../model/artifact.ts';
import { requireKey } from '../../sources/archives/decrypt.ts';
import { splitAtTar } from '../../sources/archives/inside.ts';
import { listingOnce } from '../../sources/listed-once.ts';
import { openStore } from '../../sources/open.ts';
import { parseMoment, pickItem, type PickOptions } from '../../sources/pick.ts';
import type { StoreSource } from '../../sources/kinds.ts';
import type { OnLoss, OpenOptions, Store, StoredFile, StoredItem } from '../../sources/store.ts';
import type { Seconds } from '../../support/clock.ts';
import { isTar } from '../../support/file-extensions.ts';
import { LONGEST_PASSWORD_FILE } from '../../support/keyed-digest.ts';
import { DrillError, reworded, usage } from '../../support/errors.ts';
import {
  type FilesTarget,
  isFromBackup,
  type StoredKind,
  type Target,
} from '../../project/drill-file/targets.ts';
import { isTyped } from '../../project/drill-file/load-target.ts';
import { findMountedFile } from './find-mounted-file.ts';
import { findPart, type FoundPart, type PartMemory } from './find-part.ts';
import { requireWhole } from './split-dump.ts';
import { dateByOldestDump, findTableDumps } from './table-dumps.ts';
import { liveFileOf } from './live-file.ts';
import { wasEmptyInProduction } from './manifests/empty-mount.ts';
import { dateByOtherDirectories } from './undated-copy.ts';
import { isCalledZip } from '../../support/file-extensions.ts';
import { ownDatabaseOf } from '../../databases/recognise.ts';
import { COUNTS } from '../verify/trends/counts-file.ts';

/** A target with what will be restored into it. */
export interface StoredTarget<T extends StoredKind = StoredKind> {
  readonly target: T;
  readonly item: StoredItem;
  /** The file with the roles of a dump. */
  readonly roles: StoredItem | undefined;
  /** Set if it is a single file that a service mounts, and no folder. */
  readonly mounted?: StoredFile | undefined;
  readonly store: Store;
  /** Set if only this is restored of `item`. */
  readonly part?: FoundPart | undefined;
}

export interface FindOptions {
  /** Directory of the drill file. */
  readonly base: string;
  readonly rpo: Seconds | undefined;
  /** As in `pickItem`. */
  readonly at?: string | undefined;
  /** What drills have restored of entries with `part`. Default: no part is chosen. */
  readonly parts?: PartMemory | undefined;
  /** All files and directories that the drill restores, even if only one is looked up now. They date a copy that has no date. */
  readonly restored?: readonly Pick<FilesTarget, 'from' | 'path'>[];
  /** The source paths of all bind mounts. They identify the application's own files among those that a runbook gets. */
  readonly bindMounts?: readonly string[];
  readonly open: (source: StoreSource) => Promise<Store>;
}

/** Set during `init`, by the directory of the drills. */
const shared = new Map<string, FindOptions['open']>();

/** Opens each store once: its `fetch` command may take long. */
export const storesOf = (base: string): FindOptions['open'] => shared.get(base) ?? openingOnce(base);

/** Until it is disposed, all drills of the directory share their stores, and each backup is listed once. */
export function shareStores(base: string): Disposable {
  if (shared.has(base)) return { [Symbol.dispose]: () => undefined };
  shared.set(base, openingOnce(base, listingOnce()));
  return { [Symbol.dispose]: () => void shared.delete(base) };
}

function openingOnce(base: string, wrap = (store: Store): Store => store): FindOptions['open'] {
  const stores = new Map<string, Promise<Store>>();
  return (source) => {
    const key = JSON.stringify(Object.entries(source).sort(([a], [b]) => a.localeCompare(b)));
    const opened = stores.get(key) ?? openStore(source, { base }).then(wrap);
    stores.set(key, opened);
    return opened;
  };
}

/** @throws DrillError as `openStore` and `pickItem` */
export const findItem = async (
  from: StoreSource,
  pattern: string,
  {
    rpo,
    at,
    open,
    isWrittenEachTime,
    live,
    database,
    withNear,
    mayBeEmpty,
    mayBeLink,
  }: FindOptions & Omit<PickOptions, 'host' | 'now'>,
): Promise<StoredItem> =>
  pickItem(await open(from), pattern, {
    host: from.host,
    rpo,
    at,
    isWrittenEachTime,
    live,
    database,
    withNear,
    mayBeEmpty,
    mayBeLink,
    now: new Date(),
  });

/** @throws DrillError as `findItem` */
export const findTarget = async (target: StoredKind, options: FindOptions): Promise<StoredTarget> =>
  dateInCopy(await findAlone(target, options), [], options);

async function findAlone(target: StoredKind, options: FindOptions): Promise<StoredTarget> {
  const { from, path } = target;
  // Other files stay as they are while nobody writes to them, such as a mounted one, or a database that is a file.
  const isWrittenEachTime =
    target.kind === 'files'
      ? splitAtTar(`${path}/`) !== undefined && !isZipItself(target)
      : target.kind === 'load' || target.file === undefined;
  const database =
    target.kind === 'dump' ? (target.databaseName ?? ownDatabaseOf(target.service)) : undefined;
  const store = await options.open(from);
  const picked = await findItem(from, path, {
    ...options,
    database,
    isWrittenEachTime,
    live: liveFileOf(target, options.bindMounts),
    withNear: database === undefined ? COUNTS : 'folder',
    mayBeEmpty: async (empty) =>
      target.kind === 'files' && wasEmptyInProduction({ target, item: empty, store }, options.at),
  });
  const hasTableDumps =
    target.kind === 'dump' && !target.file && (await findTableDumps(picked)) !== undefined;
  const item = hasTableDumps ? dateByOldestDump(picked) : picked;
  const isOtherDirectory = item.kind === 'directory' && !hasTableDumps;
  if (target.kind === 'dump' && isOtherDirectory && !DUMPS[target.database].isFolder?.(item.entries))
    throw usage(
      `${target.name}: ${item.path} is a directory, not a dump`,
      `In the drill file, change the path of this entry to a single dump file. If a tool such as mydumper wrote the directory, replace the entry with \`{ load: ${target.path}, with: <command that loads it> }\`. In that command, write $BACKUP for the directory.`,
    );
  if (target.kind !== 'files') await requireWhole(target.name, item);
  const pattern = target.kind === 'dump' ? target.roles : undefined;
  const roles = pattern === undefined ? undefined : await findItem(from, pattern, options);
  const mounted = target.kind === 'files' ? await findMountedFile(target, item, store) : undefined;
  // A mounted file comes back as it is, and a command of the user's gets the file as it is.
  if (!(target.kind === 'load' && isTyped(target.by)) && !mounted)
    await Promise.all([item, roles].map(requireKey));
  const part =
    target.kind === 'files' && options.parts ? await findPart(target, item, options.parts) : undefined;
  return { target, item, roles, mounted, store, part };
}

/** @param found all targets that were looked up with it */
async function dateInCopy(
  one: StoredTarget,
  found: readonly StoredTarget[],
  { at, restored = [] }: FindOptions,
): Promise<StoredTarget> {
  const { target, store } = one;
  if (target.kind !== 'files') return one;
  const item = await dateByOtherDirectories(one.item, {
    store,
    pattern: target.path,
    restored: restored.filter(({ from }) => isDeepStrictEqual(from, target.from)).map(({ path }) => path),
    found: found.flatMap((other) => (other.store === store ? other.item : [])),
    until: parseMoment(at ?? '') ?? Infinity,
  });
  return { ...one, item };
}

/** Whether a service or a runbook gets the zip as it is. */
const isZipItself = ({ path, source, forRunbook }: FilesTarget): boolean =>
  isCalledZip(path) && (forRunbook !== undefined || isCalledZip(source));

/** @throws DrillError as `findItem`; for what the store does not have, with the target's name */
export async function findStored(targets: readonly Target[], options: FindOptions): Promise<StoredTarget[]> {
  const found = await Promise.all(
    targets.filter(isFromBackup).map((target) =>
      findAlone(target, options).catch((error: unknown) => {
        if (!(error instanceof DrillError) || error.code !== 'not-in-store') throw error;
        throw reworded(error, `${target.name}: ${error.message}`);
      }),
    ),
  );
  return Promise.all(found.map((one) => dateInCopy(one, found, options)));
}

/** Returns each snapshot or archive once. A plain directory has the date of its newest part. */
export function sourcesOf(stored: readonly StoredTarget[]): BackupSource[] {
  const oldestFirst = stored
    .map(({ item, store }) => ({
      repository: store.name,
      ...(item.pointName !== store.name && { id: item.pointName }),
      takenAt: (item.location?.point.takenAt ?? item.changedAt).toISOString(),
    }))
    .sort((a, b) => a.takenAt.localeCompare(b.takenAt));
  return [...new Map(oldestFirst.map((one) => [`${one.repository}\n${one.id}`, one])).values()];
}

/** Records for the report what was read. */
export type OnArtifact = (artifact: ArtifactFact) => void;

/** That of a directory is made from the list of its files. */
function digestOf(entries: StoredItem['entries']): string {
  const hash = createHash('sha256');
  for (const { path, bytes } of entries) hash.update(`${bytes} ${path}\n`);
  return hash.digest('hex');
}

/** @param lacks what of the backup has not arrived */
export function artifactOf(
  { target, item, store }: StoredTarget,
  digest?: string,
  ...lacks: readonly (string | undefined)[]
): ArtifactFact {
  const warnings = [...item.doubts, ...lacks.filter((one) => one !== undefined)];
  return {
    method: store.name,
    name: `${target.name}: ${item.path}`,
    // A plain directory has no snapshots, and its recovery point has the name of the store.
    ...(item.pointName !== store.name && { recoveryPoint: item.pointName }),
    bytes: item.bytes,
    sha256: digest ?? digestOf(item.entries),
    createdAt: item.changedAt.toISOString(),
    encrypted: store.isEncrypted,
    seconds: 0,
    stopped: [],
    ...(warnings.length > 0 && { warnings }),
    limits: [],
    loses: [],
  };
}

const MOUNTED_FILE_LACKS =
  'if the file had ACLs, extended attributes or holes, they are not restored: a single file gets only its content, owner, mode and time';

/**
 * Returns the target with an item that is recorded as soon as it has been read to its end.
 * @param options.hasDigest whether the record has the digest of a file's bytes, which may take longer than loading them. Default true
 */
export function withRecord<T extends StoredKind>(
  one: StoredTarget<T>,
  onArtifact: OnArtifact,
  { hasDigest = true } = {},
): StoredTarget<T> {
  const { item } = one;
  let isRecorded = false;
  // A runbook only reads its file.
  const isMounted = one.mounted && one.target.kind === 'files' && !one.target.forRunbook;
  const losses = new Set(isMounted ? [MOUNTED_FILE_LACKS] : []);
  const onLoss: OnLoss = (loss) => void losses.add(loss);
  const record = (digest?: string): void => {
    if (!isRecorded) onArtifact(artifactOf(one, digest, ...losses));
    isRecorded = true;
  };
  const open = async (options?: OpenOptions): Promise<Readable> => {
    const mayBePassword =
      item.bytes <= LONGEST_PASSWORD_FILE && !isTar(item.path) && one.target.kind !== 'dump';
    const hash = hasDigest && item.kind === 'file' && !mayBePassword ? createHash('sha256') : undefined;
    const watch = new Transform({
      // A slower reader gets all that has gathered as one piece. Each piece passes a dozen streams on its way into a server.
      readableHighWaterMark: 512 * 1024,
      transform(chunk: Buffer, _encoding, done) {
        hash?.update(chunk);
        done(null, chunk);
      },
      flush(done) {
        record(hash?.digest('hex'));
        done();
      },
    });
    return pipeline(await item.open({ ...options, onLoss }), watch, () => undefined);
  };
  const { restoreTo } = item;
  return {
    ...one,
    item: {
      ...item,
      open,
      restoreTo: restoreTo && ((directory) => restoreTo(directory, onLoss).then(() => record())),
      async restoreBy(run) {
        const isRestored = (await item.restoreBy?.(run)) ?? false;
        if (isRestored) record();
        return isRestored;
      },
    },
  };
}
