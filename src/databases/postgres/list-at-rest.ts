// Lists the databases in the data directory of a server that does not run. Starting it would change the files.
import { FIRST_USER_OBJECT } from '../../support/sql.ts';
import type { SqlServer } from '../sql-server.ts';

/** Each database has a directory that is named after its OID. `global/1262` is `pg_database`, unless `VACUUM FULL` has moved it. */
const SCRIPT = 'base64 --wrap=0 global/1262 2>/dev/null || true; echo; ls base';

/** A row of `pg_database` begins with the OID and the name, which is padded with null bytes. */
function nameOf(oid: number, catalog: Buffer): string {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32LE(oid);
  const row = new RegExp(`${RegExp.escape(bytes.toString('latin1'))}(?=[^\\0]+\\0)(.{63})\\0`, 'gs');
  const names = [...catalog.toString('latin1').matchAll(row)].flatMap(
    ([, padded = '']) => /^([^\0]+)\0*$/.exec(padded)?.[1] ?? [],
  );
  // Newer versions of a row come first. One that was written after the last checkpoint is only in the WAL.
  return names[0] === undefined ? `OID ${oid}` : Buffer.from(names[0], 'latin1').toString();
}

export const LIST_AT_REST: SqlServer['listAtRest'] = {
  script: SCRIPT,
  read(printed) {
    const [catalog = '', ...directories] = printed.split('\n');
    return directories
      .map(Number)
      .filter((oid) => oid >= FIRST_USER_OBJECT)
      .map((oid) => nameOf(oid, Buffer.from(catalog, 'base64')));
  },
};
