// What to do about the first error of a dump.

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
    'The database was not empty. Load the dump before the application starts, because the application may create its tables.',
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
    'Rows, check constraints or indexes need this function or operator. A dump is loaded with an empty search path, so a function without its own search path finds only schema-qualified names. In the source database, run ALTER FUNCTION … SET search_path = public on the calling function, and make a new dump.',
  ],
  [
    /No space left on device|disk full/i,
    'Give the lab more disk space: the database is larger than its dump.',
  ],
  [
    /encoding "/,
    'Create the database with the same encoding as the source database, e.g. with POSTGRES_INITDB_ARGS: --encoding=UTF8.',
  ],
  [
    /^the dump ends too early|end of file/,
    'Restore another dump. Make the backup job fail when its dump program fails.',
  ],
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
      hint: `The dump is from Postgres ${dumped}, and the server is ${server}: use the same version or a newer one.`,
      code: 'older-server',
    };
  return { hint: 'The output lists every statement that the server rejected.', code: 'postgres-failed' };
}
