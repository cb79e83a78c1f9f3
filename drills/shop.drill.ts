// The only node of a small shop is lost, with its orders and its pictures. This is the first drill of the tutorial: copy it to write your own.
import { disasters, drill, methods, minutes, stack } from 'swarm-drill';

const shop = await stack({ shop: '../fixtures/shop/shop.yml' });

export default drill('the shop comes back after its only node is lost', {
  objectives: { rto: minutes(5), rpo: minutes(5) },

  async seed({ swarm }) {
    const app = await shop.deploy(swarm);
    await app.run('db', 'psql -U shop -c "CREATE TABLE orders AS SELECT generate_series(1, 1000) AS id"');
    await app.run('web', 'echo "a picture" >/uploads/tulip.jpg');
    return app;
  },
  baseline: ({ seeded }) => seeded.contents(),
  backup: async ({ swarm, vault, seeded }) => ({
    state: await vault.keep(methods.swarmState(), swarm),
    db: await vault.keep(methods.postgresDump(), await seeded.database('db')),
    uploads: await vault.keep(methods.volumeArchive(), seeded.volume('uploads')),
  }),
  drift: ({ write }) => write(5),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  restore: async ({ site, kept: { state, db, uploads } }) =>
    shop.restoreInto(await state.restoreInto(site), { databases: { db }, volumes: { uploads } }),
  verify: ({ restored, baseline }) => restored.checks(baseline),
});
