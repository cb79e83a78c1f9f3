// Weighs what is missing since earlier backups against what this run knows of production.
import type { Change, Contents } from '../../../model/contents.ts';
import { isOfOneObject } from './change-finding.ts';
import type { Compared } from './compared.ts';
import { ALL, decreases, DUMP, total } from './count-files.ts';
import { isPrivilege, type Production } from './production.ts';
import { BECAUSE } from './wording/because.ts';

/** @param changes as the comparison with earlier backups has found them */
export function settleChanges(changes: readonly Change[], compared: Compared): Change[] {
  const { production, isUpgrade, deletions = [] } = compared;
  return changes.map((change) => {
    if (!change.isLoss) return change;
    const settled = change.kind === 'definitions' ? settleDefinition(change, compared) : undefined;
    if (settled) return settled;
    if (isUpgrade && change.kind === 'definitions' && change.isDoubt)
      return { ...change, isLoss: false, because: BECAUSE.otherServer };
    const because = production && explainByProduction(change, production, compared);
    if (because === undefined)
      return has(deletions, change) ? { ...change, isDoubt: true, because: BECAUSE.wentTogether } : change;
    // The comparison with production lets a table drain if the server has counted deletions.
    if (change.isEmptied && (production?.amounts.tables?.[change.name] ?? 0) > 0)
      return { ...change, isDoubt: true, because: BECAUSE.notEmptyInProduction };
    // It may be an accident, and the backups that still have the data will expire.
    return change.isMajor && change.name !== DUMP && !turnsOver(change, compared)
      ? { ...change, isDoubt: true, because: BECAUSE.lostInProduction }
      : { ...change, isLoss: false, because };
  });
}

type Named = Pick<Change, 'kind' | 'name'>;
export const has = (those: readonly Named[], { kind, name }: Named): boolean =>
  those.some((one) => one.kind === kind && one.name === name);

/** Whether the server has counted twice the table's rows as deleted since the previous backup: it was filled again in between. */
function turnsOver({ name, before: had, since }: Change, { production, before }: Compared): boolean {
  const last = before.at(-1);
  const [then, now] = [last?.deleted?.[name], production?.tables?.[name]?.deleted];
  return last?.takenAt === since && then !== undefined && now !== undefined && now - then >= 2 * (had ?? 0);
}

/** Production's own definitions overrule the guess that a migration has dropped one. Returns undefined if they don't decide. */
function settleDefinition(
  { isDoubt: _, ...change }: Change,
  { production, now }: Compared,
): Change | undefined {
  if (!production?.definitions) return undefined;
  const hash = production.definitions[change.name] ?? production.otherDefinitions?.[change.name];
  if (change.now === null)
    return hash === undefined
      ? { ...change, isLoss: false, because: BECAUSE.dropped }
      : { ...change, isLoss: true, because: BECAUSE.stillInProduction };
  const isSame = hash === now.definitions?.[change.name];
  return isSame ? { ...change, isLoss: false, because: BECAUSE.changed } : undefined;
}

/** Whether production has counted most of the tables or directories of the backup. A `*.counts` file may name only a few. */
export function isCovered(production: Production | undefined, { amounts }: Contents): boolean {
  const kind = amounts.tables ? 'tables' : amounts.folders ? 'folders' : 'objects';
  return production !== undefined && countsMost(production, kind, Object.keys(amounts[kind] ?? {}));
}

type Kind = 'tables' | 'folders' | 'objects';

const countsMost = (production: Production, kind: Kind, names: readonly string[]): boolean =>
  names.filter((name) => isCounted(production, kind, name)).length * 2 > names.length;

function isCounted({ amounts, tables }: Production, kind: Kind, name: string): boolean {
  // Only a manifest has sizes, and it lists the whole volume.
  if (kind === 'folders' && amounts.folders && (amounts.bytes || name === ALL)) return true;
  return amounts[kind]?.[name] !== undefined && !tables?.[name]?.isUnknown && !tables?.[name]?.isEstimate;
}

const schemaOf = (table: string): string => table.slice(0, table.lastIndexOf('.') + 1);

/** Production's count may leave out a whole database or schema, so the absence of a name only matters next to counted ones. */
function isDropped(production: Production, kind: Kind, name: string, { amounts }: Contents): boolean {
  if ((production.amounts[kind]?.[name] ?? amounts[kind]?.[name]) !== undefined) return false;
  const siblings = Object.keys(amounts[kind] ?? {}).filter(
    (other) => kind === 'folders' || schemaOf(other) === schemaOf(name),
  );
  return countsMost(production, kind, siblings);
}

function explainByProduction(change: Change, production: Production, { now, before }: Compared) {
  const { kind, name } = change;
  const then = before.findLast(({ takenAt }) => takenAt <= change.since)?.amounts ?? {};
  const deleted = () => decreases(then.folders, now.amounts.folders);
  if (kind === 'tables' || kind === 'folders') {
    if (isDropped(production, kind, name, now)) return BECAUSE.deleted;
    return isCounted(production, kind, name) ? BECAUSE.asMany : undefined;
  }
  if (kind === 'objects') return isCounted(production, kind, name) ? BECAUSE.asMany : undefined;
  if (!isCovered(production, now)) return undefined;
  if (kind === 'definitions')
    return change.now === null || isPrivilege(name) ? undefined : BECAUSE.notRewritten;
  if (kind === 'owners' || kind === 'modes') {
    const had = change.before ?? 0;
    const isMostlyKept = (change.now ?? 0) * 2 >= had - total(deleted());
    return isMostlyKept ? BECAUSE.filesReplaced : undefined;
  }
  if (kind === 'flaws' && isOfOneObject(name)) return undefined;
  if (production.amounts.bytes) return BECAUSE.sizesCompared;
  return kind === 'bytes' && (name === DUMP || name in deleted()) ? BECAUSE.countsCompared : undefined;
}
