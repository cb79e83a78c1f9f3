// A database of the stacks: how methods reach it, and what a drill compares of it: rows, schema and roles, without the drill's own table.
import {
  compareDatabases,
  compareRows,
  type DatabaseContents,
  type DatabaseObjects,
  type DatabaseRows,
} from '../../../../databases/common/contents.ts';
import type { SqlAccount, SqlServer } from '../../../../databases/sql-server.ts';
import type { Check, Exclusion, Observation } from '../../../../model/check.ts';
import { comparedWithFixtures } from '../../../../model/data.ts';
import { OWN_SCHEMA } from '../../../../model/own-writes.ts';
import { count } from '../../../../support/count.ts';
import { usage } from '../../../../support/errors.ts';
import { once } from '../../../../support/once.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { runsSql, sqlServerOf } from '../../../../databases/recognise.ts';
import type { Session } from '../../../deploy/session.ts';
import { comparePasswords, type Passwords, readConfiguredPasswords, testPasswords } from './passwords.ts';

/** A service with the user and the database that its image created, as `methods.postgresDump()` and `methods.mariadbDump()` take it. */
export type DatabaseTarget = SqlAccount;

/** @throws DrillError `usage` for a service without such a server, or whose image creates no database */
export async function databaseTarget(swarm: Swarm, service: ServiceFacts): Promise<DatabaseTarget> {
  return sqlOf(service).findAccount({ swarm, service: service.fullName, name: service.name });
}

/** @throws DrillError `usage` for a service without such a server */
export function sqlOf(service: ServiceFacts): SqlServer {
  if (!runsSql(service)) throw noSqlServer(service);
  return sqlServerOf(service.database);
}

export const noSqlServer = ({ name, database }: Pick<ServiceFacts, 'name' | 'database'>): Error =>
  usage(
    `service ${name}: expected a Postgres, MariaDB or MySQL server, got ${database ?? 'a service without a database'}`,
    `Replace "${name}" with the name of the service that runs the database. To restore the files of "${name}" instead, list its volume in the \`volumes\` option of \`restoreInto()\`.`,
  );

export interface StackDatabase extends DatabaseContents {
  readonly passwords?: Passwords;
}

/** Returns a function that reads a database. It reads the services' passwords only once, so use a new one after they may have changed. */
export function databaseReader(session: Session): (service: ServiceFacts) => Promise<StackDatabase> {
  const configured = once(() => readConfiguredPasswords(session));
  return async (service) => {
    const server = sqlOf(service);
    const account = await databaseTarget(session.swarm, service);
    const contents = await server.readContents(account);
    if (!contents.objects) return contents;
    const hashes = await server.readPasswords(account);
    return { ...contents, passwords: hashes.size === 0 ? {} : testPasswords(await configured(), hashes) };
  };
}

const ofUser = <T>(objects: Readonly<Record<string, T>>): Readonly<Record<string, T>> =>
  Object.fromEntries(Object.entries(objects).filter(([name]) => !name.includes(OWN_SCHEMA)));

const withoutOwn = ({ rows, objects }: DatabaseContents): DatabaseContents => ({
  rows: { tables: ofUser(rows.tables), sequences: ofUser(rows.sequences) },
  objects: objects && { schema: ofUser(objects.schema), grants: ofUser(objects.grants) },
});

/** With either option, the same password may have another hash. */
interface AccountOptions {
  /** Whether the image created the accounts, because the backup has no passwords. */
  readonly hasNewAccounts?: boolean | undefined;
  readonly isRebuilt?: boolean | undefined;
}

/**
 * @param name of the service
 * @param read returns the restored database
 */
