// Compares two entries aspect by aspect: whether an entry has the aspect, its value, and how a difference is worded.
import type { FILE_ASPECTS } from '../../../../model/aspect.ts';
import { nameOf, type Entry } from './entry.ts';

type FileAspect = (typeof FILE_ASPECTS)[number];

/** One aspect that an entry has, with the difference if there is one. */
export interface Seen {
  readonly aspect: FileAspect;
  readonly difference?: string;
}

interface Row {
  readonly aspect: FileAspect;
  /** As in `mode changed from 0755 to 0644`. */
  readonly called: string;
  /** Undefined for an entry that does not have the aspect. */
  readonly value: (entry: Entry) => string | undefined;
  /** What such an entry has instead, as a difference names it. Default `none`. */
  readonly otherwise?: string;
  /** An entry that has the aspect only now has lost nothing. Default false. */
  readonly mayAppear?: boolean;
}

const attributes = (aspect: FileAspect, called: string, belongs: (name: string) => boolean): Row => ({
  aspect,
  called,
  value: ({ attributes: all = {} }) =>
    Object.keys(all)
      .filter(belongs)
      .map((name) => `${name} (${all[name]})`)
      .join(', ') || undefined,
});
const isAcl = (name: string): boolean => name.startsWith('system.posix_acl_');
const isCapability = (name: string): boolean => name === 'security.capability';

/** @param letters of chattr that do not belong to the aspect */
const flags = (aspect: FileAspect, called: string, letters: RegExp): Row => ({
  aspect,
  called,
  value: ({ flags: all = '' }) => all.replaceAll(letters, '') || undefined,
});

/** Each difference belongs to one row. An aspect on one side only is a difference too, unless the row says otherwise. */
const ROWS: readonly Row[] = [
  {
    aspect: 'content',
    called: 'content',
    value({ type, size, sha256 }) {
      if (type === 'd') return 'none';
      return sha256 === undefined ? undefined : `${size} bytes with SHA-256 ${sha256}`;
    },
  },
  { aspect: 'owner', called: 'owner', value: ({ owner }) => owner },
  {
    aspect: 'mode',
    called: 'mode',
    value: ({ type, mode }) => (type === 'l' ? undefined : `0${mode.slice(1)}`),
  },
  {
    aspect: 'set-uid bits',
    called: 'set-uid mode',
    value: ({ mode }) => (mode.startsWith('0') ? undefined : `${mode[0]}000`),
    otherwise: '0000',
  },
  {
    aspect: 'symbolic links',
    called: 'target',
    value: ({ type, target = '' }) => (type === 'l' ? nameOf(target) : undefined),
  },
  { aspect: 'FIFOs', called: 'FIFO', value: ({ type }) => (type === 'p' ? 'there' : undefined) },
  { aspect: 'sockets', called: 'socket', value: ({ type }) => (type === 's' ? 'there' : undefined) },
  { aspect: 'devices', called: 'device', value: ({ device }) => device },
  {
    aspect: 'hard links',
    called: 'number of names',
    value: ({ links, first }) =>
      links === undefined || first === undefined ? links?.toString() : `${links} (first ${nameOf(first)})`,
    otherwise: '1',
  },
  attributes('extended attributes', 'attributes', (name) => !isAcl(name) && !isCapability(name)),
  attributes('file capabilities', 'capability', isCapability),
  attributes('ACLs', 'ACL', isAcl),
  flags('file flags', 'flags', /[ia]/g),
  // Only a privileged process may set them.
  flags('immutable files', 'protection', /[^ia]/g),
  {
    aspect: 'sparse files',
    called: 'sparse',
    value: ({ sparse }) => (sparse ? 'true' : undefined),
    otherwise: 'false',
    // Written zeros that are restored as a hole have the same bytes, and take less room.
    mayAppear: true,
  },
];

