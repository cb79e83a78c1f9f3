// Lets days pass between two runs of the job, by making everything that it has written older.
import { age, type Tree } from '../../../pipeline/backup/storage/ageing/age.ts';
import { inHelper } from '../../../pipeline/backup/storage/directories.ts';
import type { OpenStorage } from '../../../pipeline/backup/storage/open-storage.ts';
import type { Session } from '../../../pipeline/deploy/session.ts';
import { count } from '../../../support/count.ts';
import { step } from '../../../support/trace.ts';
import type { JobDrill } from '../read-job.ts';
import { findWorkingTrees, pathIn } from './working-trees.ts';

export class Calendar {
  /** What is as new as before. The job may take the next night for the same one. */
  unaged: readonly string[] = [];
  /** The id of each snapshot or archive, by the one that the job gave it. */
  points: ReadonlyMap<string, string> = new Map();
  /** In seconds. The clock of another engine may be a little behind. */
  readonly #since = Math.floor(Date.now() / 1000) - 2;
  #aged: readonly number[] = [0];
  readonly #drill: JobDrill;
  readonly #session: Session;
  readonly #storage: OpenStorage;

  /** Create it just before the job's first run. */
  constructor(drill: JobDrill, session: Session, storage: OpenStorage) {
    this.#drill = drill;
    this.#session = session;
    this.#storage = storage;
  }

  /** @returns the new id of each snapshot or archive, by its old one */
  advance(days: number): Promise<ReadonlyMap<string, string>> {
    return step(`make the backups ${count(days, 'day')} older`, () => this.#advance(days), { harness: true });
  }

  async #advance(days: number): Promise<ReadonlyMap<string, string>> {
    const interval = { days, since: this.#since, aged: this.#aged };
    const ageWorkingTrees = async (): Promise<string[]> => {
      const stamps: string[] = [];
      for (const { node, trees } of await findWorkingTrees(this.#drill, this.#session, this.#since)) {
        const aged = await age(inHelper(node), interval, { trees });
        stamps.push(
          ...aged.stamps.map(([index, path]) => `the date in ${pathIn(trees[index] as Tree, path)}`),
        );
      }
      return stamps;
    };
    const [stores, stamps] = await Promise.all([
      this.#storage.age(this.#drill.read.targets, interval),
      ageWorkingTrees(),
    ]);
    this.#aged = [0, ...this.#aged.map((one) => one + days)];
    this.unaged = [...new Set([...stores.flatMap(({ unaged }) => unaged), ...stamps])];
    const points = new Map(stores.flatMap((store) => store.points));
    this.points = new Map([
      ...points,
      ...[...this.points].map(([first, last]) => [first, points.get(last) ?? last] as const),
    ]);
    return points;
  }
}
