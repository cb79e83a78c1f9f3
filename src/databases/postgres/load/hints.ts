// What to do about the first error of a dump.
import { TRUNCATED_DUMP_HINT, UNKNOWN_ERROR_HINT } from '../../common/load-hints.ts';

const HINTS: readonly (readonly [reason: RegExp, hint: string])[] = [
  [
    /^role ".*" does not exist/,
    'A dump of a single database contains no roles. Add the output of `pg_dumpall --roles-only` to your backup, and set `roles` in the drill file to its path.',
  ],
  [
    /^extension ".*" is not available|^could not (?:open extension control|access) file|^invalid (?:LC_\w+ )?locale name/,
    'The image of the service lacks this extension, file or locale. Use the same image as the server that was dumped.',
  ],
  [
    /^relation ".*" already exists|^duplicate key/,
    'The database was not empty: the application may have created its tables first. Load the dump into an empty database, before the application starts.',
  ],
  [
    /violates .* constraint|^could not create unique index/,
    'The dump contains rows that violate this constraint. Correct the rows in the source database, and make a new dump. Everything else is restored.',
  ],
  [
    // With its schema: the dump itself names it, and has not created it.
    /^(?:function |type "|operator class "|text search (?:dictionary|template) ")\w+\.\w.* does not exist/,
    'The dump uses this object but does not create it. The object probably belongs to an extension: `pg_dump --schema` and `--table` leave extensions out. Dump the whole database, or add `--extension <name>` (since Postgres 14).',
  ],
  [
    /^(?:function|operator) .* does not exist/,
    'One of your functions probably uses this function or operator without a schema name. That fails because a dump is loaded with an empty search path. Your function runs during the load if a generated column, check constraint or index uses it. In the source database, run `ALTER FUNCTION <your function> SET search_path = public`, and make a new dump.',
  ],
  [
    /No space left on device|disk full/i,
    'A restored database needs more disk space than its dump. Free disk space on the machine that runs the database (in a drill, the machine that runs the lab).',
  ],
  [
    /encoding "/,
    'Create the database with the same encoding as the source database, e.g. with POSTGRES_INITDB_ARGS: --encoding=UTF8.',
  ],
  [/^the dump ends too early|end of file/, TRUNCATED_DUMP_HINT],
];

const MISSING_EXTENSION = /^extension ".*" is not available|^could not open extension /;

/**
 * Returns the hint, and the error code for a dump of `postgresDump`.
 * @param dumped version of the server that was dumped; undefined if the dump does not say it @param server version of this one
 */
export function explainRefusal(
  reason: string,
  dumped: string | undefined,
  server: string,
): { readonly hint: string; readonly code: string } {
  const hint = HINTS.find(([pattern]) => pattern.test(reason))?.[1];
  if (hint !== undefined)
    return { hint, code: MISSING_EXTENSION.test(reason) ? 'missing-extension' : 'postgres-failed' };
  if (dumped !== undefined && Number.parseInt(dumped) > Number.parseInt(server))
    return {
      hint: `The dump is from Postgres ${dumped}, but the service runs the older version ${server}. Use an image with Postgres ${dumped} or newer for the service.`,
      code: 'older-server',
    };
  return {
    hint: UNKNOWN_ERROR_HINT,
    code: 'postgres-failed',
  };
}
