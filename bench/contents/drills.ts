// The nightly drills of an undamaged year, in which somebody accepts each false alarm the next morning.
import type { Compared } from '../../src/pipeline/verify/trends/compared.ts';
import { kindsIn, listChanges, withFindings } from '../../src/pipeline/verify/trends/judge.ts';
import { compareWithProduction } from '../../src/pipeline/verify/trends/production.ts';
import type { Accepted, Contents } from '../../src/model/contents.ts';
import { findDiffering } from './listings.ts';
import type { Loss } from './losses.ts';
import type { Recorded } from './manifest.ts';
import { type Night, type Part, PARTS } from './year.ts';

/** What the backups are compared with. */
export const BASES = ['earlier backups', 'counts', 'manifest'] as const;
export type Basis = (typeof BASES)[number];

/** A drill compares with the last 60 backups. */
const KEPT = 60;

export class Drills {
  readonly #nights: readonly Night[];
  readonly #manifests: readonly Recorded[];
  readonly #basis: Basis;
  readonly #accepted: Accepted[] = [];
  /** Each backup with what its drill has found, as the next drills know it. */
  readonly #drilled: Readonly<Record<Part, Contents[]>> = { database: [], uploads: [] };

  constructor(nights: readonly Night[], manifests: readonly Recorded[], basis: Basis) {
    this.#nights = nights;
    this.#manifests = manifests;
    this.#basis = basis;
  }

  /** Drills every night. Returns the first finding of each night with a false alarm. */
  async run(): Promise<string[]> {
    const alarms: string[] = [];
    for (const [index, { backup }] of this.#nights.entries()) {
      const found: string[] = [];
      for (const part of PARTS) {
        const { compared, losses, shortfalls } = await this.#drill(part, index, backup[part]);
        const { takenAt } = compared.now;
        const consent = {
          of: part,
          because: 'production has it no more',
          by: 'operator',
          takenAt,
          at: takenAt,
        };
        this.#accepted.push(
          ...losses.map(({ kind, name, before, now }) => ({ kind, name, before, now, ...consent })),
        );
        this.#drilled[part].push(withFindings(compared, losses));
        found.push(...shortfalls.map((name) => `${name} (manifest)`), ...losses.map(({ name }) => name));
      }
      alarms.push(...found.slice(0, 1));
    }
    return alarms;
  }

  /** Whether the drill of that night would have named the loss. Call it after `run`. */
  async notices(index: number, { part, damaged, names }: Loss): Promise<boolean> {
    const backup = this.#nights[index]?.backup[part];
    if (backup === undefined) throw new Error(`there is no night ${index}`);
    // An old dump does not bring back its images: they are in the compose file.
    const now = { ...backup, ...damaged, takenAt: backup.takenAt, release: backup.release };
    const { losses, shortfalls } = await this.#drill(part, index, now);
    const found = [...shortfalls, ...losses.map(({ name }) => name)];
    if (names === 'any') return found.length > 0;
    // A manifest's finding names the directory of the emptied files, or the whole volume.
    if (names.includes('empty files') && shortfalls.length > 0) return true;
    return found.some((name) => name === '*' || names.includes(name));
  }

  async #drill(part: Part, index: number, now: Contents) {
    const night = this.#nights[index];
    const manifest = this.#basis === 'manifest' ? this.#manifests[index] : undefined;
    const compared: Compared = {
      of: part,
      now,
      before: this.#drilled[part].slice(Math.max(0, index - KEPT), index),
      // What is accepted in the morning after a night is known from the next one on.
      accepted: this.#accepted.filter(({ takenAt }) => takenAt < now.takenAt),
      production: (this.#basis === 'counts' ? night : manifest)?.production[part],
      inManifest: kindsIn(manifest?.production[part]),
    };
    const losses = listChanges(compared).filter(({ isLoss }) => isLoss);
    if (!night || !manifest) return { compared, losses, shortfalls: [] };
    const shortfalls =
      part === 'uploads'
        ? await findDiffering(night, manifest, now)
        : compareWithProduction(manifest.production[part], now, compared.before).flatMap(
            ({ name, isLoss }) => (isLoss ? name : []),
          );
    return { compared, losses, shortfalls };
  }
}
