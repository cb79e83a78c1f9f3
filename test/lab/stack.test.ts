// A user's stack as a workload: what its checks see on a swarm of one node, and a whole drill of it.
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { disasters, drill, methods, operator, recoveries, stack } from '../../src/index.ts';
import { runCheck } from '../../src/drill/run-check.ts';
import type { DeployedStacks, StackWorkload } from '../../src/index.ts';
import { Scope } from '../../src/support/scope.ts';
import { Site } from '../../src/lab/swarm/site.ts';
import { Swarm } from '../../src/lab/swarm/swarm.ts';
import { outcome } from '../support/control.ts';
import { failedChecks } from '../support/scenario.ts';

const SCHEMA = `
  CREATE ROLE reporting;
  CREATE TABLE orders (id serial PRIMARY KEY, buyer text NOT NULL, total numeric);
  CREATE INDEX orders_of ON orders (buyer);
  GRANT SELECT ON orders TO reporting;
  INSERT INTO orders (buyer, total) SELECT 'buyer ' || n, n FROM generate_series(1, 500) AS n;`;

const { images } = inject('lab');
const reference = (role: string): string => images.find((image) => image.role === role)?.reference ?? '';
/** Values for the compose files. */
const env = { DB_IMAGE: reference('postgres'), WEB_IMAGE: reference('tools') };

const scope = new Scope();
let shop: StackWorkload;
let app: DeployedStacks;
let baseline: Parameters<DeployedStacks['checks']>[0];

/** Changes the database as its owner. */
const sql = (on: DeployedStacks, text: string): Promise<string> =>
  on.swarm.execInTask('shop_db', ['psql', '-XAtqU', 'shop', '-v', 'ON_ERROR_STOP=1'], { input: text });
const inUploads = (on: DeployedStacks, script: string): Promise<string> =>
  on.swarm.execInTask('shop_web', ['sh', '-euc', `cd /uploads; ${script}`]);

async function fill(on: DeployedStacks): Promise<void> {
  await sql(on, SCHEMA);
  await inUploads(on, 'mkdir 2026; echo a picture >2026/tulip.jpg; echo another >2026/crocus.jpg');
}

beforeAll(async () => {
  shop = await stack({ shop: '../fixtures/shop/shop.yml' }, { env });
  const site = await Site.open({
    lab: inject('lab'),
    run: `stack-test-${process.pid}`,
    drill: 'stack',
    scope,
  });
  app = await shop.deploy(await Swarm.start(site, shop.topology));
  await fill(app);
  baseline = { ...(await app.contents()), inventory: await app.swarm.inventory() };
});
afterAll(() => scope[Symbol.asyncDispose]());

/** Returns what each check found that did not pass: its findings, or its texts if they have no code. */
async function failures(on = app, before = baseline): Promise<Record<string, readonly unknown[]>> {
  const results = await Promise.all(on.checks(before, { strict: true }).map((check) => runCheck(check)));
  return Object.fromEntries(
    results
      .filter(({ result }) => result !== 'pass')
      .map(({ name, reasons, differences, detail }) => [
        name,
        reasons ?? (differences.length > 0 ? differences : [detail]),
      ]),
  );
}

const missing = (entry: string): unknown =>
  expect.objectContaining({ code: 'entry-missing', params: { entry, within: 0 } });

test('keeps its own records, and compares everything else', async () => {
  const ids = Array.from({ length: 17 }, (_, index) => `late-${String(index).padStart(16, '0')}`);
  for (const id of ids) await app.write(id);
  expect(await app.present([...ids, 'late-never'])).toEqual(ids);
  expect(await failures()).toEqual({});
});

test.for([
  {
    what: 'a row was changed',
    damage: () => sql(app, 'UPDATE orders SET total = 0 WHERE id = 7'),
    repair: () => sql(app, 'UPDATE orders SET total = 7 WHERE id = 7'),
    found: { 'db: rows match': [{ code: 'rows-changed', params: { table: 'orders', rows: 1, of: 500 } }] },
  },
  {
    what: 'an index is missing',
    damage: () => sql(app, 'DROP INDEX orders_of'),
    repair: () => sql(app, 'CREATE INDEX orders_of ON orders (buyer)'),
    found: { 'db: schema matches': [{ code: 'definition-missing', params: { name: 'index orders_of' } }] },
  },
  {
    what: 'a role is missing',
    damage: () => sql(app, 'DROP OWNED BY reporting; DROP ROLE reporting'),
    repair: () => sql(app, 'CREATE ROLE reporting; GRANT SELECT ON orders TO reporting'),
    found: {
      'db: roles and grants match': [
        { code: 'grants-changed', params: { names: expect.arrayContaining(['role reporting']) } },
      ],
    },
  },
  {
    what: 'a file is missing',
    damage: () => inUploads(app, 'cp -a . /tmp/kept; rm 2026/tulip.jpg'),
    repair: () => inUploads(app, 'cp -a /tmp/kept/. .'),
    found: { 'uploads: files match': expect.arrayContaining([missing('2026/tulip.jpg')]) },
  },
] as const)('sees that $what', async ({ damage, repair, found }) => {
  await damage();
  const seen = await failures();
  expect(Object.keys(seen)).toEqual(Object.keys(found));
  expect(seen).toMatchObject(found);
  await repair();
  expect(await failures()).toEqual({});
});

