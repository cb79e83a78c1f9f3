// What the migrations of real applications create has never been through a dump. A plain dump and restore must pass both kinds of drill.
import { describe, expect, test } from 'vitest';
import { LocalDatabase } from '../../support/local-database.ts';
import { needs } from '../../support/needs.ts';
import { Host } from '../support/host.ts';
import { fillFromCache, query } from './cached-server.ts';
import { GITEA, MEDIAWIKI, migratedServer, migratedSqlite, SYNAPSE } from './migrations.ts';
import { expectPass, roundTrip } from './round-trip.ts';

const SERVERS = {
  postgres: {
    need: 'Postgres',
    dump: ['pg_dump', 'shop'],
    load: ['psql', '--set=ON_ERROR_STOP=1', 'shop'],
    countTables: 'SELECT count(*) FROM pg_stat_user_tables',
  },
  mariadb: {
    need: 'MariaDB',
    dump: ['mariadb-dump', 'shop'],
    load: ['mariadb', 'shop'],
    countTables: "SELECT count(*) FROM information_schema.tables WHERE table_schema = 'shop'",
  },
} as const;

/** The image of MariaDB creates such an account on each new server. */
const ACCOUNT = "GRANT ALL ON shop.* TO app@'%' IDENTIFIED BY 'app-secret'";

/** `tables` is a lower bound, which shows that the migrations have run. */
const APPLICATIONS = [
  { name: 'Gitea', application: GITEA, tables: 100, kind: 'mariadb', more: ['micromamba'] },
  { name: 'MediaWiki', application: MEDIAWIKI, tables: 50, kind: 'mariadb', more: [] },
  { name: 'Synapse', application: SYNAPSE, tables: 150, kind: 'postgres', more: [] },
] as const;

for (const { name, application, tables, kind, more } of APPLICATIONS)
  describe(name, needs('root', 'unshare', 'apt-get', ...more), () => {
    test(`a plain dump of ${SERVERS[kind].need} passes`, needs(SERVERS[kind].need), async () => {
      await using source = await LocalDatabase.start(kind);
      await using target = await LocalDatabase.start(kind);
      await fillFromCache(source, migratedServer(application, kind));
      if (kind === 'mariadb') for (const server of [source, target]) query(server, ACCOUNT);
      expect(Number(query(source, SERVERS[kind].countTables))).toBeGreaterThan(tables);

      const results = await roundTrip(source, target, SERVERS[kind]);

      expectPass(results);
    });
  });

test(
  "a plain dump of Synapse's SQLite database passes",
  needs('root', 'unshare', 'apt-get', 'sqlite3'),
  async () => {
    await using host = await Host.start('files');

    const results = await host.drill({
      seed: `install --mode=644 '${await migratedSqlite(SYNAPSE)}'/shop.sqlite* data/
          test "$(sqlite3 data/shop.sqlite "SELECT count(*) FROM sqlite_schema WHERE type = 'table'")" -gt 150`,
      backup: `sqlite3 data/shop.sqlite .dump >shop.sql; tar --format=posix --exclude='shop.sqlite*' -C data -cf data.tar .`,
      restore: 'tar -C data -xf data.tar; sqlite3 -bail data/shop.sqlite <shop.sql',
    });

    expectPass(results);
  },
);