/** Compares an entry that exists on both sides. @param hasTime whether its time should be the same, too */
export function compareEntries(was: Entry, is: Entry, hasTime = true): Seen[] {
  if (was.type !== is.type)
    return [
      {
        // The one that methods may lose: a symbolic link that became a file, or the other way round.
        aspect: [was, is].map(presence).find((aspect) => aspect !== 'content') ?? 'content',
        difference: `changed from a ${TYPES[was.type]?.[0] ?? was.type} to a ${TYPES[is.type]?.[0] ?? is.type}`,
      },
    ];
  const seen = ROWS.flatMap(({ aspect, called, value, otherwise = 'none', mayAppear = false }): Seen[] => {
    const [before, now] = [value(was), value(is)];
    if (before === undefined && (now === undefined || mayAppear)) return [];
    if (before === now) return [{ aspect }];
    return [{ aspect, difference: `${called} changed from ${before ?? otherwise} to ${now ?? otherwise}` }];
  });
  // Last: a time is often different because something else is.
  if (hasTime) seen.push(...compareTimes(was.mtime, is.mtime));
  return was.path === '.' ? asRoot(seen) : seen;
}

/** Returns the aspect that a missing or additional entry counts for. */
export const presence = ({ type }: Entry): FileAspect => TYPES[type]?.[1] ?? 'content';

/** Returns whether a difference in this aspect concerns what an entry is or holds, not only what is noted about it. */
export const isContent = (aspect: FileAspect): boolean =>
  Object.values(TYPES).some(([, belongsTo]) => belongsTo === aspect);

const TYPES: Readonly<Record<string, readonly [name: string, belongsTo: FileAspect]>> = {
  '-': ['file', 'content'],
  d: ['directory', 'content'],
  l: ['symbolic link', 'symbolic links'],
  p: ['FIFO', 'FIFOs'],
  s: ['socket', 'sockets'],
  b: ['block device', 'devices'],
  c: ['character device', 'devices'],
};

const FRACTION = 'mtime below a second';

/** A time that was cut or rounded to seconds is less than one second off. A time that is entirely wrong does not count for the fraction. */
function compareTimes(was: string, is: string): Seen[] {
  const aspect = rangeOf(was);
  if (was === is) return was.endsWith('.000000000') ? [{ aspect }] : [{ aspect }, { aspect: FRACTION }];
  const difference = `mtime changed from ${moment(was)} to ${moment(is)}`;
  const apart = nanoseconds(was) - nanoseconds(is);
  return apart > -SECOND && apart < SECOND
    ? [{ aspect }, { aspect: FRACTION, difference }]
    : [{ aspect, difference }];
}

/** Programs that count in 32 bits, or nanoseconds in 64 bits, lose times outside of what they can count. */
function rangeOf(mtime: string): FileAspect {
  const time = Number(mtime);
  if (time < 0) return 'mtime before 1970';
  if (time >= 2 ** 63 / 1e9) return 'mtime after 2262';
  return time >= 2 ** 31 ? 'mtime after 2038' : 'mtime';
}

const SECOND = 1_000_000_000n;
const parts = (mtime: string): [seconds: string, below: string] => mtime.split('.') as [string, string];
function nanoseconds(mtime: string): bigint {
  const [whole, below] = parts(mtime);
  return BigInt(whole) * SECOND + BigInt(below);
}
function moment(mtime: string): string {
  const [whole, below] = parts(mtime);
  const date = new Date(Number(whole) * 1000);
  return Number.isNaN(date.getTime()) ? `${mtime} s` : date.toISOString().replace('000Z', `${below}Z`);
}

/** Counts every difference of the volume's root directory, which backups often miss, as one aspect, except fractions of a second. */
function asRoot(seen: readonly Seen[]): Seen[] {
  const own = seen.filter(({ aspect }) => aspect !== FRACTION);
  const differences = own.flatMap(({ difference }) => difference ?? []);
  return [
    { aspect: 'root directory', ...(differences.length > 0 && { difference: differences.join('; ') }) },
    ...seen.filter(({ aspect }) => aspect === FRACTION),
  ];
}