export function databaseChecks(
  name: string,
  server: Pick<SqlServer, 'notCompared' | 'withoutPasswords' | 'withPlainNames'>,
  baseline: StackDatabase,
  read: () => Promise<StackDatabase>,
  { hasNewAccounts = false, isRebuilt = false }: AccountOptions = {},
): Check[] {
  const before = withoutOwn(baseline);
  const observe =
    (compare: (now: DatabaseContents, all: StackDatabase) => Observation) =>
    async (): Promise<Observation> => {
      const all = await read();
      return compare(withoutOwn(all), all);
    };
  const hasNewSalts = hasNewAccounts || isRebuilt;
  const { withPlainNames = (objects) => objects } = server;
  const comparable = (
    { schema, grants }: DatabaseObjects,
    isCompared: (name: string) => boolean,
  ): DatabaseObjects => {
    const all = Object.entries(hasNewSalts ? server.withoutPasswords(grants) : grants);
    return {
      schema: withPlainNames(schema),
      grants: withPlainNames(Object.fromEntries(all.filter(([name]) => isCompared(name)))),
    };
  };
  const ofObjects = (part: 'schema' | 'grants') =>
    observe(({ objects }, { passwords = {} }) => {
      if (!before.objects || !objects) return { unproven: 'only Postgres 14 and later can be compared' };
      const { schema } = before.objects;
      // The privileges of a missing object are not compared.
      const isCompared = (one: string): boolean =>
        part === 'schema' || one in schema === one in objects.schema;
      const compared = Object.keys(before.objects[part]).filter(isCompared).length;
      const differences = compareDatabases(
        comparable(before.objects, isCompared),
        comparable(objects, isCompared),
      )[part];
      if (part === 'schema' || !hasNewSalts) return { compared, differences };
      const { untested, ...tested } = comparePasswords(baseline.passwords ?? {}, passwords);
      const all = [...tested.differences, ...differences];
      if (all.length === 0 && untested.length > 0 && !hasNewAccounts)
        return {
          unproven: `the password hash of ${untested.join(', ')} has changed, and no variable or secret of a service has the password to test it: restore the accounts with their hashes`,
        };
      return {
        compared: compared + tested.compared,
        differences: all,
        excluded: [
          { what: 'salts of password hashes', count: tested.compared },
          { what: `passwords that no service has: ${untested.join(', ')}`, count: untested.length },
        ],
      };
    });
  const required = before.objects !== undefined;
  return [
    {
      kind: 'rows-match',
      subject: name,
      name: `${name}: rows match`,
      aspect: 'rows',
      required: true,
      covers: ['database rows'],
      doesNotProve: 'that rows written after the backup are there: they are counted as lost writes',
      observe: observe((now, all) => ({
        ...rowsObservation(before.rows, now.rows, all.rows),
        data: comparedWithFixtures(name, 'rows', {
          restored: sumRows(now.rows),
          expected: sumRows(before.rows),
        }),
      })),
    },
    {
      kind: 'schema-matches',
      subject: name,
      name: `${name}: schema matches`,
      aspect: 'schema',
      required,
      covers: ['database rows'],
      doesNotProve: server.notCompared,
      observe: ofObjects('schema'),
    },
    {
      kind: 'grants-match',
      subject: name,
      name: `${name}: roles and grants match`,
      aspect: 'roles and grants',
      required,
      covers: ['database roles'],
      doesNotProve: 'what authentication (pg_hba.conf) allows',
      observe: ofObjects('grants'),
    },
  ];
}

const sumRows = ({ tables }: DatabaseRows): number =>
  Object.values(tables).reduce((sum, one) => sum + one.count, 0);

/** @param all with the drill's own table */
export function rowsObservation(before: DatabaseRows, now: DatabaseRows, all: DatabaseRows): Observation {
  const tables = Object.entries(before.tables);
  if (tables.length === 0)
    return { unproven: 'the database had no tables before the backup: add test data in `seed`' };
  const rows = sumRows(before);
  const own = Object.values(all.tables).reduce((sum, one) => sum + one.own, 0);
  const uncounted: Exclusion[] = tables
    .filter(([, { hash }]) => hash === null)
    .map(([table, one]) => ({
      what: `${table}: too large, so only its row count is compared`,
      count: one.count,
    }));
  const differences = compareRows(before, now);
  return {
    compared: tables.length + Object.keys(before.sequences).length,
    differences,
    ...(differences.length === 0 && {
      detail: `${count(tables.length, 'table')} with ${count(rows, 'row')}, all equal`,
    }),
    excluded: [{ what: 'records of the drill itself', count: own }, ...uncounted],
  };
}
