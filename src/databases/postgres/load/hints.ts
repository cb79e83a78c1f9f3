// What to do about the first error of a dump.
import { TRUNCATED_DUMP_HINT, UNKNOWN_ERROR_HINT } from '../../common/load-hints.ts';

/** Shown in place of an error that a user's function raised, whose text may contain data. */
export const FUNCTION_FAILED = 'a function of the database raised an error';

const HINTS: readonly (readonly [reason: RegExp, hint: string])[] = [
  [
    /^role ".*" does not exist/,
    'A dump of a single database contains no roles. Add the output of `pg_dumpall --roles-only` to your backup, and set `roles` in the drill file to its path.',
  ],
  [
    /^extension ".*" is not available|^could not (?:open extension control|access) file|^invalid (?:LC_\w+ )?locale name|^could not create locale|^catalog version mismatch/,
    'The dump needs something that is not installed in the image of the service. Use the same image as the server that was dumped.',
  ],
  [
    /^relation ".*" already exists|^duplicate key/,
    'The database was not empty when the dump was loaded. Check that no other dump in the drill creates the same tables, and that no running application creates them before the dump is loaded.',
  ],
  [
    /violates .* constraint|^could not create unique index/,
    'The dump contains rows that violate this constraint. Correct the rows in the source database, and make a new dump.',
  ],
  [
    // With its schema: the dump itself names it, and has not created it.
    /^(?:function |type "|operator class "|text search (?:dictionary|template) ")\w+\.\w.* does not exist/,
    'The dump uses this object but does not create it. The object probably belongs to an extension: `pg_dump --schema` and `--table` leave extensions out. Dump the whole database, or add `--extension <name>` (since Postgres 14).',
  ],
  [
    /^schema ".*" does not exist/,
    'The dump uses this schema but has no `CREATE SCHEMA` for it: `pg_dump --table` leaves that statement out. Dump the whole database, or select the schema with `--schema` instead.',
  ],
  [
    /^(?:function|operator) .* does not exist/,
    'The dump is loaded with an empty search path, so names without a schema are not found. One of your own functions probably contains such a name. In the source database, run `ALTER FUNCTION <your function> SET search_path = public`, and make a new dump.',
  ],
  [
    /^could not resize shared memory segment/,
    "The server needs more shared memory than Docker's 64 MB. In the compose file, mount a `tmpfs` volume at /dev/shm.",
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
    hint: reason.includes(FUNCTION_FAILED)
      ? 'The text of the error is hidden, because it may contain your data. To see the text and the name of the function, load the dump into a test database with psql or pg_restore.'
      : UNKNOWN_ERROR_HINT,
    code: 'postgres-failed',
  };
}
