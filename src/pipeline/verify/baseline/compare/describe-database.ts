// Turns the groups of rows, definitions and privileges that differ into findings. Causes come before their effects.
import { changesBetween } from '../../../../lab/swarm/differences.ts';
import type { Finding } from '../../../../model/finding.ts';
import type { Item } from '../../../../model/item.ts';
import { lostPrivileges, rejectedPasswords, type Weight } from './aspects.ts';
import type { Judged } from './compare.ts';
import type { Described } from './observe.ts';
import type { Group, Tally } from './tally.ts';
import { found, type Names } from './wording.ts';

const ORDER = [
  'table-missing',
  'line-endings-changed',
  'of a structure',
  'rows-lost',
  'rows-changed',
  'rows-added',
  'definition-missing',
  'definition-differs',
  'definition-added',
  'counter-lower',
  'account-missing',
  'privileges-lost',
  'password-rejected',
  'password-hash-changed',
  'grants-changed',
];

/** If a column is lost, every row differs. An extension has many objects. */
export const isOfStructure = ({ code, params: { name } }: Finding): boolean =>
  code.startsWith('definition-') && typeof name === 'string' && /^(?:column|table|extension) /.test(name);

function rankOf(finding: Finding): number {
  const rank = ORDER.indexOf(isOfStructure(finding) ? 'of a structure' : finding.code);
  return rank < 0 ? ORDER.length : rank;
}

const namesOf = ({ examples, count }: Group): Names => ({
  names: examples.map(({ item }) => item.name),
  total: count,
});

const isLostTable = ({ kind, outcome, seen, within }: Group): boolean =>
  kind === 'table' && within !== '' && outcome === 'missing' && seen?.weight === 'fail';

export function missingTables({ groups }: Tally): Names {
  const tables = groups.filter(isLostTable);
  return { names: tables.slice(0, 5).map(({ within }) => within), total: tables.length };
}

/** @param database its name in a sentence */
export function describeDatabase(tally: Tally, database: string): Described {
  const { groups } = tally;
  const lostTables = new Set(groups.flatMap((group) => (isLostTable(group) ? group.within : [])));
  const isImplied = ({ kind, outcome, within }: Group): boolean =>
    outcome === 'missing' &&
    (kind === 'row'
      ? lostTables.has(within)
      : within.startsWith('table ') && lostTables.has(within.slice('table '.length)));
  const describe = (weight: Weight): Finding[] =>
    groups
      .filter((group) => group.seen?.weight === weight && !isImplied(group))
      .flatMap((group) => describeGroup(group, tally, database))
      .toSorted((a, b) => rankOf(a) - rankOf(b));
  const nameOf = ({ item: { kind, name } }: Judged): string =>
    kind !== 'row' ? name : name === '' ? 'keys' : `rows of ${name}`;
  return { faults: describe('fail'), doubts: describe('doubt'), warnings: describe('warn'), nameOf };
}

function describeGroup(group: Group, tally: Tally, database: string): Finding | Finding[] {
  const { kind, outcome, seen, count, examples } = group;
  const first = examples[0] as Judged;
  const { name, advice } = first.item;
  if (kind === 'table')
    return found('table-missing', { database, table: name, rows: tally.rowsOf(name), advice });
  if (kind === 'row') {
    const rows = { database, table: name, rows: count };
    if (outcome === 'extra') return found('rows-added', rows);
    return found(outcome === 'missing' ? 'rows-lost' : 'rows-changed', {
      ...rows,
      of: tally.rowsOf(name),
      advice,
    });
  }
  if (kind === 'counter') return found('counter-lower', { database, name, advice });
  if (kind === 'privilege') return describePrivileges(group, database);
  if (seen?.aspect === 'comments') return found('comments-changed', { database, ...namesOf(group) });
  if (seen?.aspect === 'defaults') return found('defaults-changed', { database, name, advice });
  // Under the strict policy, a definition that differs also differs as it is printed.
  const isRepeated =
    seen?.aspect === 'printed schema' && first.seen.some((one) => one !== seen && one.weight === 'fail');
  return isRepeated ? [] : describeDefinition(first, database);
}

function describeDefinition({ item, restored, outcome }: Judged, database: string): Finding {
  const { name, advice } = item;
  if (outcome === 'extra') return found('definition-added', { database, name });
  if (!restored) return found('definition-missing', { database, name, advice });
  const [was, is] = [item, restored].map(({ aspects }) => aspects.schema ?? '');
  if (was !== is && was === is?.replaceAll(/\r|\\r/g, ''))
    return found('line-endings-changed', { database, name });
  return found('definition-differs', { database, name, advice, difference: showDifference(item, restored) });
}

function showDifference({ fields: was = {} }: Item, { fields: is = {} }: Item): string {
  const changes = changesBetween(was, is).flatMap((change) => {
    if (change.is === 'changed') return [change.name, change.difference].filter(Boolean).join(' ');
    return `${change.name} ${change.is === 'new' ? 'is new' : 'is gone'}`;
  });
  return changes.slice(0, 2).join('; ');
}

function describePrivileges(group: Group, database: string): Finding {
  const { seen, examples, count } = group;
  const { item, restored } = examples[0] as Judged;
  const aspect = seen?.aspect;
  if (aspect === 'roles and grants') return found('grants-changed', { database, ...namesOf(group) });
  if (aspect === 'passwords')
    return found('password-rejected', {
      account: item.name,
      origins: rejectedPasswords(item.aspects.passwords, restored?.aspects.passwords),
    });
  if (aspect !== 'effective privileges')
    return found(aspect === 'salts' ? 'password-hash-changed' : 'password-untested', namesOf(group));
  const account = { database, account: String(item.fields?.['user']), advice: item.advice };
  if (!restored && item.fields?.['object'] === null) return found('account-missing', account);
  const names = examples.map(({ item: was, restored: is }) => {
    const object = was.fields?.['object'] as string | null;
    return `${lostPrivileges(was.aspects[aspect], is?.aspects[aspect]).join('/')}${object === null ? '' : ` on ${object}`}`;
  });
  return found('privileges-lost', { ...account, names, total: count });
}
