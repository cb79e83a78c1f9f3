// How each aspect of an item is compared, and what a difference in it weighs. The default is what an application would notice.
import { type Access, keepsAccess } from '../../../../model/access.ts';
import type { Aspect } from '../../../../model/aspect.ts';
import type { Item, ItemAspect } from '../../../../model/item.ts';

/**
 * `doubt` leaves a check unproven, and `warn` is text on a pass. `list` is shown as not compared, as is what a drill has declared `lost`,
 * and what the lab has `dropped`.
 */
export type Weight = 'fail' | 'doubt' | 'warn' | 'list' | 'lost' | 'dropped' | 'ignore';

export interface Policy {
  /** Whether every difference fails, as in the built-in drills. */
  readonly isStrict?: boolean | undefined;
  /** What the drill declares that its backup does not preserve. */
  readonly loses?: readonly Aspect[] | undefined;
  /** Returns what the lab's own copy of the backup does not preserve of an item. */
  readonly dropped?: (name: string) => readonly Aspect[];
  /** What is not looked at. */
  readonly skips?: readonly ItemAspect[] | undefined;
  /** Whether the restore may have items that the baseline lacks. */
  readonly toleratesExtra?: boolean | undefined;
}

interface Rule {
  /** The name that `loses` and the matrix of methods have for it. */
  readonly declared: Aspect | ((was: Item, is: Item) => Aspect);
  readonly byDefault: Weight;
  /** Default `fail`. */
  readonly strictly?: Weight;
  /** Returns undefined if the aspect does not apply. It is only called for different values. Default: they are a difference. */
  readonly holds?: (was: string | undefined, is: string | undefined) => boolean | undefined;
  /** Whether an item with this presence may be new. */
  readonly mayAppear?: true;
}

/** For a value that both sides need in order to be compared. */
const inBoth =
  (holds: (was: string, is: string) => boolean | undefined): Required<Rule>['holds'] =>
  (was, is) =>
    was === undefined || is === undefined ? undefined : holds(was, is);

const toAccess = (text = ''): Access => text.split(' ').map(Number) as unknown as Access;
const listOf = (text = ''): string[] => (text === '' ? [] : text.split('\n'));

