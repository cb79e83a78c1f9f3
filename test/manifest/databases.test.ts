// Databases from production's manifest to the verdict of a restore: a copied data directory, a Valkey snapshot, and SQLite in three forms.
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { valkeyImage } from '../../src/lab/image/recipes.ts';
import type { CheckResult } from '../../src/model/check.ts';
import { Hoster, type NewMachine } from '../restore/support/machines.ts';
import { DB, drillWith, layOut, rentWithImages, VOLUMES, webWith } from '../restore/support/small-project.ts';
import { needs } from '../support/needs.ts';
import { PSQL, until } from './support/production.ts';
import { faultsOf, like } from '../support/expected-finding.ts';

/** It empties a table at each start. Its first start leaves the last row of each database in the WAL. */
const APPLICATION = `import os, sqlite3, sys
connections = []
for volume in ['media', 'packed', 'own']:
    is_new = not os.path.exists(f'/{volume}/app.db')
    database = sqlite3.connect(f'/{volume}/app.db')
    connections.append(database)
    if is_new:
        database.executescript(f"""CREATE TABLE {volume}_notes AS VALUES (1), (2), (3), (4); CREATE TABLE tokens AS VALUES (1);
            PRAGMA journal_mode = WAL; INSERT INTO {volume}_notes VALUES (5)""")
        with open(f'/{volume}/1.txt', 'w') as file: file.write('one')
    elif volume != 'packed':
        database.executescript('DELETE FROM tokens')
if is_new: sqlite3.connect('/packed/archive.db').executescript('CREATE TABLE a (n); CREATE TABLE letters AS VALUES (1)')
os.system('python3 -m http.server --directory /media 8080')`;

const PROJECT = {
  'compose.yml': {
    services: {
      db: { ...DB, volumes: ['db:/var/lib/postgresql/data'] },
      keys: {
        image: 'valkey/valkey:8',
        command: ['valkey-server', '--requirepass', 'tulip-of-the-keys'],
        volumes: ['keys:/data'],
      },
      web: {
        ...webWith('media:/media', 'packed:/packed', 'own:/own'),
        command: ['python3', '-c', APPLICATION],
      },
    },
    volumes: { db: {}, keys: {}, media: {}, packed: {}, own: {} },
  },
  'drills/shop.drill.yml': drillWith({
    db: { files: '/db' },
    keys: { valkey: '/keys/dump.rdb' },
    media: { files: '/media' },
    packed: { files: '/packed.tar' },
    own: { empty: 'only its database matters' },
    web: { sqlite: '/own/app.db', at: '/own/app.db' },
  }),
};

const VALKEY = 'docker exec -i --env REDISCLI_AUTH=tulip-of-the-keys shop-keys-1 valkey-cli';
const backUp = (
  name: string,
): string => `mkdir /mnt/${name}; cd /mnt/${name}; cp /srv/manifest.json.gz .; ${VALKEY} save; docker pause shop-db-1
for volume in db keys media packed own; do cp -a ${VOLUMES}/shop_$volume/_data $volume; done; docker unpause shop-db-1`;

describe('databases compared with production', needs('root'), () => {
  let hoster: Hoster;
  let machine: NewMachine;

  beforeAll(async () => {
    hoster = await Hoster.open();
    machine = await rentWithImages(hoster);
    await hoster.addImages('valkey.tar', [{ names: ['valkey/valkey:8'], base: valkeyImage }]);
    await layOut(machine, PROJECT);
    await machine.root.ok('docker load --input /mnt/valkey.tar; cd /srv/shop; docker compose up --detach');
    await until(machine, `test -e ${VOLUMES}/shop_own/_data/1.txt; ${PSQL} -c 'create database wiki'`);
    await machine.root
      .ok(`${PSQL} -c 'create table orders as select 1; create unlogged table scratch as select 1; create view sales as table orders' -c '\\c wiki' -c 'create table pages as select 1'
{ seq 100 | sed 's/.*/set kept& 1/'; seq 200 | sed 's/.*/setex brief& 9999 1/'; } | ${VALKEY} >/dev/null
swarm-drill manifest --strict --output /srv/manifest.json.gz
${VALKEY} del kept1 brief{1..200}
${backUp('good')}
${PSQL} -c 'drop database wiki' -c 'drop view sales'; ${VALKEY} del kept{2..90}
${backUp('bad')}
rm */app.db-{wal,shm}; truncate --size 5000 packed/archive.db`);
  });
  afterAll(() => hoster[Symbol.asyncDispose]());

  async function restore(backup: string) {
    await layOut(machine, PROJECT);
    return machine.root
      .sh(`rm -r /srv/backup; cp -a /mnt/${backup} /srv/backup; cd /srv/backup; tar -C packed -cf packed.tar .; rm -r packed
cd /srv/shop; swarm-drill restore shop --yes`);
  }

  test('expired keys, unlogged tables and a purge at start are no loss', async () => {
    const { exitCode, said } = await restore('good');
    // Postgres empties its unlogged tables only after a crash, so this is a copy of a paused server, which is never proven.
    expect(exitCode, said).toBe(2);
    expect(said.match(/^ {2}unproven +.{50}/gm), said).toEqual([
      expect.stringContaining('db: the files are not those of a running server'),
    ]);
    expect(said).toMatch(/^ {2}pass +no database, table or row is missing/m);
  });

  test('a missing database and view, missing keys, a truncated file and a single row in a missing WAL are losses', async () => {
    const { exitCode, said } = await restore('bad');
    expect(exitCode, said).toBe(1);
    const report = await machine.root.ok('cat /srv/shop/reports/restores/*-shop/report.json');
    const { checks } = JSON.parse(report) as { checks: CheckResult[] };
    const losses = faultsOf(checks.find(({ name }) => name.startsWith('no database,')));
    expect(losses).toContainEqual(
      like({ code: 'production-database-missing', params: { database: 'wiki' } }),
    );
    expect(losses).toContainEqual(
      like({ code: 'production-definition-missing', subject: 'db', params: { definition: 'view sales' } }),
    );
    for (const name of ['keys in db0', 'media_notes', 'own_notes', 'letters'])
      expect(JSON.stringify(losses.map(({ subject, params }) => [subject, params]))).toContain(name);
  });
});
