// The dumps that a store has, and which of them is that of a server.
import { posix } from 'node:path';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { Outline } from '../../../databases/common/outline.ts';
import { familyOf, namedDatabaseOf, ownDatabaseOf } from '../../../databases/recognise.ts';
import { DrillError } from '../../../support/errors.ts';
import { isCalledCompressed, isTar, withoutCompression } from '../../../support/file-extensions.ts';
import { isOfCalendar, readPaths } from './dated-paths.ts';
import { primariesOf } from './dump-jobs.ts';
import { readDump, type ReadDump } from './read-dump.ts';
import type { Stored } from './tars.ts';
import { tellApart } from '../../../sources/of-database.ts';
import { isNamedAsManifest } from '../../../sources/manifest-name.ts';

export interface StoredDump extends Omit<ReadDump, 'family'> {
  /** Undefined if it is damaged. */
  readonly family: ReadDump['family'] | undefined;
  /** Why it can't be read. */
  readonly damage?: string;
  /** Its path, with `*` for the date. */
  readonly pattern: string;
  /** Of the newest one. */
  readonly bytes: number;
  readonly changedAt: number;
}

const DUMP = /\.(?:sql|dump|dmp|pgdump|psql|pg|backup|bak|custom)(?:\.bin)?$/i;
/** borgmatic names a dump as its database, in a folder for the server. */
const OF_BORGMATIC = /\/(?:postgresql|mysql|mariadb)_databases\/[^/]+\/[^/]+$/;
/** `backup_pgsql.gz` and `postgres_shop`: only its words tell. */
const WORDS =
  /(?:^|[-_./])(?:(?:pg|my)?sql|postgres(?:ql)?|pg|mariadb|db|database|dump|backup)(?![a-z])[^/]*$/i;
/** In a directory that pg_dump wrote. */
const CONTENTS = '/toc.dat';

/** Whether a file with that name may be a dump; what is in it decides. */
export const isNamedAsDump = (path: string): boolean =>
  DUMP.test(withoutCompression(path)) || OF_BORGMATIC.test(path) || path.endsWith(CONTENTS);
function mayBeDump(path: string, stack: string): boolean {
  // zip calls its standard input `-`.
  const isCalled = WORDS.test(path) || path.endsWith('.zip/-');
  if (posix.extname(path) === '') return isCalled;
  if (/sql(?!ite)|dump|^\.pg(?!p)/i.test(posix.extname(path))) return true;
  const isOfStack = posix.basename(path).includes(stack);
  return isCalledCompressed(path) && !isTar(path) && (isCalled || isOfStack);
}

/** `261220` and `26-12-20`, which may as well be another number: no backup is dated by them. */
const SHORT_DATE = /(?<!\d)\d\d([-_.]?)\d\d\1\d\d(?:[\d_:T.-]*\d)?(?=[^/]*$)/;

/** Returns each path with `*` for its date. */
export const seriesOf = (paths: readonly string[]): string[] =>
  readPaths(paths.map((path) => path.replace(CONTENTS, ''))).map(({ series }) =>
    series.replace(SHORT_DATE, '*'),
  );

/** Of dumps that differ only in the date, the newest is read. */
export async function findDumps(
  files: Iterable<Stored>,
  { name: stack, services }: Pick<StackFacts, 'name' | 'services'>,
): Promise<StoredDump[]> {
  const found = [...files]
    .filter(({ file }) => file.type === 'file' && file.bytes > 0 && !isNamedAsManifest(file.path))
    .filter(({ file }) => isNamedAsDump(file.path) || mayBeDump(file.path, stack))
    .toSorted((a, b) => b.file.changedAt - a.file.changedAt || (a.file.path < b.file.path ? 1 : -1));
  const patterns = seriesOf(found.map(({ file }) => file.path));
  const series = Map.groupBy(found, (_, index) => patterns[index] ?? '');
  // Those that are certain and of this stack first: a repository may have the dumps of many.
  const rank = ([pattern, [newest]]: readonly [string, readonly Stored[]]): number =>
    Number(pattern.includes(stack)) + 2 * Number(newest !== undefined && isNamedAsDump(newest.file.path));
  const sorted = [...series].sort((a, b) => rank(b) - rank(a));
  const databases = services.flatMap((one) => ownDatabaseOf(one) ?? []);
  const read = sorted.slice(0, 20).map(async ([pattern, all]) => {
    const newest = await newestOf(all, databases);
    const open = newest && (() => newest.point.open(newest.file));
    const dump =
      open &&
      (await readDump(open, newest.file.path).catch((error: unknown) => asDamaged(newest.file.path, error)));
    return dump ? [{ ...dump, pattern, bytes: newest.file.bytes, changedAt: newest.file.changedAt }] : [];
  });
  return (await Promise.all(read)).flat();
}

/** @param dumps newest first */
async function newestOf(dumps: readonly Stored[], databases: readonly string[]): Promise<Stored | undefined> {
  const { isOwn } = await tellApart(dumps, databases);
  for (const dump of dumps) if (await isOwn(dump)) return dump;
  return undefined;
}

