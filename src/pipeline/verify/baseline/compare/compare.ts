// The one exact comparison. It walks sorted lists of items side by side, so only a batch of each is in memory, and judges each item.
import { posix } from 'node:path';
import type { Aspect } from '../../../../model/aspect.ts';
import type { Item, ItemAspect, Items } from '../../../../model/item.ts';
import { declare, declarePresence, type Policy, RULES, weigh, type Weight } from './aspects.ts';
import { join, type Visit } from './join.ts';

export interface Versions {
  readonly before: Items;
  /** The same data after the backup job. What has changed meanwhile may be in the backup in either state. */
  readonly after?: Items | undefined;
  readonly restored: Items;
  /** The same data before the fixtures were loaded. It is only passed on. */
  readonly unseeded?: Items | undefined;
}

/** One aspect that an item has. */
export interface Seen {
  readonly aspect: ItemAspect;
  readonly declared: Aspect;
  /** Undefined if it is equal. */
  readonly weight: Weight | undefined;
}

export interface Judged {
  readonly item: Item;
  readonly restored?: Item | undefined;
  /** Of a volatile item that is in all versions. */
  readonly after?: Item | undefined;
  readonly unseeded?: Item | undefined;
  /** Of a missing item: whether it changed during the backup job. */
  readonly wasWritten?: boolean;
  /** `volatile`: changed during the backup job. `rewritten`: changed by the restored application. */
  readonly outcome: 'in both' | 'missing' | 'extra' | 'volatile' | 'rewritten';
  /** For rows that all have the same outcome, how many they are. */
  readonly count: number;
  readonly seen: readonly Seen[];
}

export type Take = (judged: Judged) => void;

/** A program deletes these when a job stops it, and creates them again when it starts. */
const RUNTIME_FILE = /[./](?:pid|lock)$|\.tmp$/i;

/** Calls `take` with each item in the order of the keys, and with the rows of a table after that table. */
export const compare = (
  { before, after, restored, unseeded = [] }: Versions,
  policy: Policy,
  take: Take,
): Promise<void> =>
  join([before, after ?? [], restored, unseeded], judgeEach({ hasAfter: after !== undefined }, policy, take));

/** The same for items that are in memory, in any order. Their keys must be unique, and they have no `rows`. */
export function compareLists(
  before: readonly Item[],
  restored: readonly Item[],
  policy: Policy,
  take: Take,
): void {
  const byKey = (items: readonly Item[]) => new Map(items.map((item) => [item.key, item]));
  const [was, is] = [byKey(before), byKey(restored)];
  const visit = judgeEach({ hasAfter: false }, policy, take);
  for (const key of [...new Set([...was.keys(), ...is.keys()])].sort())
    void visit([was.get(key), undefined, is.get(key)]);
}

/** Returns a function that takes the versions of one item after the other, in the order of their keys. */
function judgeEach({ hasAfter }: { readonly hasAfter: boolean }, policy: Policy, take: Take): Visit {
  /** What is on one side only. */
  const absent = new Set<string>();
  /** Single rows and files come and go. A whole table or directory that vanishes during the job, and is not in the backup, is lost. */
  const removed = new Set<string>();
  const isRemoved = ({ kind, name }: Item): boolean =>
    kind === 'table' || kind === 'directory' || (kind === 'file' && removed.has(posix.dirname(name)));

  return ([was, later, is, first]) => {
    const item = was ?? later ?? is;
    if (!item) return undefined;
    const then = hasAfter ? later : was;
    const isPart = item.partOf?.some((name) => absent.has(name));
    if (isPart || (!was !== !is && (item.kind === 'definition' || item.kind === 'privilege')))
      absent.add(item.name);
    if (isPart) return undefined;
    if (was && !then && item.kind === 'directory') removed.add(item.name);
    const plain = judge(was, was && !then && !is && isRemoved(was) ? was : then, is, policy);
    const judged = first ? { ...plain, unseeded: first } : plain;
    take(judged);
    return item.rows && compareRows(judged, then, policy, take);
  };
}

