// An entry for a server with several databases: which dump goes into which of them.
import { posix } from 'node:path';
import { ownDatabaseOf } from '../../databases/recognise.ts';
import { usage } from '../../support/errors.ts';
import type { ServiceFacts } from '../compose/facts.ts';

/** The value of `postgres`, `mariadb` or `mysql`. */
export type DumpPatterns = string | readonly string[] | Readonly<Record<string, string>>;

export interface NamedDump {
  /** In reports: `db`, and `db/wiki` for another database than the service's own. */
  readonly name: string;
  readonly path: string;
  readonly databaseName: string | undefined;
}

/** Returns `wiki` for `/dumps/wiki-*.sql.gz`. */
const calledLike = (pattern: string): string =>
  posix
    .basename(pattern)
    .replace(/[*?.].*/, '')
    .replace(/[-_]+$/, '');

/** The service's own database comes first. It keeps the name of the entry, and with it its history. @throws DrillError `usage` */
export function listDumps(
  entry: string,
  patterns: DumpPatterns,
  { service, database }: { readonly service: ServiceFacts; readonly database: string | undefined },
): NamedDump[] {
  if (typeof patterns === 'string') return [{ name: entry, path: patterns, databaseName: database }];
  if (database !== undefined)
    throw usage(
      `restore.${entry}: \`database\` can't be used with several dumps`,
      Array.isArray(patterns)
        ? 'Remove `database` from this restore target. Each database is named after its dump file: for example, wiki-*.sql is loaded into the database "wiki".'
        : 'Remove `database` from this restore target. The target already names the database of each dump, as in `{ shop: /dumps/shop.sql }`.',
    );
  const named = Array.isArray(patterns)
    ? patterns.map((path: string) => [calledLike(path), path] as const)
    : Object.entries(patterns as Readonly<Record<string, string>>);
  const unclear = named.find(
    ([name], index) => name === '' || named.findIndex(([one]) => one === name) < index,
  );
  if (unclear)
    throw usage(
      `restore.${entry}: cannot tell which database the dump ${unclear[1]} belongs to`,
      'In the drill file, name the database of each dump: replace the list of dumps with a map, e.g. `{ shop: /dumps/*-shop.sql, wiki: /dumps/*-wiki.sql }`.',
    );
  const own = ownDatabaseOf(service);
  return named
    .toSorted(([one], [other]) => Number(other === own) - Number(one === own))
    .map(([name, path]) => ({ name: name === own ? entry : `${entry}/${name}`, path, databaseName: name }));
}
