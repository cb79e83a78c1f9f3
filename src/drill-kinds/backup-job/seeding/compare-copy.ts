// Compares the data of an application that has started from a copy with that of the seeded application.
import type { Reading } from '../../../databases/common/reading.ts';
import type { Items } from '../../../model/item.ts';
import type { Session } from '../../../pipeline/deploy/session.ts';
import { compare, type Versions } from '../../../pipeline/verify/baseline/compare/compare.ts';
import { listNames } from '../../../pipeline/verify/baseline/compare/wording.ts';
import { itemsOf } from '../../../pipeline/verify/baseline/files/entry-items.ts';
import { nameOfDatabase } from '../../../pipeline/verify/baseline/files/entry.ts';
import type { DataSet } from '../../../pipeline/verify/baseline/job/data-set.ts';
import { isDeclared, judgeRewrites } from '../../../pipeline/verify/baseline/job/rewrites/rewrites.ts';
import { SuspectList } from '../../../pipeline/verify/baseline/job/rewrites/suspects.ts';
import { readSnapshot, type Snapshot } from '../../../pipeline/verify/baseline/job/snapshot.ts';
import { DrillError } from '../../../support/errors.ts';

export interface Snapshots {
  readonly unseeded: Snapshot;
  readonly seeded: Snapshot;
  readonly copy: Snapshot;
}

/** @throws DrillError if a server can't be read: its copy could not be checked */
export async function readComparable(session: Session, data: DataSet): Promise<Snapshot> {
  const snapshot = await readSnapshot(session, data);
  for (const databases of snapshot.servers.values()) if (databases instanceof DrillError) throw databases;
  return snapshot;
}

/** A database, or one node's copy of a mount. */
interface Subject {
  /** As `rewrites` in the drill names it. */
  readonly path: string;
  /** Whether its counters are numbers of documents, and not sequences. */
  readonly hasCounts: boolean;
  readonly items: () => Items;
}

/**
 * Returns the first difference; undefined if there is none. The application may change the contents of the files and rows that it had before
 * the fixtures, as after a failure, and whatever `rewrites` lists. Anything that is new is a difference, because the job would have to save it.
 */
export async function findDifference(
  snapshots: Snapshots,
  data: DataSet,
  declared: readonly string[],
): Promise<string | undefined> {
  const unseeded = listSubjects(snapshots.unseeded, data);
  const seeded = listSubjects(snapshots.seeded, data);
  const copy = listSubjects(snapshots.copy, data);
  for (const [key, { path, hasCounts }] of new Map([...seeded, ...copy])) {
    const versions = (): Versions => ({
      before: seeded.get(key)?.items() ?? [],
      restored: copy.get(key)?.items() ?? [],
      unseeded: unseeded.get(key)?.items(),
    });
    const rewriting = { path, declared, turn: undefined, hasCounts };
    const differing = new SuspectList();
    const rewrites = await judgeRewrites(versions(), rewriting, (judged) => {
      const differs = judged.seen.some(({ weight = 'ignore' }) => weight !== 'ignore');
      if (differs && !isDeclared(judged.item, rewriting)) differing.add(judged, path);
    });
    // A server that starts may skip numbers, or give back those that it had reserved.
    await compare(versions(), { skips: hasCounts ? [] : ['sequences'] }, rewrites.take);
    const suspects = differing.list() ?? rewrites.unclear.list();
    if (suspects)
      return `${path}: ${listNames(suspects)}; if that is meant, add \`rewrites: [${suspects.paths.slice(0, 5).join(', ')}]\` to the drill`;
  }
  return undefined;
}

function listSubjects({ copies, servers }: Snapshot, data: DataSet): Map<string, Subject> {
  const subjects = new Map<string, Subject>();
  const addDatabase = (key: string, path: string, { items }: Reading, hasCounts = false): void => {
    subjects.set(key, { path, hasCounts, items: () => [items] });
  };
  for (const { source, node, files } of copies) {
    const path = data.mounts.find((one) => one.source === source)?.name ?? source;
    subjects.set(`${node} ${source}`, { path, hasCounts: false, items: () => itemsOf(files) });
    for (const [file, reading] of files.databases ?? [])
      addDatabase(`${node} ${source} ${file}`, nameOfDatabase(path, file), reading);
  }
  for (const { service } of data.servers) {
    const databases = servers.get(service.fullName);
    if (databases === undefined || databases instanceof DrillError) continue;
    for (const [name, reading] of databases) {
      const path = databases.size > 1 ? `${service.name}/${name}` : service.name;
      addDatabase(`${service.fullName} ${name}`, path, reading, name === '');
    }
  }
  return subjects;
}
