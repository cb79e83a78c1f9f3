// Drills of a user's own stacks and backups, as users of 0.5.0 write them.
// This must compile. Change it only by a step of CHANGELOG.md.
import {
  backupDrill,
  checks,
  type DeployedStacks,
  disasters,
  drill,
  methods,
  minutes,
  stack,
  type StackData,
  type StackOptions,
  type StackWorkload,
  type Swarm,
} from 'swarm-drill';
import {
  compareMariadb,
  type LoadedDump,
  loadMariadbDump,
  type LoadOptions,
  mariadbImage,
  type MariadbObjects,
  type MariadbQuery,
  mariadbQuery,
  type MariadbService,
  mysqlImage,
  type NamedImage,
  operatorCommand,
  postgresImage,
  readMariadbObjects,
  step,
  valkeyImage,
} from 'swarm-drill/workload';

const swarmFile = {
  identity: '../ops/age.key',
  passphrase: '../ops/passphrase',
  'unlock-key': '../ops/unlock',
};

/** Every field, store, database and expectation. */
export const everyField = backupDrill({
  title: 'the shop comes back from its backups',
  tags: ['smoke', 'nightly', 'weekly'],
  stack: { shop: '../deploy/shop.yml', wiki: ['../deploy/wiki.yml', '../deploy/wiki.production.yml'] },
  env: { VERSION: '1.4', PORT: 8080, DEBUG: false },
  secrets: {
    password: { command: 'pass show shop' },
    token: { file: '../ops/token' },
    key: { env: 'SHOP_KEY' },
  },
  configs: { motd: { file: '../ops/motd' } },
  images: ['../images.tar'],
  from: { restic: '/backup', env: '../ops/backup.env', host: 'node-1', tags: ['nightly'], fetch: 'true' },
  swarm: { state: '/swarm-*.age', ...swarmFile, from: { directory: '../state' } },
  restore: {
    db: { postgres: '/dumps/shop-*.dump', roles: '/dumps/roles.sql', database: 'shop' },
    wiki: { mariadb: '/wiki.sql', database: 'wiki', from: { borg: '/borg', host: 'node-1' } },
    crm: { mysql: '/crm.sql', from: { archives: '/archives/crm-*.tar.gz', key: '../ops/age.key' } },
    web: { sqlite: '/web.db', at: '/data/web.db', from: { archives: '/web', 'passphrase-file': '../ops/p' } },
    sessions: { valkey: '/sessions.rdb' },
    queue: { redis: '/queue.rdb' },
    uploads: { files: '/volumes/shop_uploads/_data' },
    cache: { empty: 'rebuilt at start' },
  },
  expect: [
    { sql: 'select count(*) from orders', in: 'db', database: 'shop', 'at-least': 20_000, 'at-most': 1e6 },
    { sql: 'select max(at) from orders', 'not-older-than': '26h' },
    { http: ':8080/', status: 200, contains: 'Welcome' },
    { files: 'uploads/2026/*.jpg', equals: 12 },
    { command: ['shop', 'check'], in: 'web' },
    { command: 'shop version', in: 'web', contains: '1.4', equals: '1.4' },
    { tcp: ':5432' },
  ],
  'leave-out': { backup: 'it would write into the store of production' },
  nodes: { managers: 1, workers: 2 },
  rto: '4h',
  rpo: 93_600,
});
export const onlySwarm = backupDrill({
  stack: { shop: '../deploy/shop.yml' },
  from: { 'swarm-state': '/backup/swarm-*.age', ...swarmFile },
  env: ['../ops/shop.env'],
});

const options: StackOptions = {
  env: '../ops/shop.env',
  secrets: { password: { file: '../ops/password' } },
  configs: { motd: { file: '../ops/motd' } },
  images: '../images.tar',
  'leave-out': { backup: 'it would write into the store of production' },
  write: { in: 'db', command: `psql -c "INSERT INTO orders (name) VALUES ('$ID')"` },
  read: { in: 'db', command: ['psql', '-c', 'SELECT name FROM orders'] },
  dataOn: 'worker',
};
const shop: StackWorkload = await stack({ shop: '../deploy/shop.yml' }, options);

export const rehearsal = drill('the shop comes back after its only node is lost', {
  topology: shop.topology,
  images: [...shop.images, mariadbImage, mysqlImage, postgresImage, valkeyImage],
  objectives: { rto: minutes(5) },

  async seed({ swarm }) {
    const app: DeployedStacks = await shop.deploy(swarm);
    await app.run('db', 'psql -c "CREATE TABLE orders (name text)"');
    await app.run('web', ['tee', '/uploads/tulip.txt'], { input: 'a tulip' });
    return app;
  },
  baseline: ({ seeded }) => seeded.contents({ uploads: ['tmp'] }),
  backup: async ({ swarm, vault, seeded }) => ({
    state: await vault.keep(methods.swarmState(), swarm),
    db: await vault.keep(methods.postgresDump(), await seeded.database('db')),
    wiki: await vault.keep(methods.mariadbDump(), await seeded.database('wiki')),
    uploads: await vault.keep(methods.volumeArchive(), seeded.volume('uploads')),
  }),
  drift: ({ write }) => write(5),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  async restore({ site, kept: { state, db, wiki, uploads } }) {
    const data: StackData = { databases: { db, wiki }, volumes: { uploads } };
    return shop.restoreInto(await state.restoreInto(site), data);
  },
  verify: ({ restored, baseline }) => [
    ...restored.checks(baseline, { loses: ['mtime'] }),
    checks.tasksRunning(restored.swarm),
  ],
});

/** On the nodes that survived. */
export const ordersIn = async (survivors: Swarm, ids: readonly string[]): Promise<readonly string[]> => {
  const app = shop.on(survivors);
  await app.write('order-1');
  return app.service('db').image === '' ? [] : app.present(ids);
};

/** Loads a dump of the wiki into its server, and compares that with what it was. */
export async function loadWiki(
  swarm: Swarm,
  dump: Parameters<typeof loadMariadbDump>[1],
  before: MariadbObjects,
): Promise<readonly string[]> {
  const service: MariadbService = { swarm, service: 'shop_wiki', user: 'wiki', database: 'wiki' };
  const into: LoadOptions = { database: 'wiki' };
  const loaded: LoadedDump = await step(
    'load the wiki',
    () => loadMariadbDump(service, dump, into),
    operatorCommand(await swarm.manager(), 'mariadb wiki <wiki.sql'),
  );
  const query: MariadbQuery = await mariadbQuery(service);
  const now = await readMariadbObjects(query, loaded.database, { own: /swarm_drill/ });
  const { schema, grants, rows } = compareMariadb(before, now);
  return loaded.isKnownComplete && loaded.rows > 0 ? [...schema, ...grants, ...rows] : loaded.databases;
}

export const named: NamedImage = { name: 'registry.example.com/shop/web:1.4', archives: ['/images.tar'] };
