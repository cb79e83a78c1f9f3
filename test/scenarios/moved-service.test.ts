// Last night's dump and today's files of a shop whose worker is lost: Swarm has started the shop on another node, on empty volumes. People
// who restore the files where they were, and don't stop the service, get an empty shop that runs.
import { expect, inject, test } from 'vitest';
import { checks, disasters, drill, methods, recoveries, stack } from 'swarm-drill';
import { outcome, resultOf } from '../support/control.ts';

const { images } = inject('lab');
const reference = (role: string): string => images.find((image) => image.role === role)?.reference ?? '';
const env = { DB_IMAGE: reference('postgres'), WEB_IMAGE: reference('tools') };
const shop = await stack({ shop: '../fixtures/shop/shop.yml' }, { env, dataOn: 'worker' });

const NOT_BACK = ['uploads: files match', 'inventory matches'];

/** A drill that is green as long as the uploads don't come back. */
const rehearsal = () =>
  drill('the uploads are on a node without their service', {
    topology: shop.topology,
    objectives: {},
    async seed({ swarm }) {
      const app = await shop.deploy(swarm);
      await app.run('db', 'psql -U shop -c "CREATE TABLE orders AS SELECT generate_series(1, 1000) AS id"');
      await app.run('web', 'echo "a picture" >/uploads/tulip.jpg');
      return app;
    },
    baseline: ({ seeded }) => seeded.contents(),
    async backup({ vault, seeded }) {
      const db = await vault.keep(methods.postgresDump(), await seeded.database('db'));
      await seeded.run('web', 'echo "another picture" >/uploads/rose.jpg');
      await seeded.run('db', 'psql -U shop -c "DELETE FROM orders"');
      const today = await seeded.contents();
      return { db, today, uploads: await vault.keep(methods.volumeArchive(), seeded.volume('uploads')) };
    },
    drift: ({ write }) => write(1),
    disaster: ({ swarm }) => disasters.destroyNodes(swarm, 'worker-1'),
    async restore({ survivors, kept: { db, uploads } }) {
      await recoveries.replaceLostNodes(survivors);
      const app = shop.on(survivors);
      await uploads.restoreInto(app.volume('uploads'));
      await db.restoreInto(await app.database('db'));
      return app;
    },
    verify: ({ restored, baseline, recorded: { today } }) =>
      checks.mustDiffer(restored.checks({ ...baseline, volumes: today.volumes }), NOT_BACK),
  }).plan;

test('a drill that shows the trap is green, and compares with what was there at each backup', async () => {
  const report = await outcome(rehearsal);
  expect(report.checks.filter(({ result }) => result !== 'pass')).toEqual([]);
  expect(resultOf(report, 'uploads: files match (must differ)').detail).toMatch(
    /differ, as they have to; first: rose\.jpg is missing/,
  );
  expect(report.verdict, report.reason).toBe('recovered');
});
