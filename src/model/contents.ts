// What a backup contains, in numbers: enough to notice what is missing from the next one, without a value, a row, or a path below the top
// of a volume.
import { z } from 'zod';
import { count, type Fact, utc } from './fact.ts';

/** What is counted, by what there is one number for: a table, or a folder at the top of a volume. */
export const AMOUNTS = {
  tables: 'rows',
  folders: 'files',
  bytes: 'bytes',
  /** By user and group: `33:33`. */
  owners: 'files',
  /** By permissions: `640`. */
  modes: 'files',
  /** Large objects of Postgres, keys of Valkey. */
  objects: 'objects',
} as const;
export type AmountKind = keyof typeof AMOUNTS;

const numbers = z.record(z.string(), z.number());
export type Numbers = Fact<typeof numbers>;

/** What is in a database or a volume. */
const Counted = z.object({
  amounts: z.partialRecord(z.enum(Object.keys(AMOUNTS) as AmountKind[]), numbers),
  /** How many there are of what is mostly a fault: `{ 'empty files': 0, 'sequences behind their data': 0 }`. */
  flaws: numbers,
  /**
   * Hash of each definition, by kind and name: `{ 'role reporting': '5f3a…' }`. What belongs to a table ends with its name, and goes with it:
   * `{ 'trigger audit of orders': … }`.
   */
  definitions: z.record(z.string(), z.string()).optional(),
  /** What a data store has in place of tables and rows: buckets and objects. */
  words: z.object({ part: z.string(), unit: z.string() }).optional(),
});
export type Counted = Fact<typeof Counted>;

/** Something that the backups before had, and this one has not, or less of it. */
const Loss = z.object({
  kind: z.enum(['flaws', 'definitions', ...(Object.keys(AMOUNTS) as AmountKind[])]),
  /** `orders`, `trigger orders_audit`. */
  name: z.string(),
  /** In the last backup before that had no loss of it; null if a definition was there. */
  before: z.number().nullable(),
  /** Null if it is gone; 1 if a definition is there, but no longer the same. */
  now: z.number().nullable(),
  /** `before` is what production had when the backup was made. */
  ofProduction: z.literal(true).optional(),
  /** It has a likely harmless cause, so it makes the drill inconclusive rather than red. */
  isDoubt: z.literal(true).optional(),
});
export type Loss = Fact<typeof Loss>;

/** The backups that a drill has seen in the repository. */
const Retained = z.object({
  /** A hash of what the drill looked for: another path has other backups. */
  source: z.string(),
  backups: count,
  oldestAt: z.iso.datetime(),
  newestAt: z.iso.datetime(),
  /** Set while most of the backups up to `until` are gone, and nobody has accepted it. */
  lost: z.object({ had: count, left: count, gone: count, until: z.iso.datetime() }).optional(),
});
export type Retained = Fact<typeof Retained>;

/** What is in a backup, with the backup that it came from. */
export const Contents = z.object({
  /** When the backup was made, UTC: backups are compared in this order. */
  takenAt: z.iso.datetime(),
  /** For messages: `snapshot 1a2b3c4d`. */
  backup: z.string(),
  /** Hash of the names of all images of the stacks: a new release may migrate the data. */
  release: z.string(),
  ...Counted.shape,
  /** What the drill of it has found missing. */
  losses: z.array(Loss).optional(),
  /** The tables or directories that had less than production: without an explanation, or nothing at all. Undefined if production was not counted. */
  belowProduction: z.array(z.string()).optional(),
  /** By table, about how many rows production had ever deleted, according to its manifest. */
  deleted: numbers.optional(),
  /** By top directory, the bytes that edits have removed from files since the previous backup. */
  edited: numbers.optional(),
  /** By the id of an accepted pattern or series, the directories that belong to it. Stored only if one of them has an id for its name. */
  spans: z.record(z.string(), z.array(z.string())).optional(),
  retained: Retained.optional(),
  /** A later drill found only older backups in the store. */
  isGone: z.literal(true).optional(),
});
export type Contents = Fact<typeof Contents>;

export interface Change extends Loss {
  /** When the backup before was made, UTC. */
  readonly since: string;
  /** True if it keeps the drill from being green. Otherwise a fact or an acceptance explains it, and it is only listed. */
  readonly isLoss: boolean;
  /** Over half is gone, and the history has nothing like it. That is a loss even if production has lost as much. */
  readonly isMajor?: true;
  /** The table has no rows, and its number had never fallen. Production explains that only if it has none either. */
  readonly isEmptied?: true;
  /** It is a doubt that more earlier backups could decide. */
  readonly hasShortHistory?: true;
  /** The reason, the likely cause of a doubt, or more detail about a loss. */
  readonly because?: string;
}

/** A loss that somebody has explained. Without `once` and `recurring`, it covers more: see formats/wide-acceptances.ts. */
export const Accepted = z.object({
  /** The service or volume, as in the compose file. */
  of: z.string(),
  ...Loss.omit({ isDoubt: true }).shape,
  /** When the backup with the change was made, UTC. */
  takenAt: z.iso.datetime(),
  /** It covers this loss, and no larger or later one. */
  once: z.literal(true).optional(),
  /** It also covers later losses of the names that match this pattern, in which `*` stands for any text. */
  recurring: z.string().optional(),
  because: z.string(),
  by: z.string(),
  at: utc,
});
export type Accepted = Fact<typeof Accepted>;

/** A change as reports show it. */
export const ChangeFact = z.object({
  text: z.string().describe('what changed, with both numbers and both dates'),
  isLoss: z.boolean(),
  accept: z.string().optional().describe('the command that accepts a loss'),
  isOfRepository: z
    .literal(true)
    .optional()
    .describe('set if the repository has lost older backups; this backup may be complete'),
  isHalved: z.literal(true).optional().describe('set if less than half is left, and the drill passed it'),
});
export type ChangeFact = Fact<typeof ChangeFact>;

/** What a database or a volume was compared with, and how it differs. */
export const Comparison = z.object({
  of: z.string().describe('the service or volume'),
  production: z.boolean().describe('whether also with the numbers that the backup job counted in production'),
  backups: count.describe('with how many earlier backups'),
  counted: count
    .optional()
    .describe('how many of them were counted; of the others, only the size of the dump was compared'),
  last: z.iso.datetime().nullable().describe('when the last counted one was made, or else the last one, UTC'),
  changes: z.array(ChangeFact).describe('the largest loss first'),
});
export type Comparison = Fact<typeof Comparison>;

/** Of a dump that no drill has loaded, only the size is known. */
export const hasMoreThanSize = ({ amounts }: Counted): boolean =>
  Object.keys(amounts).some((kind) => kind !== 'bytes');

/** Whether both have numbers of the same things. */
export const isCountedAlike = (one: Counted, other: Counted): boolean =>
  Object.keys(one.amounts).some((kind) => kind !== 'bytes' && kind in other.amounts);

/** Whether it is a table in which TimescaleDB keeps a part of another one. Counts files and the history may list these. */
export const isChunk = (name: string): boolean => name.includes('_timescaledb_internal.');
