// A user's stack as a workload: what its checks see after a service has moved, and whole drills of it.
import { expect, inject, test } from 'vitest';
import { disasters, drill, methods, operator, recoveries, stack } from '../../src/index.ts';
import { runCheck } from '../../src/drill/run-check.ts';
import type { DeployedStacks } from '../../src/index.ts';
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

/** Changes the database as its owner. */
const sql = (on: DeployedStacks, text: string): Promise<string> =>
  on.swarm.execInTask('shop_db', ['psql', '-XAtqU', 'shop', '-v', 'ON_ERROR_STOP=1'], { input: text });
const inUploads = (on: DeployedStacks, script: string): Promise<string> =>
  on.swarm.execInTask('shop_web', ['sh', '-euc', `cd /uploads; ${script}`]);

async function fill(on: DeployedStacks): Promise<void> {
  await sql(on, SCHEMA);
  await inUploads(on, 'mkdir 2026; echo a picture >2026/tulip.jpg; echo another >2026/crocus.jpg');
}

type Baseline = Parameters<DeployedStacks['checks']>[0];

/** Returns what each check found that did not pass: its findings, or its texts if they have no code. */
async function failures(on: DeployedStacks, before: Baseline): Promise<Record<string, readonly unknown[]>> {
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

test('sees that a service was moved to a node without its data', async () => {
  await using scope = new Scope();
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

test('comes back from swarm state and a dump, but not without its volume', async () => {
  const shop = await stack({ shop: '../fixtures/shop/shop.yml' }, { env });
  const { plan } = drill('the shop comes back', {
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
      return { swarm, app: await shop.restoreInto(swarm, { databases: { db: kept.db }, volumes: {} }) };
    },
    verify: ({ restored, baseline: before }) => restored.app.checks(before),
  });
  const report = await outcome(() => plan);
  expect(failedChecks(report)).toEqual(['uploads: files match']);
  expect(report.verdict).toBe('not-recovered');
  expect(report.actual).toMatchObject({ lostWrites: 6, acknowledgedWrites: 17 });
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
