// Compares the objects of two databases that a workload of one's own has read as plain values.
import type { DatabaseObjects } from '../../../../databases/common/contents.ts';
import { differencesBetween, toStableText } from '../../../../lab/swarm/differences.ts';
import type { Objects } from '../../../../lab/swarm/inventory.ts';
import type { Item, ItemAspect, ItemKind } from '../../../../model/item.ts';
import { compareLists } from '../compare/compare.ts';

/** How two databases differ, one sentence a difference: what their objects are, and who may do what with them. */
export interface DatabaseDifferences {
  /** One sentence for each object that is missing, new or changed, and for each column of the catalog that differs. */
  readonly schema: readonly string[];
  /** The same for roles, owners and privileges, of objects that are in both databases. */
  readonly grants: readonly string[];
}

type WithRows = DatabaseObjects & { readonly rows: Objects };

/** Compares the catalog objects of two databases, by their names; the order of objects makes no difference. */
export function compareDatabases(before: DatabaseObjects, now: DatabaseObjects): DatabaseDifferences {
  const { schema, grants } = compareWithRows({ ...before, rows: {} }, { ...now, rows: {} });
  return { schema, grants };
}

/** Compares two databases by the names of their objects, and the number and checksum of each table's rows. */
export function compareWithRows(
  before: WithRows,
  now: WithRows,
): DatabaseDifferences & { readonly rows: readonly string[] } {
  const areReprinted = before.reprinted !== undefined && now.reprinted !== undefined;
  const itemsOf = ({ schema, reprinted, grants, rows }: WithRows): Item[] => [
    ...toItems('definition', 'schema', (areReprinted ? reprinted : undefined) ?? schema),
    ...toItems('privilege', 'roles and grants', grants).map((item) => ({ ...item, partOf: [item.name] })),
    ...toItems('row', 'rows', rows),
  ];
  const differing: Item[] = [];
  compareLists(itemsOf(before), itemsOf(now), { isStrict: true }, ({ item, seen }) => {
    if (seen.some(({ weight }) => weight === 'fail')) differing.push(item);
  });
  const describe = (kind: ItemKind, prefix: string, part: 'schema' | 'grants' | 'rows'): string[] => {
    const names = new Set(differing.filter((item) => item.kind === kind).map(({ name }) => name));
    const select = (all: Objects): Objects =>
      Object.fromEntries(Object.entries(all).filter(([name]) => names.has(name)));
    return differencesBetween(prefix, select(before[part]), select(now[part]));
  };
  return {
    schema: describe('definition', 'schema', 'schema'),
    grants: describe('privilege', 'access', 'grants'),
    rows: describe('row', 'rows', 'rows'),
  };
}

/** The keys sort definitions before their privileges. */
const toItems = (kind: ItemKind, aspect: ItemAspect, objects: Objects): Item[] =>
  Object.entries(objects).map(([name, value]) => ({
    kind,
    key: `${kind} ${name}`,
    name,
    presence: aspect,
    aspects: { [aspect]: toStableText(value) },
  }));