/** A drill of it says what is wrong. Without it, `init` would say that there is no dump. */
function asDamaged(
  path: string,
  error: unknown,
): Omit<StoredDump, 'pattern' | 'bytes' | 'changedAt'> | undefined {
  const isDamaged =
    error instanceof DrillError && ['damaged-dump', 'empty-dump', 'dump-is-message'].includes(error.code);
  if (!isDamaged || !isNamedAsDump(path)) return undefined;
  return {
    family: undefined,
    damage: error.message,
    isRoles: false,
    hasRoles: false,
    hasDatabases: false,
    tables: [],
    times: [],
    lacksOptions: [],
    outline: new Outline(),
  };
}

/** Every stack has a service with such a name. */
const GENERIC = /^(?:db|database|postgres(?:ql)?|mariadb|mysql|sql)$/i;

const named = (name = '', start = '(?<![a-z0-9])', end = ''): RegExp[] =>
  name === '' ? [] : [new RegExp(`${start}${name.replaceAll(/\W/g, '.')}(?![a-z0-9])${end}`, 'i')];

/** Returns the database that a dump is called like: `shop_test` for `shop_test-*.sql`, also if there is a `shop`. */
export const databaseOfDump = (path: string, databases: readonly string[]): string | undefined =>
  databases
    .toSorted((a, b) => b.length - a.length)
    .find((name) =>
      named(name, undefined, '(?![-_](?!\\d|\\*|latest|daily|backup|dump|db\\b)[a-z])')[0]?.test(
        posix.basename(path),
      ),
    );

/** Returns the only dump that fits: the one that is called like the server, its database or the stack. */
export function dumpFor(
  { name: service, database, environment }: ServiceFacts,
  stack: StackFacts,
  dumps: readonly StoredDump[],
): StoredDump | undefined {
  const family = database && familyOf(database);
  const whole = dumps.filter((dump) => !dump.isRoles && dump.family === family);
  const fits = whole.length > 0 ? whole : dumps.filter(({ damage }) => damage !== undefined);
  const servers = primariesOf(stack).filter((one) => familyOf(one.database) === family);
  const only = servers.length === 1 ? onlyOf(fits) : undefined;
  if (only) return only;
  for (const word of [
    ...(GENERIC.test(service) ? [] : named(service)),
    ...named(namedDatabaseOf({ database, environment })),
    ...(servers.length === 1 ? named(stack.name) : []),
    ...named(service, '/', '[^/]*$'),
    ...named(service, '_databases/', '[^/]*/[^/]*$'),
  ]) {
    // A folder may be called like the stack, and have the dumps of others, too.
    const found =
      onlyOf(fits.filter(({ pattern }) => word.test(`/${posix.basename(pattern)}`))) ??
      onlyOf(fits.filter(({ pattern }) => word.test(pattern)));
    if (found) return found;
  }
  return undefined;
}

/** Returns the dumps that a person can choose for the server. Numbers in their names may be days, so one pattern stands for all of these. */
export function dumpsToOffer({ database }: ServiceFacts, dumps: readonly StoredDump[]): StoredDump[] {
  const own = dumps
    .filter(({ isRoles, family }) => !isRoles && database && [undefined, familyOf(database)].includes(family))
    .sort((a, b) => b.changedAt - a.changedAt);
  const numbered = [...Map.groupBy(own, ({ pattern }) => pattern.replaceAll(/(?<![a-z\d])\d+/gi, '*'))];
  return [
    ...numbered.flatMap(([pattern, [newest, other]]) => (newest && other ? { ...newest, pattern } : [])),
    ...own,
  ];
}

/** Where jobs keep copies of one dump, the newest first. */
const KEPT = ['last', 'hourly', 'daily', 'weekly', 'monthly', 'yearly', 'latest'];

/** Returns the newest copy, if all are copies of one dump. */
export function onlyOf<T extends Pick<StoredDump, 'pattern'>>(dumps: readonly T[]): T | undefined {
  if (new Set(dumps.map(({ pattern }) => dumpName(pattern))).size !== 1) return undefined;
  const rankOf = ({ pattern }: T): number =>
    KEPT.findIndex((name) => pattern.toLowerCase().split('/').includes(name));
  return dumps.toSorted((a, b) => rankOf(a) - rankOf(b))[0];
}

/**
 * Returns `shop sql` for `/daily/daily_shop_*.sql` and for `/weekly/shop_week.51.*.sql.gz`: the words that tell one dump from another. Some jobs
 * compress it from some day on.
 */
export function dumpName(pattern: string): string {
  const words = withoutCompression(pattern)
    .toLowerCase()
    .split(/[^\p{L}\p{N}]+/u);
  const isOfWeek = words.some((word) => word.startsWith('week'));
  const isOwn = (word: string): boolean => (/^\d/.test(word) ? !isOfWeek : !isOfCalendar(word));
  return [...new Set(words.filter((word) => word !== '' && isOwn(word)))].join(' ');
}
