// PostgreSQL's regression database has nearly every kind of object, and has never been through a dump.
import { describe, expect, test } from 'vitest';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';
import { fillFromCache, query, run } from './cached-server.ts';
import { REGRESSION } from './regression.ts';
import { expectPass, roundTrip } from './round-trip.ts';

const PSQL = ['psql', '--set=ON_ERROR_STOP=1'];

/** Each query counts in the server's own catalogs. Only the settings have an option, `--create`. */
const NOT_DUMPED = {
  settings: 'SELECT count(*) FROM pg_db_role_setting, unnest(setconfig)',
  'operators in a built-in family': 'SELECT count(*) FROM pg_amop WHERE oid >= 16384 AND amopfamily < 16384',
  'functions in a built-in family':
    'SELECT count(*) FROM pg_amproc WHERE oid >= 16384 AND amprocfamily < 16384',
  'shell operators': 'SELECT count(*) FROM pg_operator WHERE oprcode = 0',
};

const DROP_WHAT_NO_DUMP_HAS = `
  ALTER OPERATOR FAMILY integer_ops USING btree DROP
    OPERATOR 1 (int8alias1, int8alias1), OPERATOR 3 (int8alias1, int8alias1), OPERATOR 3 (int8alias1, int8alias2),
    OPERATOR 3 (int8alias2, int8alias2), OPERATOR 3 (int8, int8alias1), FUNCTION 1 (int8, int8alias1);
  DROP OPERATOR !== (boolean, boolean);`;

describe('the regression database', needs('root', 'unshare', 'apt-get', 'Postgres'), () => {
  test('pg_dump loses its settings, additions to a built-in operator family, and a shell operator', async () => {
    await using source = await LocalDatabase.start('postgres');
    await using target = await LocalDatabase.start('postgres');
    await fillFromCache(source, REGRESSION);

    run(target, [...PSQL, 'shop'], run(source, ['pg_dump', 'shop']));

    for (const [what, count] of Object.entries(NOT_DUMPED)) {
      expect(Number(query(source, count)), what).toBeGreaterThan(0);
      expect(Number(query(target, count)), what).toBe(0);
    }
  });

  // The restore also reorders inherited columns, renames the foreign keys of partitions, and refreshes an outdated materialized view.
  test('everything else passes after pg_dump --create', async () => {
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
