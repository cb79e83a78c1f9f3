// Dumps of a MariaDB server of this machine. MySQL runs the same tests in a lab, in test/methods/mariadb/.
import { afterAll, beforeAll, describe } from 'vitest';
import { findServer, query } from '../../../src/databases/mariadb/server.ts';
import { testContents } from '../../methods/mariadb/contents-suite.ts';
import { type DumpServer, testDumps } from '../../methods/mariadb/dump-suite.ts';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';

function asDumpServer({ service: { swarm, service } }: LocalDatabase): DumpServer {
  return {
    service: (database) => ({ swarm, service, ...(database !== undefined && { database }) }),
    sql: async (statements) => (await query(await findServer({ swarm, service }), statements)).join('\n'),
  };
}

describe('MariaDB', needs('MariaDB', 'root'), () => {
  let server: LocalDatabase;
  beforeAll(async () => {
    server = await LocalDatabase.start('mariadb');
  });
  afterAll(() => server[Symbol.asyncDispose]());

  describe('a dump', () => {
    testDumps('mariadb', () => asDumpServer(server));
  });

  describe('a loaded dump', () => {
    testContents('mariadb', () => asDumpServer(server));
  });
});
