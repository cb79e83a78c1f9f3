// Ordinary reasons why something is gone: the application has changed its database, or somebody has archived old folders.
import type { Accepted, Change, Contents } from '../../../model/contents.ts';
import { groupBy } from '../../../support/backports/backports.ts';
import type { Known, Series } from './series.ts';
import { BECAUSE } from './wording/because.ts';

/** The tables in which Rails, Django, Flyway, Liquibase, Prisma and others list what has changed the schema. */
const MIGRATIONS = /migration|schema_history|schema_version|changelog|goose_db_version/i;

/** Returns why something may be gone from the database since the backup before, if there is a reason. */
export function reasonFor(
  last: Known,
  { amounts: { tables = {} }, definitions = {}, release }: Contents,
  known: { readonly series: ReadonlyMap<string, Series>; readonly hashes: ReadonlyMap<string, string> },
): string | undefined {
  const migrations = [...known.series].flatMap(([name, { usual }]) => {
    const { number = 0 } = usual.at(-1) ?? {};
    return MIGRATIONS.test(name) && number > 1 ? { name, hasGrown: (tables[name] ?? 0) > number } : [];
  });
  const grown = migrations.find(({ hasGrown }) => hasGrown);
  if (grown) return BECAUSE.migrated(grown.name);
  // One that was missing and is back is not new.
  if (known.hashes.size > 0 && Object.keys(definitions).some((name) => !known.hashes.has(name)))
    return BECAUSE.newDefinitions;
  // A new image without a migration, where migrations are listed, has changed nothing in the database.
  return migrations.length === 0 && last.release !== release ? BECAUSE.newRelease : undefined;
}

/** `2026-02` and `2026-03` are in one series. */
const seriesOf = (name: string): string => name.replaceAll(/\d+/g, '#');

/** Returns the names of folders that are gone as others before them, with consent: the oldest of their series, and no more than then. */
export function findArchived(
  gone: readonly Change[],
  known: readonly string[],
  accepted: readonly Accepted[],
): ReadonlySet<string> {
  const before = accepted.filter(({ kind, now }) => kind === 'folders' && now === null);
  const bySeries = groupBy(
    gone.map(({ name }) => name),
    seriesOf,
  );
  const archived = [...bySeries].filter(([series, names]) => {
    const same = before.filter(({ name }) => seriesOf(name) === series && name !== series);
    const nights = [...groupBy(same, ({ takenAt }) => takenAt).values()];
    const oldest = known
      .filter((name) => seriesOf(name) === series)
      .toSorted()
      .slice(0, names.length);
    return (
      nights.some(({ length }) => length >= names.length) && names.every((name) => oldest.includes(name))
    );
  });
  return new Set(archived.flatMap(([, names]) => names));
}