/** Returns the privileges of `was` that `is` does not cover. One for a table covers that for a column. */
export function lostPrivileges(was: string | undefined, is: string | undefined): string[] {
  const held = new Set(listOf(is));
  const hasAll = held.has('ALL PRIVILEGES');
  return listOf(was).filter(
    (one) => !held.has(one) && !held.has(one.replace(/ \(.*/s, '')) && !(hasAll && !one.startsWith('LOGIN')),
  );
}

/** Returns the origins of the passwords that were accepted, and no longer are. Each line is an origin after `+` or `-`. */
export const rejectedPasswords = (was: string | undefined, is: string | undefined): string[] =>
  listOf(was).flatMap((one) =>
    one.startsWith('+') && listOf(is).includes(`-${one.slice(1)}`) ? one.slice(1) : [],
  );

/** A time that was cut or rounded to seconds is less than one second off. */
function isSameSecond(was: string, is: string): boolean {
  const apart = nanoseconds(was) - nanoseconds(is);
  return apart > -SECOND && apart < SECOND;
}

const SECOND = 1_000_000_000n;
function nanoseconds(mtime: string): bigint {
  const [whole = '', below = ''] = mtime.split('.');
  return BigInt(whole) * SECOND + BigInt(below);
}

/** Programs that count in 32 bits, or nanoseconds in 64 bits, lose times outside of what they can count. */
function rangeOf({ aspects }: Item): Aspect {
  const time = Number(aspects.mtime);
  if (time < 0) return 'mtime before 1970';
  if (time >= 2 ** 63 / 1e9) return 'mtime after 2262';
  return time >= 2 ** 31 ? 'mtime after 2038' : 'mtime';
}

/** The one that methods may lose: a symbolic link that became a file, or the other way round. */
const lostType = (was: Item, is: Item): Aspect =>
  [was, is].map((one) => declare(one.presence, one, one)).find((aspect) => aspect !== 'content') ?? 'content';

function causeOfLostAccess(was: Item, is: Item): Aspect {
  // This is called for every file, so equal values are not parsed.
  if (was.aspects.access === is.aspects.access) return 'mode';
  const [original, [uid, gid]] = [toAccess(was.aspects.access), toAccess(is.aspects.access)];
  return keepsAccess(original, [uid, gid, original[2]]) ? 'mode' : 'owner';
}

export const RULES: Readonly<Record<ItemAspect, Rule>> = {
  type: { declared: lostType, byDefault: 'fail' },
  content: { declared: 'content', byDefault: 'fail' },
  // Its files fail by themselves.
  directories: { declared: 'content', byDefault: 'warn' },
  'database files': { declared: 'content', byDefault: 'ignore' },
  owner: { declared: 'owner', byDefault: 'warn' },
  mode: { declared: 'mode', byDefault: 'warn' },
  'set-uid bits': { declared: 'set-uid bits', byDefault: 'warn' },
  access: {
    declared: causeOfLostAccess,
    byDefault: 'fail',
    holds: inBoth((was, is) => keepsAccess(toAccess(was), toAccess(is))),
  },
  'symbolic links': { declared: 'symbolic links', byDefault: 'fail' },
  FIFOs: { declared: 'FIFOs', byDefault: 'warn' },
  sockets: { declared: 'sockets', byDefault: 'ignore' },
  devices: { declared: 'devices', byDefault: 'warn' },
  'hard links': { declared: 'hard links', byDefault: 'warn' },
  // Other than those of users, such as SELinux labels, they belong to the host.
  'extended attributes': { declared: 'extended attributes', byDefault: 'ignore' },
  'user attributes': {
    declared: 'extended attributes',
    byDefault: 'fail',
    holds: (was, is) => listOf(was).every((one) => listOf(is).includes(one)),
  },
  'file capabilities': { declared: 'file capabilities', byDefault: 'fail' },
  ACLs: { declared: 'ACLs', byDefault: 'fail' },
  'file flags': { declared: 'file flags', byDefault: 'ignore' },
  'immutable files': { declared: 'immutable files', byDefault: 'warn' },
  // Written zeros that are restored as a hole have the same bytes, and take less room.
  'sparse files': {
    declared: 'sparse files',
    byDefault: 'ignore',
    holds: (was) => (was ? false : undefined),
  },
  mtime: { declared: rangeOf, byDefault: 'ignore', holds: inBoth(isSameSecond) },
  // A time that is entirely wrong does not count for the fraction.
  'mtime below a second': {
    declared: 'mtime below a second',
    byDefault: 'ignore',
    holds: inBoth((was, is) => (isSameSecond(was, is) ? false : undefined)),
  },

  rows: { declared: 'rows', byDefault: 'fail' },
  'derived rows': { declared: 'rows', byDefault: 'ignore' },
  keys: { declared: 'keys', byDefault: 'fail', mayAppear: true },
  // A crash skips numbers.
  sequences: {
    declared: 'sequences',
    byDefault: 'fail',
    holds: inBoth((was, is) => BigInt(is) >= BigInt(was)),
    mayAppear: true,
  },
  schema: { declared: 'schema', byDefault: 'fail' },
  'printed schema': { declared: 'schema', byDefault: 'ignore' },
  comments: { declared: 'schema', byDefault: 'warn' },
  defaults: { declared: 'schema', byDefault: 'warn' },
  // Dumps without owners and grants are legitimate.
  'roles and grants': { declared: 'roles and grants', byDefault: 'warn' },
  'effective privileges': {
    declared: 'roles and grants',
    byDefault: 'fail',
    holds: (was, is) => lostPrivileges(was, is).length === 0,
    mayAppear: true,
  },
  passwords: {
    declared: 'roles and grants',
    byDefault: 'fail',
    holds: (was, is) => rejectedPasswords(was, is).length === 0,
  },
  salts: { declared: 'roles and grants', byDefault: 'ignore', mayAppear: true },
  'unknown passwords': {
    declared: 'roles and grants',
    byDefault: 'doubt',
    strictly: 'doubt',
    holds: inBoth(() => false),
  },
  'other passwords': {
    declared: 'roles and grants',
    byDefault: 'list',
    strictly: 'doubt',
    holds: inBoth(() => false),
  },
};

/** Backups often miss the root of a mount, so every difference in it counts as one aspect, except fractions of a second. */
export function declare(aspect: ItemAspect, was: Item, is: Item): Aspect {
  if (was.kind === 'directory' && was.name === '.' && aspect !== 'mtime below a second')
    return 'root directory';
  const { declared } = RULES[aspect];
  return typeof declared === 'string' ? declared : declared(was, is);
}

/** The declared name for an item that is on one side only. The root of a mount is content here, like any directory. */
export const declarePresence = (item: Item): Aspect =>
  item.kind === 'directory' ? 'content' : declare(item.presence, item, item);

export function weigh(
  aspect: ItemAspect,
  declared: Aspect,
  { name }: Item,
  { isStrict, loses, dropped }: Policy,
): Weight {
  const { byDefault, strictly = 'fail', declared: usual } = RULES[aspect];
  const weight = isStrict ? strictly : byDefault;
  if (weight === 'ignore') return weight;
  // By default, what is declared for all files holds for the root, too.
  const isIn = (list: readonly Aspect[] = []): boolean =>
    list.includes(declared) ||
    (!isStrict &&
      (aspect === 'access' && declared === 'root directory'
        ? list.includes('owner')
        : list.includes(usual as Aspect)));
  if (isIn(loses)) return 'lost';
  return isIn(dropped?.(name)) ? 'dropped' : weight;
}
