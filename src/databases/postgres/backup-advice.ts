// The options that a backup of Postgres needs for what a plain dump may lack.
import type { Advise } from '../common/reading.ts';

export const advise: Advise = ({ kind, name }) => {
  if (kind === 'privilege')
    return 'Back up the roles with `pg_dumpall --roles-only`, and dump the database without `--no-owner` and `--no-acl`';
  if (name === 'pg_largeobject')
    return 'With `--schema` or `--table`, pg_dump leaves out large objects: add `--blobs` (`--large-objects` from version 16 on)';
  if (name === 'the settings of the database' || name.startsWith('database '))
    return 'A dump has the properties of its database only with `pg_dump --create`, in the custom format, or from `pg_dumpall`';
  if (name.startsWith('the settings of role ')) return 'Back up the roles with `pg_dumpall --roles-only`';
  if (name.startsWith('materialized view '))
    return 'Check that the backup does not exclude its data: the restore then skips `REFRESH MATERIALIZED VIEW`';
  return undefined;
};
