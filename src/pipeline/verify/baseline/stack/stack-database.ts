// The SQL servers of the stacks: how methods reach them, and how a TypeScript drill records and compares their databases.
import type { DatabaseObjects } from '../../../../databases/common/contents.ts';
import type { Reading } from '../../../../databases/common/reading.ts';
import { runsSql, sqlServerOf } from '../../../../databases/recognise.ts';
import type { SqlAccount, SqlServer } from '../../../../databases/sql-server.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import type { Check } from '../../../../model/check.ts';
import type { ItemAspect } from '../../../../model/item.ts';
import { DRILL_WRITE } from '../../../../model/own-writes.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { nameOf } from '../../../../project/compose/names.ts';
import { finding, usage } from '../../../../support/errors.ts';
import { once } from '../../../../support/once.ts';
import { servicesOf, type Session } from '../../../deploy/session.ts';
import type { Policy } from '../compare/aspects.ts';
import { serverChecks } from '../databases/database-checks.ts';
import { findUsers, readLogins } from './logins.ts';
import { readDatabases } from '../databases/read-databases.ts';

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

export interface StackDatabase {
  readonly rows: {
    /** By the name of the table, with its schema unless that is `public`. The hash is the same for the same rows in any order. */
    readonly tables: Readonly<Record<string, { readonly count: number; readonly hash: string }>>;
    readonly sequences: Readonly<Record<string, number>>;
  };
  /** Undefined before Postgres 14. */
  readonly objects: DatabaseObjects | undefined;
  /** @internal Every database of the server that is compared, first the one that the image created. */
  readonly readings: ReadonlyMap<string, Reading>;
  /** @internal The users that services name. */
  readonly users: readonly string[];
}

type StackDatabases = Readonly<Record<string, StackDatabase>>;

const sqlServersOf = (session: Session): (readonly [name: string, service: ServiceFacts])[] =>
  servicesOf(session)
    .filter(runsSql)
    .map((service) => [nameOf(service, session.stacks), service]);

const hasTables = ({ items }: Reading): boolean => items.some(({ kind }) => kind === 'table');

/** @param leftOutOf returns the prefixes of the further databases of a server that are not compared */
export async function readStackDatabases(
  session: Session,
  leftOutOf: (server: ServiceFacts) => readonly string[],
): Promise<StackDatabases> {
  const logins = once(() => readLogins(session));
  const read = async (service: ServiceFacts): Promise<StackDatabase> => {
    const account = await databaseTarget(session.swarm, service);
    const source = await sqlOf(service).openData(account);
    const [all, accounts, known] = await Promise.all([
      source.listDatabases(),
      source.readAccounts(),
      logins(),
    ]);
    const others = all.filter(
      (one) => one !== account.database && !leftOutOf(service).some((prefix) => one.startsWith(prefix)),
    );
    const users = findUsers(accounts, known);
    const readings = await readDatabases(source, [account.database, ...others], known.passwords, {
      users,
      own: DRILL_WRITE,
    });
    const main = readings.get(account.database);
    if (!main)
      throw finding(`service ${service.name}: the database ${account.database} does not exist`, {
        code: 'no-database',
      });
    const used = [...readings].filter(([, one]) => one === main || hasTables(one));
    return { rows: summariseRows(main), objects: main.objects, readings: new Map(used), users };
  };
  const servers = sqlServersOf(session).map(async ([name, service]) => [name, await read(service)] as const);
  return Object.fromEntries(await Promise.all(servers));
}

function summariseRows({ items }: Reading): StackDatabase['rows'] {
  const tables = items.flatMap(({ name, rows }) =>
    rows ? [[name, { count: rows.count, hash: rows.digest }] as const] : [],
  );
  const sequences = items.flatMap(({ name, aspects: { sequences: value } }) =>
    name.startsWith('sequence ') && value ? [[name.slice('sequence '.length), Number(value)] as const] : [],
  );
  return { tables: Object.fromEntries(tables), sequences: Object.fromEntries(sequences) };
}

/** @param isRebuilt whether the same password may have another hash */
export function stackDatabaseChecks(
  session: Session,
  baseline: StackDatabases,
  policy: Policy,
  isRebuilt: boolean,
): Check[] {
  // A recovery may have changed the passwords of the services.
  const logins = once(() => readLogins(session));
  return sqlServersOf(session).flatMap(([server, service]) => {
    const { readings, users = [] } = baseline[server] ?? {};
    const names = [...(readings?.keys() ?? [])];
    const sql = sqlOf(service);
    const read = once(async () => {
      const source = await sql.openData({ swarm: session.swarm, service: service.fullName });
      return readDatabases(source, names, (await logins()).passwords, { users, own: DRILL_WRITE });
    });
    // If the backup has no passwords, the image has created the accounts.
    const hasNewAccounts = session.newAccounts?.has(service.fullName);
    const skips: ItemAspect[] = hasNewAccounts
      ? ['salts', 'unknown passwords', 'other passwords']
      : isRebuilt
        ? ['salts']
        : [];
    return [...(readings ?? [])].flatMap(([database, before], index) =>
      serverChecks(
        {
          name: index === 0 ? server : `${server}/${database}`,
          label: `database ${database}`,
          before,
          read: async () => (await read()).get(database),
          ...(index > 0 && {
            advice: `Back it up and restore it too. If it needs no backup, list it for the volume of ${server} in \`contents()\``,
          }),
          needsTables: names.length === 1,
          policy: { ...policy, skips },
        },
        sql.notCompared,
      ),
    );
  });
}
