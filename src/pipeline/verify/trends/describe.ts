// Says what changed between two backups: the thing, both numbers and both dates.
import {
  AMOUNTS,
  type Change,
  type ChangeFact,
  type Contents,
  type Numbers,
} from '../../../model/contents.ts';
import { count, singularOf } from '../../../support/count.ts';
import type { Compared } from './compared.ts';
import { displayName } from '../../../model/display-name.ts';
import { OLDER_BACKUPS } from './retention.ts';
import { FEW } from './series.ts';

/** Sentences that are kept of one service or volume. */
const MOST = 50;

/**
 * Returns the losses, then what has ordinary reasons, then what grew, the largest first.
 * @param accept returns the command that accepts a loss of this name
 */
export function describeChanges(
  { of, now, before, accepted, production }: Compared,
  changes: readonly Change[],
  accept: (name: string) => string,
): ChangeFact[] {
  const last = before.at(-1) ?? now;
  const described = changes
    .filter((change) => change.isLoss || !isGenerated(change))
    .map((change) => ({
      text: describeChange(of, change, now),
      isLoss: change.isLoss,
      ...(change.kind === 'flaws' && change.name === OLDER_BACKUPS && { isOfRepository: true as const }),
      // A bare name would accept the losses of that name in all databases and volumes.
      ...(change.isLoss && { accept: accept(`${of}/${change.name}`) }),
    }));
  const reasons = accepted.filter((one) => one.of === of && one.takenAt === now.takenAt);
  const explained = reasons
    .filter(({ kind }) => kind === 'flaws' || kind === 'definitions')
    .map((one) => ({ ...one, since: last.takenAt, because: `accepted: ${one.because}` }))
    .map((one) => ({ text: describeChange(of, one, now), isLoss: false }));
  const known = new Set(changes.map(({ kind, name }) => `${kind} ${name}`));
  const grown = (['tables', 'folders', 'objects'] as const)
    .flatMap((kind) => differing(last.amounts[kind], now.amounts[kind]).map((one) => ({ kind, ...one })))
    .filter(({ kind, name }) => !known.has(`${kind} ${name}`) && !isGenerated({ kind, name }))
    .sort((a, b) => Math.abs(b.grown) - Math.abs(a.grown))
    .map((one) => {
      const reason = reasons.find(({ kind, name }) => kind === one.kind && name === one.name)?.because;
      const because = reason === undefined ? {} : { because: `accepted: ${reason}` };
      const text = describeChange(of, { ...one, ...because, since: last.takenAt }, now);
      const isHalved =
        reason === undefined && !production?.amounts[one.kind] && -one.grown > Math.max(one.now, FEW);
      return { text, isLoss: false, ...(isHalved && { isHalved }) };
    });
  return [...described, ...explained, ...describeGenerated(of, last, now), ...grown].slice(0, MOST);
}

/** A directory that is named by a UUID, a ULID or a hash. Such directories come and go, and their names tell a reader nothing. */
const isGenerated = ({ kind, name }: Pick<Change, 'kind' | 'name'>): boolean =>
  (kind === 'folders' || kind === 'bytes') && /^(?:[\da-f-]{24,}|[\dA-Z]{24,})(?:\.|$)/.test(name);

function describeGenerated(of: string, last: Contents, now: Contents): ChangeFact[] {
  const all = differing(last.amounts.folders, now.amounts.folders).filter(({ name }) =>
    isGenerated({ kind: 'folders', name }),
  );
  const added = all.filter(({ before }) => before === null).length;
  const gone = all.filter((one) => one.now === 0).length;
  const text = `${count(all.length, 'folder')} with a generated name (${of}) changed since ${last.takenAt.slice(0, 10)}: ${added} new, ${gone} gone`;
  return all.length === 0 ? [] : [{ text, isLoss: false }];
}

/** Returns nothing if one of the backups was not counted. */
function differing(before: Numbers | undefined, now: Numbers | undefined) {
  if (!before || !now) return [];
  const names = [...new Set([...Object.keys(before), ...Object.keys(now)])];
  return names
    .map((name) => ({ name, before: before[name] ?? null, now: now[name] ?? 0 }))
    .filter((one) => one.before !== one.now)
    .map((one) => ({ ...one, grown: one.now - (one.before ?? 0) }));
}

