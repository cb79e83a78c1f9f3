// What to do about the first error of a dump.

const HINTS: readonly (readonly [reason: RegExp, hint: string])[] = [
  [
    /^role ".*" does not exist/,
    'A dump of one database has no roles: pass as `roles` a file that `pg_dumpall --roles-only` writes, and back that up, too.',
  ],
  [
    /^extension ".*" is not available|^could not (?:open extension control|access) file|^invalid (?:LC_\w+ )?locale name/,
    'The image of the service lacks it: take the one that the dumped server ran with.',
  ],
  [
    /^relation ".*" already exists|^duplicate key/,
    'The database was not empty: load the dump before the application starts, which may create its tables.',
  ],
  [
    /violates .* constraint|^could not create unique index/,
    'The dumped database has rows that break this rule: correct them in the original, and dump it again. Everything else is restored.',
  ],
  [
    // With its schema: the dump itself names it, and has not created it.
    /^(?:function |type "|operator class "|text search (?:dictionary|template) ")\w+\.\w.* does not exist/,
    'The dump uses it, and does not create it. It probably belongs to an extension: `pg_dump --schema` and `--table` leave extensions out. Dump the whole database, or add `--extension` with its name (since Postgres 14).',
  ],
  [
    /^(?:function|operator) .* does not exist/,
    'Rows, checks or indexes need it. A dump empties the search path: a function finds only what it names with its schema, unless it has a path of its own. Set one in the original (ALTER FUNCTION … SET search_path = public), and dump it again.',
  ],
  [
    /No space left on device|disk full/i,
    'Give the lab more disk space: the database is larger than its dump.',
  ],
  [
    /encoding "/,
    'Create the database with the encoding of the dumped one, e.g. with POSTGRES_INITDB_ARGS: --encoding=UTF8.',
  ],
  [
    /^the dump ends too early|end of file/,
    'Restore another dump, and let the backup fail when its dump program does.',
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
