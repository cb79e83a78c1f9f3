// Notices what is missing from a backup, from the numbers of the backups before: a pure function, so that years can be simulated.
import {
  type Accepted,
  AMOUNTS,
  type AmountKind,
  type Change,
  type Contents,
  isChunk,
} from '../../../model/contents.ts';
import { findArchived, reasonFor } from './reasons.ts';
import { keyOf, type Known, lowestUsual, readSeries } from './series.ts';
import { ALL, countTogether, total } from './count-files.ts';
import { BECAUSE } from './wording/because.ts';

/**
 * Returns what the backups before had, and this one has not: the largest loss first, then what has an ordinary reason. A loss is found again
 * each night, until it is accepted or comes back. Backups made after this one do not count.
 */
export function compareContents(
  before: readonly Contents[],
  now: Contents,
  accepted: readonly Accepted[] = [],
): readonly Change[] {
  const known: Known[] = [];
  const earlier = before.filter(({ takenAt }) => takenAt < now.takenAt).toSorted(byAge);
  const [tonight = now, ...nights] = countTogether([now, ...earlier]);
  for (const one of nights) {
    const losses = one.losses ?? findMissing(known, one, accepted).filter(({ isLoss }) => isLoss);
    const open = losses.filter((loss) => !isAccepted(accepted, loss, one, known.at(-1)));
    known.push({ ...one, missing: new Map(open.map((loss) => [keyOf(loss.kind, loss.name), loss.before])) });
  }
  return findMissing(known, tonight, accepted)
    .filter(({ name }) => !isChunk(name))
    .sort(largestFirst);
}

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

function findMissing(known: readonly Known[], now: Contents, accepted: readonly Accepted[]): Change[] {
  const last = known.at(-1);
  if (!last) return [];
  const isNew = ({ kind, name }: Change): boolean => !last.missing.has(keyOf(kind, name));
  const series = readSeries('tables', known);
  const { changed, hashes } = findChanged(known, now);
  const because = reasonFor(last, now, { series, hashes });
  const explain = (changes: readonly Change[], most: number, reason = because): Change[] => {
    const isFew = changes.filter(isNew).length <= most;
    return changes.map((one) =>
      reason !== undefined && isFew && isNew(one) ? { ...one, isLoss: false, because: reason } : one,
    );
  };
  const amounts = (Object.keys(AMOUNTS) as AmountKind[]).flatMap((kind) =>
    findFewer(kind, known, now, accepted),
  );
  const isGone = ({ kind, now: left }: Change): boolean => kind === 'tables' && left === null;
  const tables = amounts.filter(isGone);
  const folders = amounts.filter(({ kind }) => kind === 'folders');
  const archived = findArchived(
    folders.filter((one) => one.now === null && isNew(one)),
    Object.keys(last.amounts.folders ?? {}),
    accepted,
  );
  const isArchived = ({ kind, name }: Change): boolean => kind === 'folders' && archived.has(name);
  // What belongs to a table that is gone itself is not listed; nor are the bytes of a folder that lost files.
  const own = changed.filter(({ name }) => !tables.some((table) => name.endsWith(` of ${table.name}`)));
  const rest = amounts.filter(
    (one) =>
      !isGone(one) &&
      !isArchived(one) &&
      !(one.kind === 'bytes' && folders.some(({ name }) => name === one.name)),
  );
  return [
    // A migration drops a few tables; what takes many of them is a loss, whatever else happened that day.
    ...explain(tables, Math.max(3, series.size / 4)),
    ...explain(own, Math.max(10, hashes.size / 4)),
    ...explain(folders.filter(isArchived), Infinity, BECAUSE.archived),
    ...rest,
    ...findFlaws(known, now),
  ].filter((one) => !isAccepted(accepted, one, now, last));
}

function findFewer(
  kind: AmountKind,
  known: readonly Known[],
  now: Contents,
  accepted: readonly Accepted[],
): Change[] {
  const numbers = now.amounts[kind];
  if (!numbers) return [];
  const isTable = kind === 'tables';
  // Neither files that somebody deleted nor most of a large table say anything about the little that is left.
  const partsOf = (name: string, number: number): number[] =>
    accepted
      .filter((one) => kind !== 'bytes' && one.kind === kind && one.name === name)
      .flatMap(({ before, now: left }) => (before && number >= before / 2 ? 1 - (left ?? 0) / before : []));
  return [...readSeries(kind, known)].flatMap(([name, series]) => {
    const { at: since, number: before } = series.usual.at(-1) ?? { at: '', number: 0 };
    const left = numbers[name] ?? null;
    const isGone = isTable && left === null;
    const number = (left ?? 0) + goneWithFiles(kind, name, known.at(-1) ?? now, now);
    const isFewer =
      number < before &&
      number < lowestUsual(series, now.takenAt, { accepted: partsOf(name, before), isTable });
    return isGone || isFewer ? [{ kind, name, before, now: left, since, isLoss: true }] : [];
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

/** For `sort`: losses before what has an ordinary reason, then by the part that is missing. */
export const largestFirst = (one: Change, other: Change): number =>
  Number(other.isLoss) - Number(one.isLoss) ||
  partMissing(other) - partMissing(one) ||
  (other.before ?? 0) - (one.before ?? 0);
