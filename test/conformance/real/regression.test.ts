// PostgreSQL's regression database has nearly every kind of object, and has never been through a dump.
import { describe, expect, test } from 'vitest';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';
import { fillFromCache, query } from './cached-server.ts';
import { REGRESSION } from './regression.ts';
import { expectPass, roundTrip } from './round-trip.ts';

const PSQL = ['psql', '--set=ON_ERROR_STOP=1'];

/** pg_dump loses additions to a built-in operator family, and shell operators. */
const DROP_WHAT_NO_DUMP_HAS = `
  ALTER OPERATOR FAMILY integer_ops USING btree DROP
    OPERATOR 1 (int8alias1, int8alias1), OPERATOR 3 (int8alias1, int8alias1), OPERATOR 3 (int8alias1, int8alias2),
    OPERATOR 3 (int8alias2, int8alias2), OPERATOR 3 (int8, int8alias1), FUNCTION 1 (int8, int8alias1);
  DROP OPERATOR !== (boolean, boolean);`;

describe('the regression database', needs('root', 'unshare', 'apt-get', 'Postgres'), () => {
  // The restore also reorders inherited columns, renames the foreign keys of partitions, and refreshes an outdated materialized view.
  test('passes after pg_dump --create', async () => {
    await using source = await LocalDatabase.start('postgres');
    await using target = await LocalDatabase.start('postgres');
    await fillFromCache(source, REGRESSION);
    expect(Number(query(source, 'SELECT count(*) FROM pg_stat_user_tables'))).toBeGreaterThan(400);
    query(source, DROP_WHAT_NO_DUMP_HAS);

    const results = await roundTrip(source, target, {
      dump: ['pg_dump', '--create', '--clean', 'shop'],
      load: [...PSQL, 'postgres'],
    });

    expectPass(results);
  });
});
