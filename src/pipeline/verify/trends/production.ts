// Compares a restored database or volume with production's own counts, from a manifest or a `*.counts` file.
import type { Accepted, AmountKind, Change, Contents, Counted, Numbers } from '../../../model/contents.ts';
import { largestFirst } from './compare.ts';
import { ALL, total } from './count-files.ts';
import { judgeShortfall, type TableFacts, type Timing } from './tolerance.ts';

export interface Production extends Counted, Timing {
  readonly tables?: Readonly<Record<string, TableFacts>>;
  /** Definitions of the server itself, and of databases that this entry need not restore. */
  readonly otherDefinitions?: Counted['definitions'];
}

/**
 * Returns what production had and the backup lacks, the largest loss first. A shortfall that writes between the count and the backup
 * explain is returned too, with its reason.
 * @param before earlier backups, oldest first; they show how fast each table changes
 * @param accepted of this service or volume
 */
export function compareWithProduction(
  production: Production,
  now: Contents,
  before: readonly Contents[] = [],
  accepted: readonly Accepted[] = [],
): readonly Change[] {
  const changes: Change[] = [];
  for (const [kind, numbers] of Object.entries(production.amounts) as [AmountKind, Numbers][]) {
    const programs = kind === 'objects' ? countPrograms(now) : undefined;
    const restored = programs ? { ...programs, ...now.amounts[kind] } : now.amounts[kind];
    if (restored === undefined || kind === 'bytes') continue;
    // A volume with very many directories has only a total.
    const [counted, found] =
      ALL in restored || ALL in numbers ? [summed(numbers), summed(restored)] : [numbers, restored];
    for (const [name, had] of Object.entries(counted)) {
      const has = Object.hasOwn(found, name) ? (found[name] ?? 0) : null;
      const facts = production.tables?.[name];
      const isGone = kind === 'tables' && has === null;
      if (!isGone && (facts?.isUnknown || (has ?? 0) >= had)) continue;
      const judged =
        isGone || programs?.[name] !== undefined
          ? { isLoss: true }
          : judgeShortfall({ ...facts, kind, name, had, has: has ?? 0 }, production, before, accepted);
      changes.push({ kind, name, before: had, now: has, since: now.takenAt, ofProduction: true, ...judged });
    }
  }
  return [...changes.sort(largestFirst), ...findMissingDefinitions(production, now)];
}

/** Roles, grants and owners. Many good dumps omit or alter them on purpose. */
export const isPrivilege = (definition: string): boolean =>
  /^(?:role|account|user|grants?|owner) /.test(definition);

/** Compares names only: a server prints the same view or constraint differently after a dump and restore. */
function findMissingDefinitions(
  production: Production,
  { definitions, amounts, takenAt }: Contents,
): Change[] {
  if (!definitions) return [];
  const gone = new Set(
    Object.keys(production.amounts.tables ?? {}).filter((name) => !Object.hasOwn(amounts.tables ?? {}, name)),
  );
  const isOfMissingTable = (name: string): boolean =>
    name.startsWith('sequence ')
      ? [...gone].some((table) => name.startsWith(`sequence ${table}_`))
      : gone.has(name.split(' of ').at(-1) ?? '');
  return Object.keys(production.definitions ?? {})
    .filter((name) => !Object.hasOwn(definitions, name) && !isPrivilege(name) && !isOfMissingTable(name))
    .map((name) => ({
      kind: 'definitions',
      name,
      before: null,
      now: null,
      since: takenAt,
      isLoss: true,
      ofProduction: true,
    }));
}

const summed = (numbers: Numbers): Numbers => ({ [ALL]: total(numbers) });

/** A `*.counts` file counts stored programs, while a backup's history keeps their definitions. */
function countPrograms({ definitions }: Contents): Numbers | undefined {
  const countOf = (kind: RegExp): number =>
    Object.keys(definitions ?? {}).filter((name) => kind.test(name)).length;
  return (
    definitions && {
      routines: countOf(/^(?:procedure|function) /),
      triggers: countOf(/^trigger /),
      events: countOf(/^event /),
    }
  );
}
