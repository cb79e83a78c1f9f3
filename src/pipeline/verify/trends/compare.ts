// Notices what is missing from a backup, from the numbers of the backups before: a pure function, so that years can be simulated.
import {
  type Accepted,
  AMOUNTS,
  type AmountKind,
  type Change,
  type Contents,
  isChunk,
} from '../../../model/contents.ts';
import { findStanding } from './standing.ts';
import { FEW, judgeFall, keyOf, type Known, readSeries } from './series.ts';
import { ALL, countTogether, DUMP, total } from './count-files.ts';
import { BECAUSE } from './wording/because.ts';

/**
 * Returns what the backups before had, and this one has not: the largest loss first, then what an acceptance covers. A loss is found again
 * each night, until it is accepted or comes back. Backups made after this one do not count.
 */
export function compareContents(
  before: readonly Contents[],
  now: Contents,
  accepted: readonly Accepted[] = [],
  { hasUncounted = false }: { readonly hasUncounted?: boolean } = {},
): readonly Change[] {
  const known: Known[] = [];
  const earlier = before.filter(({ takenAt }) => takenAt < now.takenAt).toSorted(byAge);
  const [tonight = now, ...nights] = countTogether([now, ...earlier]);
  for (const one of nights) {
    const losses = one.losses ?? findMissing(known, one, accepted, false).filter(staysOpen);
    const open = losses.filter((loss) => !isAccepted(accepted, loss, one, known.at(-1)));
    known.push({ ...one, missing: new Map(open.map((loss) => [keyOf(loss.kind, loss.name), loss])) });
  }
  return findMissing(known, tonight, accepted, hasUncounted)
    .filter(({ name }) => !isChunk(name))
    .sort(largestFirst);
}

/** Backups that no drill has judged are counted to learn what is usual, so the lesser falls between the first of them are no findings. */
const staysOpen = ({ isLoss, hasShortHistory, isMajor }: Change): boolean =>
  isLoss && (!hasShortHistory || isMajor === true);

type Found = Pick<Change, 'kind' | 'name' | 'now'>;

/**
 * Consent covers a change from the backup that had it first until it was given, and no later one: if that backup is not known here, since
 * another machine drilled it, the next one.
 * @param last the known backup before
 */
export const isAccepted = (
  accepted: readonly Accepted[],
  { kind, name, now }: Found,
  { takenAt }: Contents,
  last?: Contents,
): boolean =>
  accepted.some(
    (one) =>
      one.kind === kind &&
      one.name === name &&
      one.takenAt <= takenAt &&
      (takenAt <= one.at || (last !== undefined && last.takenAt < one.takenAt)) &&
      // Of flaws, more is worse.
      (kind === 'flaws' ? (now ?? 0) <= (one.now ?? 0) : (now ?? 0) >= (one.now ?? 0)),
  );

/** The tables in which Rails, Django, Flyway, Liquibase, Prisma and others list what has changed the schema. */
const MIGRATIONS = /migration|schema_history|schema_version|changelog|goose_db_version/i;

function findMissing(
  known: readonly Known[],
  now: Contents,
  accepted: readonly Accepted[],
  hasUncounted: boolean,
): Change[] {
  const last = known.at(-1);
  if (!last) return [];
  const { changed, hashes } = findChanged(known, now);
  const amounts = (Object.keys(AMOUNTS) as AmountKind[]).flatMap((kind) =>
    findFewer(kind, known, now, accepted, hasUncounted),
  );
  const tables = amounts.filter(({ kind, now: left }) => kind === 'tables' && left === null);
  // What belongs to a table that is gone is not listed; nor are the bytes of a folder that lost files, or of a dump that lost rows.
  const own = changed.filter(({ name }) => !tables.some((table) => name.endsWith(` of ${table.name}`)));
  const isConsequence = ({ kind, name, isDoubt }: Change): boolean =>
    kind === 'bytes' &&
    amounts.some((one) =>
      name === DUMP ? isDoubt && one.kind === 'tables' : one.kind === 'folders' && one.name === name,
    );
  const rest = amounts.filter((one) => !tables.includes(one) && !isConsequence(one));

  // A definition that was missing and is back is not new.
  const hasNew = hashes.size > 0 && Object.keys(now.definitions ?? {}).some((name) => !hashes.has(name));
  const isListed = Object.entries(now.amounts.tables ?? {}).some(
    ([name, rows]) => MIGRATIONS.test(name) && rows > (last.amounts.tables?.[name] ?? rows),
  );
  const mayBeMigration = hasNew || isListed || last.release !== now.release;
  /** A migration drops a few tables or definitions. What takes more than `most` is red, whatever else happened that day. */
  const suspectMigration = (changes: readonly Change[], most: number): Change[] =>
    changes.map((one) =>
      mayBeMigration && changes.length <= most && !last.missing.has(keyOf(one.kind, one.name))
        ? { ...one, isDoubt: true, because: BECAUSE.mayBeMigration }
        : one,
    );
  const all = [
    ...suspectMigration(tables, Math.max(3, Object.keys(last.amounts.tables ?? {}).length / 4)),
    ...suspectMigration(own, Math.max(10, hashes.size / 4)),
    ...rest,
    ...findFlaws(known, now),
  ].filter((one) => !isAccepted(accepted, one, now, last));
  return all.map((one) => {
    const consent = findStanding(accepted, one, { all, last, now });
    if (consent) return { ...one, isLoss: false, because: BECAUSE.accepted(consent.because) };
    const open = last.missing.get(keyOf(one.kind, one.name));
    const isSameDoubt = open?.isDoubt && (one.now ?? -1) >= (open.now ?? -1);
    return isSameDoubt ? { because: BECAUSE.stillOpen, ...one, isDoubt: true } : one;
  });
}

