// What a manifest records of the simulated shop, up to ten minutes before each backup. The shop keeps writing in between.
import type { Production } from '../../src/pipeline/verify/trends/production.ts';
import type { Numbers } from '../../src/model/contents.ts';
import type { Habit } from './habits.ts';
import type { Random } from './random.ts';
import type { Night, Part } from './year.ts';

/** What happens to a table or directory between the manifest and the backup. */
export interface Writes {
  readonly added: number;
  readonly removed: number;
}

export interface Recorded {
  readonly production: Readonly<Record<Part, Production>>;
  /** In seconds. */
  readonly gap: number;
  readonly files: ReadonlyMap<string, Writes>;
}

const DAY = 86_400;
/** How often all rows or files are replaced in a day. */
const TURNOVER: Partial<Record<Habit, number>> = { varies: 5, recent: 1 / 30, imported: 1 };

export function recordManifests(nights: readonly Night[], random: Random): Recorded[] {
  const deleted = new Map<string, number>();
  return nights.map(({ backup, habits }, index) => {
    const gap = Math.round(random.scale(10, 600));
    const last = nights[index - 1]?.backup ?? backup;
    const writesOf = (now: Numbers, before: Numbers = {}) =>
      new Map(
        Object.entries(now).map(([name, has]) => [
          name,
          drawWrites(random, gap, habits[name], has, before[name] ?? has),
        ]),
      );
    const { tables = {} } = backup.database.amounts;
    const { folders = {}, bytes = {} } = backup.uploads.amounts;
    const rows = writesOf(tables, last.database.amounts.tables);
    const files = writesOf(folders, last.uploads.amounts.folders);
    const facts = Object.entries(tables).map(([name, has]) => {
      const habit = habits[name] ?? 'fixed';
      const dropped = Math.max(0, (last.database.amounts.tables?.[name] ?? has) - has);
      const replaced = habit === 'queue' ? 100 : Math.round(has * (TURNOVER[habit] ?? 0));
      // The shop is older than the simulated year.
      const all = (deleted.get(name) ?? (habit === 'fixed' ? 0 : 20)) + dropped + replaced;
      deleted.set(name, all);
      return [name, { deleted: Math.max(0, all - (rows.get(name)?.removed ?? 0)) }] as const;
    });
    const production = {
      database: {
        amounts: { tables: undo(tables, rows) },
        flaws: {},
        definitions: backup.database.definitions,
        tables: Object.fromEntries(facts),
        gap,
      },
      uploads: { amounts: { folders: undo(folders, files), bytes }, flaws: {}, gap },
    };
    return { production, gap, files };
  });
}

function drawWrites(random: Random, gap: number, habit: Habit | undefined, has: number, had: number): Writes {
  if (habit === 'queue')
    return random.chance(0.3) ? { added: has, removed: random.whole(0, 20) } : { added: 0, removed: 0 };
  const share = gap / DAY;
  const replaced = has * (TURNOVER[habit ?? 'fixed'] ?? 0) * share;
  // A purge happens at once, at any time of the day.
  const purged = replaced === 0 && random.chance(share) ? Math.max(0, had - has) : 0;
  return {
    added: Math.min(has, random.times(replaced + Math.max(0, has - had) * share)),
    removed: random.times(replaced) + purged,
  };
}

const undo = (now: Numbers, writes: ReadonlyMap<string, Writes>): Numbers =>
  Object.fromEntries(
    [...writes].map(([name, { added, removed }]) => [name, (now[name] ?? 0) - added + removed]),
  );