/** What the newer backup has more than the older one: `412 rows of orders`. */
export const describeNewer = (older: Contents, newer: Contents): string[] =>
  (['tables', 'folders'] as const).flatMap((kind) =>
    differing(older.amounts[kind], newer.amounts[kind])
      .filter(({ grown }) => grown > 0)
      .sort((a, b) => b.grown - a.grown)
      .map(({ name, grown }) =>
        kind === 'tables' && newer.words
          ? `${format(grown)} ${newer.words.unit} of ${newer.words.part} ${name}`
          : `${format(grown)} ${AMOUNTS[kind]} of ${THINGS[kind](name)}`,
      ),
  );

export type Described = Pick<Change, 'kind' | 'name' | 'before' | 'now' | 'since' | 'because'>;

/** `table order_items (db): 0 rows on 2026-12-21, down from 59,850 on 2026-12-20`. */
export function describeChange(
  of: string,
  change: Described,
  { takenAt, words }: Pick<Contents, 'takenAt' | 'words'>,
): string {
  const { kind, name, before, now, since, because } = change;
  const [then, today] = datesOf(since, takenAt);
  const reason = because === undefined ? '' : ` (${because})`;
  const named = `${displayName(name)} (${of})`;
  if (kind === 'definitions' && since === takenAt) return `${named} is missing: production had it${reason}`;
  if (kind === 'definitions')
    return now === null
      ? `${named} is gone: it was there on ${then}, but not on ${today}${reason}`
      : `${named} has changed between ${then} and ${today}${reason}`;
  if (kind === 'flaws' && name === OLDER_BACKUPS)
    return `${name} (${of}): the repository went from ${before} backups to ${now}${reason}`;
  if (kind === 'flaws' && isSentence(name)) return `${named}${reason}`;
  const own = kind === 'tables' ? words : undefined;
  const isTopLevel = (kind === 'folders' || kind === 'bytes') && name === '.';
  const thing = isTopLevel
    ? `${of} (not counting its subdirectories)`
    : `${own ? `${own.part} ${name}` : THINGS[kind](name)} (${of})`;
  const unit = kind === 'flaws' ? '' : ` ${own?.unit ?? AMOUNTS[kind]}`;
  const withUnit = (number: number): string => format(number) + (number === 1 ? singularOf(unit) : unit);
  const had = before === null ? 'none' : now === null ? withUnit(before) : format(before);
  const has = now === null ? 'gone' : withUnit(now);
  if (since === takenAt) return `${thing}: ${has}, production had ${had}${reason}`;
  if (now === null)
    return `${thing}: missing from the backup of ${today}, but it had ${had} in the backup of ${then}${reason}`;
  const trend = now < (before ?? 0) ? 'down from' : 'up from';
  return `${thing}: ${has} on ${today}, ${trend} ${had} on ${then}${reason}`;
}

/** Some flaws are counted (`empty files`), and others say what is wrong with one object. */
export const isSentence = (flaw: string): boolean => !flaw.endsWith(' files');

const THINGS: Readonly<Record<Exclude<Change['kind'], 'definitions'>, (name: string) => string>> = {
  tables: (name) => `table ${name}`,
  folders: folder,
  bytes: folder,
  owners: (name) => `files of user and group ${name}`,
  modes: (name) => `files with permissions ${name}`,
  objects: (name) => name,
  flaws: displayName,
};

/** The size of a dump is compared where its rows were not counted. No folder has a slash in its name. */
export const DUMP = '/dump';

function folder(name: string): string {
  if (name === DUMP) return 'the dump';
  if (name === '*') return 'all folders';
  return name === '.' ? 'the top-level directory' : `folder ${name}`;
}

const format = (number: number): string => number.toLocaleString('en');

/** Dates are enough, unless both are the same. */
function datesOf(...times: readonly string[]): readonly string[] {
  const days = times.map((time) => time.slice(0, 10));
  return new Set(days).size === times.length
    ? days
    : times.map((time) => `${time.slice(0, 16).replace('T', ' ')} UTC`);
}