function findFewer(
  kind: AmountKind,
  known: readonly Known[],
  now: Contents,
  accepted: readonly Accepted[],
  hasUncounted: boolean,
): Change[] {
  const numbers = now.amounts[kind];
  if (!numbers) return [];
  const isTable = kind === 'tables';
  return [...readSeries(kind, known)].flatMap(([name, series]): Change[] => {
    const { at: since, number: before } = series.usual.at(-1) ?? { at: '', number: 0 };
    const change = { kind, name, before, now: numbers[name] ?? null, since, isLoss: true };
    if (isTable && change.now === null) return [{ ...change, ...(before > FEW && { isMajor: true }) }];
    const number = (change.now ?? 0) + goneWithFiles(kind, name, known.at(-1) ?? now, now);
    if (number >= before) return [];
    const own = accepted.filter((one) => one.kind === kind && one.name === name);
    const fall = judgeFall(series, { at: now.takenAt, number }, { accepted: own, isTable, hasUncounted });
    // The floor counts files, not bytes: a single log or journal shrinks in ordinary use.
    const isSmall = kind === 'bytes' && name !== DUMP && (now.amounts.folders?.[name] ?? 0) <= FEW;
    if (!fall || (isSmall && !fall.isRed && series.missing.length === 0)) return [];
    const { isRed, isMajor, cause, ...marks } = fall;
    const doubt = { isDoubt: true, because: cause } as const;
    return [{ ...change, ...marks, ...(isMajor && !isSmall && { isMajor }), ...(!isRed && doubt) }];
  });
}

/** Files that are gone are gone from several numbers: their folder's, its bytes, their owner's. Only the first is a finding. Edits are none. */
function goneWithFiles(
  kind: AmountKind,
  name: string,
  { amounts: last }: Contents,
  { amounts, edited }: Contents,
): number {
  if (kind === 'bytes') {
    const [had = 0, has = 0] = [last.folders?.[name], amounts.folders?.[name]];
    const byEdits = name === ALL ? total(edited) : (edited?.[name] ?? 0);
    return byEdits + (has < had ? (last.bytes?.[name] ?? 0) * (1 - has / had) : 0);
  }
  if (kind !== 'owners' && kind !== 'modes') return 0;
  // Some files come and go each night: a hundredth of all tells nothing about their owners.
  const files = total(last[kind]);
  return Math.max(0, files - total(amounts[kind])) + files * 0.01;
}

/** Definitions stay as they are until somebody changes them. */
function findChanged(known: readonly Known[], { definitions }: Contents) {
  const hashes = new Map<string, string>();
  let before: Contents['definitions'];
  for (const { definitions: had, missing, amounts } of known) {
    // They change rarely, and are the same object then.
    if (!had || (had === before && missing.size === 0)) continue;
    // What was accepted since has to be read again.
    before = missing.size === 0 ? had : undefined;
    // What belongs to a table that is missing itself was not listed.
    const isOfMissing = (table = ''): boolean =>
      missing.has(keyOf('tables', table)) && !(table in (amounts.tables ?? {}));
    for (const name of hashes.keys())
      if (!(name in had || missing.has(keyOf('definitions', name)) || isOfMissing(name.split(' of ').at(-1))))
        hashes.delete(name);
    for (const [name, hash] of Object.entries(had))
      if (!missing.has(keyOf('definitions', name))) hashes.set(name, hash);
  }
  const changed = [...(definitions ? hashes : [])].flatMap(([name, hash]): Change[] => {
    const is = definitions?.[name];
    if (is === hash) return [];
    const since = known.findLast((one) => one.definitions?.[name] === hash)?.takenAt ?? '';
    return [
      { kind: 'definitions', name, before: null, now: is === undefined ? null : 1, since, isLoss: true },
    ];
  });
  return { changed, hashes };
}

/** A backup may always have had some faults, such as empty files: only more of them than usual are a loss. */
const findFlaws = (known: readonly Known[], { flaws }: Contents): Change[] =>
  Object.entries(flaws).flatMap(([name, now]) => {
    const nights = known.filter((one) => name in one.flaws && !one.missing.has(keyOf('flaws', name)));
    const before = Math.max(...nights.map((one) => one.flaws[name] ?? 0));
    // Where there are some, one more is no news.
    const isLoss = nights.length > 0 && now > before + Math.min(before, Math.max(1, before * 0.1));
    const since = nights.findLast(({ flaws: { [name]: had } }) => had === before)?.takenAt ?? '';
    return isLoss ? [{ kind: 'flaws', name, before, now, since, isLoss }] : [];
  });

/** For `sort`: the oldest backup first. */
export const byAge = (one: Contents, other: Contents): number => one.takenAt.localeCompare(other.takenAt);

/** Between 0 and 1. */
export const partMissing = ({ before, now }: Pick<Change, 'before' | 'now'>): number =>
  before === null || before === 0 ? 1 : Math.min(1, Math.abs(before - (now ?? 0)) / before);

/** For `sort`: losses before what is explained, then by the part that is missing. */
export const largestFirst = (one: Change, other: Change): number =>
  Number(other.isLoss) - Number(one.isLoss) ||
  partMissing(other) - partMissing(one) ||
  (other.before ?? 0) - (one.before ?? 0);
