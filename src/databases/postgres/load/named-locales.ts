// The official image has one locale, and the sources of all others. For a drill without an application, this generates those that a dump names.
import { execInTask } from '../../../lab/containers/task.ts';
import { listDatabases } from '../counted.ts';
import { runSql } from '../dump-client.ts';
import { failureOf, type PostgresServer } from '../server.ts';

/** Of a database, a collation, a setting or a column, such as `de_DE.UTF-8` or `sr_RS@latin`. */
const LOCALE =
  /\b(?:COLLATE (?:"?pg_catalog"?\.)?"|(?:LOCALE|locale|LC_[A-Z]+|lc_[a-z]+)"? (?:=|TO) ')([a-z]{2,3}_[A-Z]{2}(?:\.[\w-]+)?(?:@\w+)?)["']/g;

/** Returns the locales of the C library that a line of a dump names. */
export const localesNamedIn = (line: string): string[] =>
  [...line.matchAll(LOCALE)].map(([, name = '']) => name);

/**
 * Prints what it has generated: the locale in each of its encodings, since the name of a collation has none. A running server would not see
 * additions to the archive of locales.
 */
const GENERATE = `[ -n "$(LC_ALL=$0 locale 2>&1 >/dev/null)" ] || exit 0
grep -s "^\${0%%[.@]*}[.@ ]" /usr/share/i18n/SUPPORTED | while read -r name charmap; do
  localedef --no-archive -i "$(echo "$name" | sed 's/[.][^@]*//')" -f "$charmap" "$name" && echo "$name"
done; true`;

const IMPORT = "SELECT pg_catalog.pg_import_system_collations('pg_catalog');";
/** A dump creates its databases from this one. */
const IN_TEMPLATE = `ALTER DATABASE template0 ALLOW_CONNECTIONS true;
\\connect template0
${IMPORT}
\\connect template1
ALTER DATABASE template0 ALLOW_CONNECTIONS false;`;

export class NamedLocales {
  /** Those that the server did not have. */
  readonly created: string[] = [];
  readonly #seen = new Set<string>();
  readonly #server: PostgresServer;

  constructor(server: PostgresServer) {
    this.#server = server;
  }

  /** If the image can't generate a locale, the server refuses the line that names it. */
  async provideFor(line: string): Promise<void> {
    for (const locale of localesNamedIn(line)) {
      if (this.#seen.has(locale)) continue;
      this.#seen.add(locale);
      const argv = ['sh', '-c', GENERATE, locale];
      const { output } = await execInTask(this.#server.task, argv, { user: '0', code: 'postgres-failed' });
      if (output === '') continue;
      this.created.push(locale);
      // Servers before version 10 import collations only when they are set up.
      await this.#importCollations().catch(failureOf);
    }
  }

  /** The template comes first, because the dump may be creating a database from it meanwhile. */
  async #importCollations(): Promise<void> {
    await runSql(this.#server, this.#server.maintenance, IN_TEMPLATE);
    for (const database of await listDatabases(this.#server)) await runSql(this.#server, database, IMPORT);
  }
}
