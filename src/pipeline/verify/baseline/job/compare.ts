// Compares restored rows and files with those that were the same before and after the job. Additional ones are no failure.
import { posix } from 'node:path';
import { type Access, BUCKETS, type Item, type Spool } from './spool.ts';

export const FAILURES = ['missing', 'different', 'inaccessible'] as const;
export type Failure = (typeof FAILURES)[number];
/** `volatile`: changed during the job. `rewritten`: changed by the restored application. */
export type Outcome = Failure | 'equal' | 'volatile' | 'rewritten';

export interface Tally {
  count: number;
  /** The first few names in sort order. */
  examples: string[];
}

/** The rows of one table, the files of one directory, or a single other item. */
export interface Group {
  readonly kind: Item['kind'];
  readonly name: string;
  readonly outcomes: Partial<Record<Outcome, Tally>>;
}

export interface Versions {
  readonly before: Spool;
  readonly after: Spool;
  readonly restored: Spool | undefined;
}

const EXAMPLES = 5;
/** These are absent while a job has stopped the application. */
const LOCK_FILE = /[./](?:pid|lock)$/i;

export async function compare(
  versions: Versions,
  { hasStarted }: { readonly hasStarted: boolean },
): Promise<Group[]> {
  const groups = new Map<string, Group>();
  const isRotated = hasStarted ? await findRotations(versions) : () => false;
  const wasRemoved = await findRemoved(versions);
  await forEachItem(versions, (before, after, restored) => {
    const item = before ?? after;
    if (!item) return;
    let outcome = before && after ? judge(before, after, restored) : 'volatile';
    if (!after && !restored && wasRemoved(item)) outcome = 'missing';
    if (outcome === 'missing' && isRotated(item)) outcome = 'rewritten';
    if (outcome === 'different' && hasStarted && mayBeRewritten(item, restored)) outcome = 'rewritten';
    record(groups, item, outcome);
  });
  return [...groups.values()].sort((a, b) => a.name.localeCompare(b.name, 'en'));
}

export const countOf = (groups: readonly Group[], ...outcomes: readonly Outcome[]): number =>
  groups.reduce(
    (sum, group) => outcomes.reduce((all, one) => all + (group.outcomes[one]?.count ?? 0), sum),
    0,
  );

async function forEachItem(
  versions: Versions,
  visit: (before?: Item, after?: Item, restored?: Item) => void,
): Promise<void> {
  const spools = [versions.before, versions.after, versions.restored];
  for (let bucket = 0; bucket < BUCKETS; bucket++) {
    const loaded = await Promise.all(spools.map(async (spool) => spool?.readBucket(bucket)));
    for (const id of new Set(loaded.flatMap((items) => [...(items?.keys() ?? [])]))) {
      const [before = [], after = [], restored = []] = loaded.map((items) => items?.get(id));
      for (let index = 0; index < Math.max(before.length, after.length, restored.length); index++)
        visit(before[index], after[index], restored[index]);
    }
  }
}

function judge(before: Item, after: Item, restored: Item | undefined): Outcome {
  const hasChanged = before.value !== after.value || before.version !== after.version;
  if (!restored)
    return hasChanged && before.kind === 'file' && LOCK_FILE.test(`/${before.name}`) ? 'volatile' : 'missing';
  if (before.kind === 'counter')
    return [before, after].some(({ value = 0 }) => BigInt(restored.value ?? 0) >= BigInt(value))
      ? 'equal'
      : 'different';
  if (before.value !== after.value) return 'volatile';
  if (before.value !== restored.value) return hasChanged ? 'volatile' : 'different';
  return [before, after].some(({ access }) => keepsAccess(access, restored.access))
    ? 'equal'
    : 'inaccessible';
}

/** Whether the original owner can still read, write and execute what it could. */
function keepsAccess(original: Access | undefined, restored: Access | undefined): boolean {
  if (!original || !restored) return true;
  const [user, group] = original;
  const rights = ([uid, gid, mode]: Access): number => {
    if (user === 0) return mode & 0o111 ? 7 : 6;
    if (uid === user) return (mode >> 6) & 7;
    return (gid === group ? mode >> 3 : mode) & 7;
  };
  return (rights(original) & ~rights(restored)) === 0;
}

const mayBeRewritten = ({ kind, version }: Item, restored: Item | undefined): boolean =>
  kind === 'row' || (kind === 'file' && version !== restored?.version);

/** Single rows and files come and go. A whole table or directory that vanishes during the job, and is not in the backup, is lost. */
async function findRemoved(versions: Versions): Promise<(item: Item) => boolean> {
  const removed = new Set<string>();
  await forEachItem({ ...versions, restored: undefined }, (before, after) => {
    if (!after && (before?.kind === 'table' || before?.kind === 'directory')) removed.add(before.name);
  });
  return ({ kind, name }) => removed.has(kind === 'file' ? posix.dirname(name) : name);
}

/** A starting application replaces numbered files, such as `000012.log`. Each new file accounts for one missing file of its pattern. */
async function findRotations(versions: Versions): Promise<(missing: Item) => boolean> {
  const added = new Map<string, number>();
  const change = ({ name }: Item, by: number): number => {
    const pattern = posix.join(posix.dirname(name), posix.basename(name).replaceAll(/\d[\da-f]*/g, '0'));
    const left = (added.get(pattern) ?? 0) + by;
    if (left >= 0) added.set(pattern, left);
    return left;
  };
  await forEachItem(versions, (before, _after, restored) => {
    if (!before && restored?.kind === 'file') change(restored, 1);
  });
  return (missing) => missing.kind === 'file' && change(missing, -1) >= 0;
}

function record(groups: Map<string, Group>, item: Item, outcome: Outcome): void {
  const { kind } = item;
  if (kind === 'directory' && outcome === 'equal') return;
  const isByDirectory = kind === 'file' && outcome !== 'equal';
  // Equal files share one group, so that a good backup needs no memory for each directory.
  const name = kind === 'file' ? posix.dirname(isByDirectory ? item.name : '.') : item.name;
  const group: Group = groups.get(`${kind} ${name}`) ?? { kind, name, outcomes: {} };
  groups.set(`${kind} ${name}`, group);
  const tally = (group.outcomes[outcome] ??= { count: 0, examples: [] });
  tally.count++;
  if (isByDirectory) tally.examples = [...tally.examples, item.name].sort().slice(0, EXAMPLES);
}
