// What a check of the application remembers from one drill to the next. It shares the file of the backups' contents.
import type { Accepted, Contents } from '../../../model/contents.ts';
import { readContents, rememberContents } from './remembered.ts';

/** What one check has seen in one drill. */
export interface CheckNight {
  /** UTC. */
  readonly checkedAt: string;
  /** What the check notes for the next drill, by thing. */
  readonly usual: Readonly<Record<string, string>>;
  /** Things of which nothing was wrong. */
  readonly sound: readonly string[];
  /** Faults and doubts that nobody had accepted. */
  readonly open: readonly OpenFinding[];
}

export interface OpenFinding {
  readonly thing: string;
  /** How much is wrong. */
  readonly number: number;
}

/** What the file has under one name; oldest first. */
export type Memory =
  | { readonly kind: 'backups'; readonly nights: readonly Contents[] }
  | { readonly kind: 'check'; readonly nights: readonly CheckNight[] };

/** By service, volume, or the subject of a check. Returns nothing for a file that does not exist or is damaged. */
export async function readMemories(file: string): Promise<Readonly<Record<string, Memory>>> {
  const toMemory = (records: readonly Contents[]): Memory =>
    records.at(-1)?.backup === NO_BACKUP
      ? { kind: 'check', nights: records.map(fromRecord) }
      : { kind: 'backups', nights: records };
  const all = Object.entries(await readContents(file));
  return Object.fromEntries(all.map(([name, records]) => [name, toMemory(records)]));
}

/** Oldest first. */
export const readCheckNights = async (file: string, subject: string): Promise<CheckNight[]> =>
  ((await readContents(file))[subject] ?? []).map(fromRecord);

export const rememberCheckNight = (file: string, subject: string, night: CheckNight): Promise<void> =>
  rememberContents(file, { [subject]: [toRecord(night)] });

/** Returns the finding as both this file and the accepted changes store it. */
export const asLoss = ({
  thing,
  number,
}: OpenFinding): Pick<Accepted, 'kind' | 'name' | 'before' | 'now'> => ({
  kind: 'flaws',
  name: thing,
  before: 0,
  now: number,
});

/** Marks the record of a check. */
const NO_BACKUP = '';

/** The ledger has the digest of these records, so `verify` would report another shape as a changed history. */
const toRecord = ({ checkedAt, usual, sound, open }: CheckNight): Contents => ({
  takenAt: checkedAt,
  backup: NO_BACKUP,
  release: '',
  amounts: {},
  flaws: Object.fromEntries(sound.map((thing) => [thing, 0])),
  definitions: usual,
  losses: open.map(asLoss),
});

const fromRecord = ({ takenAt, definitions = {}, flaws, losses = [] }: Contents): CheckNight => ({
  checkedAt: takenAt,
  usual: definitions,
  sound: Object.keys(flaws).filter((thing) => flaws[thing] === 0),
  open: losses.map(({ name, now }) => ({ thing: name, number: now ?? 0 })),
});