test('sees that a service has another secret', async () => {
  const { engine } = await app.swarm.manager();
  await engine.secrets.create({ Name: 'other', Data: Buffer.from('other').toString('base64') });
  const change = ['--secret-rm', 'shop_db_password', '--secret-add', 'source=other,target=db_password'];
  const manager = await app.swarm.manager();
  await manager.exec(['docker', 'service', 'update', '--detach', '--quiet', ...change, 'shop_web']);
  await app.swarm.converged();
  const found = await failures();
  expect(found['mounted files match']).toMatchObject([
    { code: 'mounted-file-changed', subject: '/run/secrets/db_password in web' },
  ]);
  expect(found['inventory matches']).toBeDefined();
});

test('sees that a service was moved to a node without its data', async () => {
  const gallery = await stack({ gallery: '../fixtures/shop/gallery.yml' }, { env });
  const site = await Site.open({
    lab: inject('lab'),
    run: `moved-test-${process.pid}`,
    drill: 'moved',
    scope,
  });
  const swarm = await Swarm.start(site, { ...gallery.topology, workers: 2 });
  const deployed = await gallery.deploy(swarm);
  await deployed.run('web', 'echo "a picture" >/uploads/tulip.jpg');
  const before = { ...(await deployed.contents()), inventory: await swarm.inventory() };
  const home = await swarm.nodeOf('gallery_web');
  const observed = () => failures(deployed, before);
  expect(await observed()).toEqual({});

  // As for a restart of the node: the service stays where it went.
  await operator.drainNode(swarm, home.name);
  await swarm.converged();
  await operator.activateNode(swarm, home.name);
  await swarm.converged();
  expect(await observed()).toEqual({
    'uploads: files match': expect.arrayContaining([missing('tulip.jpg')]),
    'inventory matches': [
      expect.objectContaining({
        code: 'inventory-object-unexpected',
        subject: expect.stringContaining('uploads'),
      }),
    ],
  });
  const [service] = await (await swarm.manager()).engine.services.list();
  expect(service?.Spec.TaskTemplate.Placement?.Constraints).toEqual(['node.role == worker']);
});

/** A drill as a user writes it. @param uploads whether the archive of the volume is restored */
const rehearsal = ({ uploads }: { readonly uploads: boolean }) =>
  drill('the shop comes back', {
    topology: shop.topology,
    objectives: {},
    async seed({ swarm }) {
      const deployed = await shop.deploy(swarm);
      await fill(deployed);
      return { app: deployed };
    },
    baseline: ({ seeded }) => seeded.app.contents(),
    backup: async ({ swarm, vault, seeded }) => ({
      state: await vault.keep(methods.swarmState(), swarm),
      db: await vault.keep(methods.postgresDump(), await seeded.app.database('db')),
      uploads: await vault.keep(methods.volumeArchive(), seeded.app.volume('uploads')),
    }),
    drift: ({ write }) => write(5),
    disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
    async restore({ site, kept }) {
      const swarm = await kept.state.restoreInto(site);
      const volumes = uploads ? { uploads: kept.uploads } : {};
      return { swarm, app: await shop.restoreInto(swarm, { databases: { db: kept.db }, volumes }) };
    },
    verify: ({ restored, baseline: before }) => restored.app.checks(before),
  }).plan;

test('comes back from swarm state, a dump and an archive', async () => {
  const report = await outcome(() => rehearsal({ uploads: true }));
  expect(report.checks.filter(({ result }) => result !== 'pass')).toEqual([]);
  expect(report.verdict).toBe('recovered');
  expect(report.actual).toMatchObject({ lostWrites: 6, acknowledgedWrites: 17 });
});

test('does not come back without its volume', async () => {
  const report = await outcome(() => rehearsal({ uploads: false }));
  expect(failedChecks(report)).toEqual(['uploads: files match']);
  expect(report.verdict).toBe('not-recovered');
});

test('comes back when only the node with its data is lost', async () => {
  const onWorker = await stack({ shop: '../fixtures/shop/shop.yml' }, { env, dataOn: 'worker' });
  const { plan } = drill('the shop comes back after its worker is lost', {
    topology: onWorker.topology,
    objectives: {},
    async seed({ swarm }) {
      const deployed = await onWorker.deploy(swarm);
      await fill(deployed);
      return { app: deployed };
    },
    baseline: ({ seeded }) => seeded.app.contents(),
    backup: async ({ vault, seeded }) => ({
      db: await vault.keep(methods.postgresDump(), await seeded.app.database('db')),
      uploads: await vault.keep(methods.volumeArchive(), seeded.app.volume('uploads')),
    }),
    drift: ({ write }) => write(5),
    disaster: ({ swarm }) => disasters.destroyNodes(swarm, 'worker-1'),
    async restore({ survivors, kept: { db, uploads } }) {
      await recoveries.replaceLostNodes(survivors);
      return onWorker.restoreInto(survivors, { databases: { db }, volumes: { uploads } });
    },
    verify: ({ restored, baseline: before }) => restored.checks(before),
  });
  const report = await outcome(() => plan);
  expect(report.checks.filter(({ result }) => result !== 'pass')).toEqual([]);
  expect(report).toMatchObject({ failure: null, verdict: 'recovered' });
});
