// A dump of one database names roles, and creates none. For a drill without an application, this creates them just before they are needed.
import { quoteIdentifier, quoteLiteral } from '../../../support/sql.ts';
import { runSql } from '../dump-client.ts';
import type { PostgresServer } from '../server.ts';

const WORD = /"(?:[^"]|"")*"|'(?:[^']|'')*'|[^\s"',;()]+|[,;()]/g;

/** For each kind of statement that pg_dump writes, the keywords that a list of roles follows. */
const BEFORE_ROLES: readonly (readonly [statement: RegExp, keywords: RegExp])[] = [
  [/^(?:GRANT|REVOKE|ALTER DEFAULT PRIVILEGES) /, / (?:TO|FROM|FOR ROLE|GRANTED BY)$/],
  [/^ALTER /, / OWNER TO$|^ ALTER ROLE$/],
  [/^CREATE POLICY /, /^[^(]* TO$/],
  [/^(?:SET SESSION AUTHORIZATION|CREATE SCHEMA|CREATE USER MAPPING) /, / (?:AUTHORIZATION|MAPPING FOR)$/],
];

const NO_ROLE = /^(?:PUBLIC|CURRENT_USER|CURRENT_ROLE|SESSION_USER|DEFAULT|ALL|[,;()])$/i;

/** Returns the roles that a statement needs. @param line its first */
export function rolesNamedIn(line: string): string[] {
  const [, keywords] = BEFORE_ROLES.find(([statement]) => statement.test(line)) ?? [];
  if (!keywords) return [];
  const roles: string[] = [];
  let before = '';
  let expects: 'keyword' | 'role' | 'comma' = 'keyword';
  for (const word of line.match(WORD) ?? []) {
    if (expects === 'role' && !NO_ROLE.test(word)) roles.push(unquote(word));
    before += ` ${/^["']/.test(word) ? '_' : word}`;
    if (expects === 'role') expects = 'comma';
    else expects = (expects === 'comma' && word === ',') || keywords.test(before) ? 'role' : 'keyword';
  }
  // The server reserves these names for its own roles.
  return roles.filter((role) => !role.startsWith('pg_'));
}

function unquote(word: string): string {
  const [quote = ''] = /^["']/.exec(word) ?? [];
  return quote === '' ? word.toLowerCase() : word.slice(1, -1).replaceAll(quote + quote, quote);
}

export class NamedRoles {
  /** Those that the server did not have. */
  readonly created: string[] = [];
  readonly #seen = new Set<string>();
  readonly #server: PostgresServer;

  constructor(server: PostgresServer) {
    this.#server = server;
  }

  /** Uses a session of its own, so that the dump stays as it is. @param bytes the first line of a statement, one character each */
  async provideFor(bytes: string): Promise<void> {
    const line = Buffer.from(bytes, 'latin1').toString();
    const [own] = line.startsWith('CREATE ROLE ') ? (line.match(WORD)?.slice(2) ?? []) : [];
    if (own !== undefined) this.#seen.add(unquote(own));
    for (const role of rolesNamedIn(line)) {
      if (this.#seen.has(role)) continue;
      this.#seen.add(role);
      const create = quoteLiteral(`CREATE ROLE ${quoteIdentifier(role)} NOLOGIN`);
      const sql = `SELECT 'SELECT 1', ${create} WHERE NOT EXISTS (SELECT FROM pg_roles WHERE rolname = ${quoteLiteral(role)}) \\gexec`;
      if ((await runSql(this.#server, this.#server.maintenance, sql)).length > 0) this.created.push(role);
    }
  }
}
