// Pairs production's SQLite files with those of the backup. The comparison of files reports those that are absent.
import { posix } from 'node:path';
import { countDatabaseFile } from '../../../databases/all.ts';
import type { DatabaseFiles } from '../../../databases/database.ts';
import type { Manifest, SqliteRecord } from './manifest/format.ts';
import type { Counted } from '../../../model/contents.ts';
import { minutes, monotonic } from '../../../support/clock.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import { currentSignal } from '../../../support/trace.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { filesInBackup, findDatabaseFile } from './database-files.ts';
import {
  type DatabasePair,
  type RestoredDatabases,
  toProduction,
  uncountedAfterRestore,
  uncountedInProduction,
} from './database-pair.ts';
import { type MatchedMount, matchMounts } from './mounts.ts';
import { matchProjects } from './projects.ts';
import { UNCOUNTED } from './wording/databases.ts';

/** For all files together. */
const BUDGET = minutes(5);

export async function pairSqlite(
  manifests: readonly Manifest[],
  restored: RestoredDatabases,
): Promise<DatabasePair[]> {
  const mounts = matchMounts(manifests, restored);
  const projects = matchProjects(manifests, restored.asked.stacks);
  const deadline = monotonic() + scaled(BUDGET);
  const pairs: (DatabasePair | undefined)[] = [];
  for (const manifest of manifests)
    for (const record of manifest.sqlite) {
      const mount = manifest.mounts.find(({ source }) => source === record.mount);
      const matched = mounts.find((one) => one.mount === mount);
      const entry = restored.found.stored.find(({ target }) => {
        if (target.kind !== 'dump' || !target.file) return false;
        const { volume, mountedAt, path } = target.file;
        if (matched && posix.join(volume, path) === posix.join(matched.source, record.path)) return true;
        // The rest of its volume may be declared empty.
        return mount?.uses.some(
          (use) =>
            `${projects.get(use.project)?.name}_${use.service}` === target.service.fullName &&
            posix.join(use.path, record.path) === posix.join(mountedAt, path),
        );
      });
      if (entry) pairs.push(await pairEntry(manifest, record, entry, restored));
      else if (matched && !matched.except.some((path) => isWithin(record.path, path)))
        pairs.push(await pairAmongFiles(record, matched, restored, deadline));
    }
  return pairs.filter((pair) => pair !== undefined);
}

async function pairEntry(
  manifest: Manifest,
  record: SqliteRecord,
  { target, item }: StoredTarget,
  { data }: RestoredDatabases,
): Promise<DatabasePair | undefined> {
  const counted = data.entries.get(target.name)?.counted;
  if (!counted) return undefined;
  if (record.unknown !== undefined) return uncountedInProduction(target.name, record.unknown);
  const isExact = await lacksOnlyWal(manifest, record, filesInBackup(item), posix.basename(item.path));
  return toPair(target.name, record, counted, { takenAt: item.changedAt, isExact });
}

async function pairAmongFiles(
  record: SqliteRecord,
  matched: MatchedMount,
  restored: RestoredDatabases,
  deadline: number,
): Promise<DatabasePair | undefined> {
  const { name, manifest } = matched;
  const sqlite = { mount: name, path: record.path };
  const unknown = (reason: string): DatabasePair => ({ ...uncountedAfterRestore(name, reason), sqlite });
  if (record.unknown !== undefined) return { ...uncountedInProduction(name, record.unknown), sqlite };
  if (record.tables.length === 0) return undefined;
  if (monotonic() >= deadline) return unknown(UNCOUNTED.outOfTime);
  const found = await findDatabaseFile(matched, record.path, restored);
  if (!found) return undefined;
  const { files, path, takenAt } = found;
  const counted = await countDatabaseFile(files, path, { deadline, signal: currentSignal() });
  if (!counted.isConclusive) return unknown(counted.unknown ?? UNCOUNTED.inconclusive);
  // A table that is readable only in production is missing.
  const tables = Object.fromEntries(
    counted.tables.flatMap((one) => (one.rows === null ? [] : [[one.name, one.rows] as const])),
  );
  const listed = new Set(counted.tables.map((one) => one.name));
  const comparable = record.tables.filter((one) => one.rows !== null || !listed.has(one.name));
  const isExact = await lacksOnlyWal(manifest, record, files, path);
  return {
    ...toPair(
      name,
      { ...record, tables: comparable },
      { amounts: { tables }, flaws: {} },
      { takenAt, isExact },
    ),
    sqlite,
  };
}

const toPair = (
  name: string,
  { tables, countedAt }: SqliteRecord,
  restored: Counted,
  { takenAt, isExact }: { readonly takenAt: Date | undefined; readonly isExact: boolean },
): DatabasePair => ({
  name,
  production: { ...toProduction(tables, countedAt, takenAt), isExact },
  restored,
  missingDatabases: [],
  ...(takenAt && { takenAt }),
});

/** Whether the backup has production's unchanged main file without its WAL. Later writes then explain no missing row. */
async function lacksOnlyWal(
  manifest: Manifest,
  record: SqliteRecord,
  files: DatabaseFiles,
  path: string,
): Promise<boolean> {
  const mount = manifest.mounts.find(({ source }) => source === record.mount);
  if (!mount || !record.walBytes || (await files.stat(`${path}-wal`))?.bytes) return false;
  const stored = await files.stat(path);
  for await (const batch of manifest.entries(mount))
    for (const [name, bytes, mtime] of batch)
      if (name === record.path)
        return bytes === stored?.bytes && mtime === Math.floor(Number(stored.modified));
  return false;
}
