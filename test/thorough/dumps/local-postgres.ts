// A Postgres server of this machine for a suite, with the functions that tests use of the one in a lab.
import { afterAll, beforeAll } from 'vitest';
import { connectionTo, type PostgresService } from '../../../src/databases/postgres/server.ts';
import { LocalDatabase } from '../../support/local-database.ts';

export interface LocalPostgres {
  source(database?: string): PostgresService;
  /** @throws Error if a statement fails */
  sql(statements: string, database?: string): Promise<string>;
  /** Returns the output of a shell line that runs beside the server. */
  shell(line: string): Buffer;
  /** Creates the database again, with `content`. */
  createDatabase(name: string, content?: string): Promise<PostgresService>;
}

/** Starts a server before the tests of the suite that calls it. Its superuser is `owner`. */
export function useLocalPostgres(): LocalPostgres {
  let server: LocalDatabase;
  beforeAll(async () => {
    server = await LocalDatabase.start('postgres');
  });
  afterAll(() => server[Symbol.asyncDispose]());

  function run(argv: readonly string[], input = ''): Buffer {
    const { status, stdout, stderr } = server.byHand(argv, input, { PGCLIENTENCODING: 'UTF8' });
    if (status !== 0) throw new Error(`${argv.join(' ')} exited with code ${status}: ${stderr}`);
    return stdout;
  }
  const source = (database = 'postgres'): PostgresService => ({ ...server.service, database });
  const sql = async (statements: string, database = 'postgres'): Promise<string> =>
    String(run(['psql', '-XAtq', '-v', 'ON_ERROR_STOP=1', connectionTo(database)], statements)).trim();
  return {
    source,
    sql,
    shell: (line) => run(['sh', '-ec', line]),
    async createDatabase(name, content = '') {
      await sql(`DROP DATABASE IF EXISTS ${name} WITH (FORCE); CREATE DATABASE ${name}`);
      if (content !== '') await sql(content, name);
      return source(name);
    },
  };
}
