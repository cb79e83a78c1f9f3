// The nightly drills of an undamaged year, in which somebody accepts each finding the next morning, without `--recurring`.
import type { Compared } from '../../src/pipeline/verify/trends/compared.ts';
import { kindsIn, listChanges, withFindings } from '../../src/pipeline/verify/trends/judge.ts';
import { compareWithProduction, type Production } from '../../src/pipeline/verify/trends/production.ts';
import type { Accepted, AmountKind, Change, Contents } from '../../src/model/contents.ts';
import { REFILLING } from './habits.ts';
import { findDiffering } from './listings.ts';
import type { Loss } from './losses.ts';
import type { Recorded } from './manifest.ts';
import { type Night, type Part, PARTS } from './year.ts';

/** What the backups are compared with. */
export const BASES = ['earlier backups', 'counts', 'manifest'] as const;
export type Basis = (typeof BASES)[number];

/**
 * A night with a good backup that is not green, whether red or inconclusive.
 * - `deletion`: production has dropped, renamed or archived a table or folder, or purged over half of one. The drill is meant to ask.
 * - `first fall`: sessions, a queue or a cache have lost over half for the first time. The history can't yet show that they fill again.
 * - `false alarm`: the night has any other finding.
 */
export interface Alarm {
  readonly is: (typeof ALARMS)[number];
  readonly name: string;
}
export const ALARMS = ['false alarm', 'deletion', 'first fall'] as const;

/** A drill compares with the last 60 backups. */
const KEPT = 60;

export class Drills {
  readonly #nights: readonly Night[];
  readonly #manifests: readonly Recorded[];
  readonly #basis: Basis;
  readonly #accepted: Accepted[] = [];
  /** Names that have had their first fall. */
  readonly #fallen = new Set<string>();
  /** Each backup with what its drill has found, as the next drills know it. */
  readonly #drilled: Readonly<Record<Part, Contents[]>> = { database: [], uploads: [] };

  constructor(nights: readonly Night[], manifests: readonly Recorded[], basis: Basis) {
    this.#nights = nights;
    this.#manifests = manifests;
    this.#basis = basis;
  }

  /** Drills every night. Returns the worst finding of each night that is not green. */
  async run(): Promise<Alarm[]> {
    const alarms: Alarm[] = [];
    for (const [index, { backup }] of this.#nights.entries()) {
      const found: Alarm[] = [];
      for (const part of PARTS) {
        const { compared, losses, shortfalls } = await this.#drill(part, index, backup[part]);
        const { takenAt } = compared.now;
        const consent = {
          of: part,
          because: 'production has it no more',
          by: 'operator',
          takenAt,
          at: takenAt,
          once: true as const,
        };
        this.#accepted.push(
          ...losses.map(({ kind, name, before, now }) => ({ kind, name, before, now, ...consent })),
        );
        this.#drilled[part].push(withFindings(compared, losses));
        found.push(
          ...shortfalls.map((name): Alarm => ({ is: 'false alarm', name: `${name} (manifest)` })),
          ...losses.map((loss) => ({ is: this.#classify(loss, part, index), name: loss.name })),
        );
      }
      alarms.push(...found.toSorted((a, b) => ALARMS.indexOf(a.is) - ALARMS.indexOf(b.is)).slice(0, 1));
    }
    return alarms;
  }

  /** Goes by what happened in the simulation, and not by the reason that the drill gives. */
  #classify({ kind, name, before, ofProduction }: Change, part: Part, index: number): Alarm['is'] {
    if (ofProduction || (kind !== 'tables' && kind !== 'folders')) return 'false alarm';
    const night = this.#nights[index];
    const [had, has] = [before ?? 0, night?.backup[part].amounts[kind]?.[name]];
    if (has === undefined) return 'deletion';
    if (has * 2 >= had || had - has <= 5) return 'false alarm';
    if (!REFILLING.includes(night?.habits[name] ?? 'fixed')) return 'deletion';
    if (this.#fallen.has(name)) return 'false alarm';
    this.#fallen.add(name);
    return 'first fall';
  }

  /** Whether the drill of that night would have named the loss. Call it after `run`. */
  async notices(index: number, { part, damaged, names, isInProduction }: Loss): Promise<boolean> {
    const backup = this.#nights[index]?.backup[part];
    if (backup === undefined) throw new Error(`there is no night ${index}`);
    // An old dump does not bring back its images: they are in the compose file.
    const now = { ...backup, ...damaged, takenAt: backup.takenAt, release: backup.release };
    const { losses, shortfalls } = await this.#drill(part, index, now, isInProduction);
    const found = [...shortfalls, ...losses.map(({ name }) => name)];
    if (names === 'any') return found.length > 0;
    // A manifest's finding names the directory of the emptied files, or the whole volume.
    if (names.includes('empty files') && shortfalls.length > 0) return true;
    return found.some((name) => name === '*' || names.includes(name));
  }

  async #drill(part: Part, index: number, now: Contents, isAsInProduction = false) {
    const night = this.#nights[index];
    const manifest = this.#basis === 'manifest' ? this.#manifests[index] : undefined;
    const counted = (this.#basis === 'counts' ? night : manifest)?.production[part];
    const compared: Compared = {
      of: part,
      now,
      before: this.#drilled[part].slice(Math.max(0, index - KEPT), index),
      // What is accepted in the morning after a night is known from the next one on.
      accepted: this.#accepted.filter(({ takenAt }) => takenAt < now.takenAt),
      production: counted && isAsInProduction ? withLoss(counted, now) : counted,
      inManifest: kindsIn(manifest?.production[part]),
    };
    const losses = listChanges(compared).filter(({ isLoss }) => isLoss);
    if (!night || !manifest || isAsInProduction) return { compared, losses, shortfalls: [] };
    const shortfalls =
      part === 'uploads'
        ? await findDiffering(night, manifest, now)
        : compareWithProduction(manifest.production[part], now, compared.before).flatMap(
            ({ name, isLoss }) => (isLoss ? name : []),
          );
    return { compared, losses, shortfalls };
  }
}

/** Returns what production would have counted if it had lost the same as the backup. The server counts the rows as deleted. */
function withLoss(production: Production, { amounts, definitions }: Contents): Production {
  const kinds = Object.keys(production.amounts) as AmountKind[];
  const tables = Object.entries(production.tables ?? {}).map(([name, { deleted = 0 }]) => {
    const lost = (production.amounts.tables?.[name] ?? 0) - (amounts.tables?.[name] ?? 0);
    return [name, { deleted: deleted + Math.max(0, lost) }] as const;
  });
  return {
    ...production,
    amounts: Object.fromEntries(kinds.map((kind) => [kind, amounts[kind]])),
    ...(production.definitions && { definitions }),
    tables: Object.fromEntries(tables),
  };
}
