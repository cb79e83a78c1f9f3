// Records one mount: its listing, a sample of hashes, which secret files have data, and its SQLite databases.
import { utcNow } from '../../support/clock.ts';
import { reasonOf } from '../../support/errors.ts';
import { LONGEST_PASSWORD_FILE } from '../../support/keyed-digest.ts';
import {
  type FileEntry,
  type MountEnd,
  type MountRecord,
  type SqliteRecord,
  SYMLINK,
} from '../../pipeline/verify/production/manifest/format.ts';
import type { ManifestPart } from '../../pipeline/verify/production/manifest/write.ts';
import { isServerData } from './databases/servers.ts';
import { recordSqlite } from './databases/sqlite.ts';
import type { MountAccess } from './files/access.ts';
import { hashableIn, secretIn } from './files/hashable.ts';
import { hashSample, secretSample, sqliteCandidates } from './files/samples.ts';
import type { Budget, LiveContainer } from './live.ts';
import { type LiveMount, pathBelow } from './mounts.ts';

export interface Recording {
  readonly access: Pick<MountAccess, 'open' | 'release'>;
  readonly containers: readonly LiveContainer[];
  readonly dockerRoot: string;
  readonly budget: Budget;
  readonly hashes: boolean;
  /** False if the engine maps user ids: a file then has one owner on the host, and another in a container. */
  readonly owners: boolean;
  readonly isOutput: (path: string) => boolean;
}

const DAY_MS = 86_400_000;

/** They find 255 of 256 damaged files. One in 256 wrong guesses matches too, so they confirm none. */
const CHECKSUM_DIGITS = 2;

const mayBePassword = ([, bytes, , access]: FileEntry): boolean =>
  access !== SYMLINK && (bytes ?? 0) <= LONGEST_PASSWORD_FILE;

/** Yields nothing for a socket or a device. A failure becomes `unknown`. */
export async function* recordMount(
  mount: LiveMount,
  { access, containers, dockerRoot, budget, isOutput, ...options }: Recording,
): AsyncIterable<ManifestPart> {
  const isOfServer = mount.uses.some(({ container, path }) => isServerData(container, path));
  const candidates = isOfServer ? undefined : sqliteCandidates();
  const day = Math.floor(Date.now() / DAY_MS);
  const sample = options.hashes && !isOfServer ? hashSample(day, hashableIn(mount, containers)) : undefined;
  const secrets = isOfServer ? undefined : secretSample(secretIn(mount, containers));
  // Held back until it is clear that the mount is a file or a directory.
  const opening = [openingOf(mount)];
  const total = { files: 0, bytes: 0 };
  const databases: SqliteRecord[] = [];
  let hashes: MountEnd['hashes'] = [];
  let checksums: MountEnd['hashes'] = [];
  let nonZero: string[] = [];
  let unknown: string | undefined;
  const fail = (error: unknown): void => {
    unknown ??= reasonOf(budget.signal.aborted ? budget.signal.reason : error);
  };
  try {
    const reader = await access.open(mount);
    try {
      for await (const listed of reader.list(pathBelow(mount.hostPath, dockerRoot))) {
        const batch = (options.owners ? listed : listed.map(withoutAccess)).filter(
          ([path]) => !isOutput(path),
        );
        for (const entry of batch) {
          if (entry[1] === null) continue;
          for (const one of [candidates, sample, secrets]) one?.offer(entry);
          if (entry[3] === SYMLINK) continue;
          total.files++;
          total.bytes += entry[1];
        }
        yield* [...opening.splice(0), batch];
      }
      if (opening.length > 0) return;
    } catch (error) {
      // One unreadable directory must not hide the databases next to it.
      fail(error);
    }
    for (const path of await reader.findSqlite(candidates?.files().map(([name]) => name) ?? []))
      databases.push(await recordSqlite(reader, path, budget));
    const sampled = sample?.files() ?? [];
    const all = await reader.hash(sampled);
    const short = new Set(sampled.filter(mayBePassword).map(([path]) => path));
    hashes = all.filter(([path]) => !short.has(path));
    checksums = all
      .filter(([path]) => short.has(path))
      .map(([path, hash]) => [path, hash.slice(0, CHECKSUM_DIGITS)]);
    // The reader has refused to hash those whose content shows a secret.
    const unhashed = sampled.filter(([path]) => !all.some(([hashed]) => hashed === path));
    nonZero = await reader.findNonZero([...(secrets?.files() ?? []), ...unhashed].map(([path]) => path));
  } catch (error) {
    fail(error);
  } finally {
    await access.release();
  }
  yield* opening;
  yield {
    record: 'mount-end',
    ...total,
    hashes,
    checksums,
    nonZero,
    ...(unknown !== undefined && { unknown }),
  };
  yield* databases;
}

const withoutAccess = (entry: FileEntry): FileEntry =>
  entry[3] === SYMLINK ? entry : [entry[0], entry[1], entry[2]];

function openingOf({ kind, source, uses }: LiveMount): MountRecord {
  const ofReplicas = uses.map(({ container: { project, service }, path }) => ({ project, service, path }));
  const distinct = new Map(ofReplicas.map((use) => [JSON.stringify(use), use]));
  return { record: 'mount', kind, source, uses: [...distinct.values()], listedAt: utcNow() };
}