function judge(was: Item | undefined, then: Item | undefined, is: Item | undefined, policy: Policy): Judged {
  const item = (was ?? then ?? is) as Item;
  const volatile = { item, outcome: 'volatile', count: 1, seen: [] } as const;
  if (!was && !then) return onOneSide(item, 'extra', policy);
  if (!was || !then) return volatile;
  const { kind, presence, name } = was;
  const differs = (other: Item): boolean =>
    kind !== 'counter' && was.aspects[presence] !== other.aspects[presence];
  const wasWritten = differs(then) || was.version !== then.version;
  if (!is)
    return wasWritten && kind === 'file' && RUNTIME_FILE.test(`/${name}`)
      ? volatile
      : { ...onOneSide(was, 'missing', policy), wasWritten };
  if (differs(then) || (wasWritten && differs(is))) return { ...volatile, restored: is, after: then };
  const seen = compareAspects(was, is, policy).map((one) =>
    one.weight && then !== was && isExcused(one.aspect, was, then, is) ? { ...one, weight: undefined } : one,
  );
  return { item, restored: is, outcome: 'in both', count: 1, seen };
}

/** Whether the job has changed the aspect, and the restore has what the job left. */
const isExcused = (aspect: ItemAspect, was: Item, then: Item, is: Item): boolean =>
  was.aspects[aspect] !== then.aspects[aspect] && holds(aspect, then, is) !== false;

function holds(aspect: ItemAspect, { aspects: was }: Item, { aspects: is }: Item): boolean | undefined {
  const rule = RULES[aspect].holds;
  if (was[aspect] !== is[aspect]) return rule ? rule(was[aspect], is[aspect]) : false;
  return was[aspect] === undefined ||
    (aspect === 'mtime below a second' && was[aspect].endsWith('.000000000'))
    ? undefined
    : true;
}

function aspectsOf({ aspects: was }: Item, { aspects: is }: Item): ItemAspect[] {
  const all = Object.keys(was);
  for (const aspect in is) if (!(aspect in was)) all.push(aspect);
  return all as ItemAspect[];
}

function compareAspects(was: Item, is: Item, policy: Policy): Seen[] {
  const isSameType = was.aspects.type === is.aspects.type;
  const aspects = isSameType ? aspectsOf(was, is) : (['type'] as const);
  const seen: Seen[] = [];
  for (const aspect of aspects) {
    const isEqual =
      (aspect === 'type' && isSameType) || policy.skips?.includes(aspect)
        ? undefined
        : holds(aspect, was, is);
    if (isEqual === undefined) continue;
    const declared = declare(aspect, was, is);
    seen.push({ aspect, declared, weight: isEqual ? undefined : weigh(aspect, declared, was, policy) });
  }
  return seen;
}

function onOneSide(item: Item, outcome: 'missing' | 'extra', policy: Policy): Judged {
  const { presence: aspect } = item;
  const declared = declarePresence(item);
  const isTolerated =
    policy.skips?.includes(aspect) ||
    (outcome === 'extra' && (policy.toleratesExtra || RULES[aspect].mayAppear));
  const weight = isTolerated ? 'ignore' : weigh(aspect, declared, item, policy);
  return { item, outcome, count: 1, seen: [{ aspect, declared, weight }] };
}

/** Reads single rows only if the table is in all versions, and its digests differ. */
async function compareRows(table: Judged, then: Item | undefined, policy: Policy, take: Take): Promise<void> {
  const { item, restored, unseeded, outcome, seen } = table;
  const [was, later, is] = [item.rows, then?.rows, restored?.rows];
  if (!was) return;
  const row: Item = { ...item, kind: 'row' };
  if (outcome !== 'in both' || !later || !is) return take({ item: row, outcome, count: was.count, seen });
  const equal = { aspect: item.presence, declared: declare(item.presence, item, item), weight: undefined };
  const takeEqual = (count: number): void => take({ item: row, outcome, count, seen: [equal] });
  const others = later === was ? [is] : [later, is];
  if (others.every(({ digest }) => digest === was.digest)) return takeEqual(was.count);
  const [parts = [], ...otherParts] = await Promise.all(
    [was, ...others].map((rows) => rows.summariseParts()),
  );
  const differs = parts.map(({ digest }, at) => otherParts.some((all) => all[at]?.digest !== digest));
  takeEqual(parts.reduce((sum, { count }, at) => sum + (differs[at] ? 0 : count), 0));
  const after = later === was ? undefined : later.items(differs);
  const versions = { before: was.items(differs), after, restored: is.items(differs) };
  await compare({ ...versions, unseeded: unseeded?.rows?.items(differs) }, policy, take);
}
