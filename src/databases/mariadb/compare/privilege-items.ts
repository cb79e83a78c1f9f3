// Turns SHOW GRANTS into items: each grant as it is, and what the users that services name may do with each object of one database.
import type { Reading } from '../../common/reading.ts';
import { unescapePrinted } from '../../common/row-source.ts';
import { QUOTED_NAME, unquoteName } from '../sql.ts';
import { PASSWORD, type ShownAccount, type ShownObject } from './show-create.ts';

interface Grant {
  /** `SELECT`, or `SELECT (total)` for a column. */
  readonly privileges: readonly string[];
  /** Set for a routine. */
  readonly kind: string | undefined;
  /** Undefined for all. */
  readonly database: string | undefined;
  readonly object: string | undefined;
}

const ON = new RegExp(`^GRANT (.+?) ON (?:([A-Z ]+) )?(?:\\*|${QUOTED_NAME})\\.(?:\\*|${QUOTED_NAME}) TO `);
const ROLES = /^GRANT (`.+`) TO /;
const DEFAULT_ROLES = /DEFAULT ROLE (`\S+`)/;

/** The privileges that matter for each kind of object. The database has all others. */
const OF_TABLES = /^(?:ALL PRIVILEGES|SELECT|INSERT|UPDATE|DELETE|ALTER|DROP|INDEX)(?: \(|$)/;
const OF_ROUTINES = /^(?:ALL PRIVILEGES|EXECUTE)$/;

export function addGrants(reading: Reading, accounts: readonly ShownAccount[]): void {
  for (const { name, created, grants } of accounts) {
    const add = (called: string, value: string, partOf: readonly string[]): void =>
      reading.add({
        kind: 'privilege',
        name: called,
        presence: 'roles and grants',
        aspects: { 'roles and grants': value.replaceAll(PASSWORD, '…') },
        partOf,
      });
    add(`user ${name}`, created, []);
    for (const line of grants)
      add(unescapePrinted(line).replace(/ IDENTIFIED .*/s, ''), line, [`user ${name}`]);
  }
}

interface Database {
  readonly name: string;
  readonly objects: readonly ShownObject[];
}

/** An account has the grants of its roles, and of PUBLIC. The accounts of one user count as one. */
export function addPrivileges(
  reading: Reading,
  user: string,
  all: readonly ShownAccount[],
  database: Database,
): void {
  const own = all.filter((one) => one.user === user && one.host !== '');
  if (own.length === 0) return;
  const reached = new Set([...own, ...all.filter((one) => one.user === 'PUBLIC')]);
  for (const { grants } of reached)
    for (const role of grants.flatMap((line) => listNames(ROLES.exec(line)?.[1])))
      for (const one of all) if (one.user === role) reached.add(one);
  const grants = [...reached].flatMap((one) => one.grants.flatMap(parseGrant));
  const held = (applies: (grant: Grant) => boolean): string[] => [
    ...new Set(grants.filter(applies).flatMap(({ privileges }) => privileges)),
  ];
  const logins = own.flatMap(({ host, created, grants: lines }) => [
    ...(created.includes(' ACCOUNT LOCK') ? [] : [`LOGIN from ${host}`]),
    ...[created, ...lines]
      .flatMap((line) => listNames(DEFAULT_ROLES.exec(line)?.[1]))
      .map((role) => `LOGIN with the role ${role}`),
  ]);
  reading.addPrivileges(user, null, logins);
  const isHere = ({ database: name, object }: Grant): boolean =>
    name === undefined ||
    (object === undefined ? toPattern(name).test(database.name) : name === database.name);
  const general = held((grant) => isHere(grant) && grant.object === undefined);
  reading.addPrivileges(
    user,
    `database ${database.name}`,
    general.filter((one) => one === 'ALL PRIVILEGES' || !OF_TABLES.test(one)),
  );
  for (const { kind, name } of database.objects) {
    const isTable = /^(?:TABLE|VIEW|SEQUENCE)$/.test(kind);
    if (!isTable && !/^(?:FUNCTION|PROCEDURE)$/.test(kind)) continue;
    const particular = held(
      (grant) => isHere(grant) && grant.object === name && grant.kind === (isTable ? undefined : kind),
    );
    const privileges = [...new Set([...general, ...particular])].filter((one) =>
      (isTable ? OF_TABLES : OF_ROUTINES).test(one),
    );
    reading.addPrivileges(user, `${kind.toLowerCase()} ${name}`, privileges);
  }
}

/** Returns the users of a list such as `` `a`@`%`,`b` ``. */
const listNames = (list = ''): string[] =>
  [...list.matchAll(new RegExp(`${QUOTED_NAME}(?:@${QUOTED_NAME})?`, 'g'))].map(([, name = '']) =>
    unquoteName(name),
  );

function parseGrant(line: string): Grant[] {
  const [, list, kind, database, object] = ON.exec(unescapePrinted(line)) ?? [];
  if (list === undefined) return [];
  const privileges = [...list.matchAll(/(\w[\w ]*?)(?: \((.*?)\))?(?:, ?|$)/g)].flatMap(
    ([, privilege = '', columns]) =>
      columns === undefined
        ? privilege
        : columns.split(', ').map((one) => `${privilege} (${one.replaceAll('`', '')})`),
  );
  return [
    {
      privileges: privileges.filter((one) => one !== 'USAGE'),
      kind,
      database: database && unquoteName(database),
      object: object && unquoteName(object),
    },
  ];
}

/** A grant for a database has a pattern, as in LIKE. */
const toPattern = (like: string): RegExp =>
  new RegExp(
    `^${like.replaceAll(/\\?./gs, (one) => ({ '%': '.*', _: '.' })[one] ?? RegExp.escape(one.slice(-1)))}$`,
    's',
  );
