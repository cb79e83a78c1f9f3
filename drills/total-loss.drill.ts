// Every node is lost with its disk, at the same moment. What is left is the off-site backup: swarm state, a dump of the database, and the
// files.
//
// The recovery restores the swarm on one new manager, joins the other nodes, and restores the data. A service may start only when its volume
// is ready: if it starts too early, it creates an empty volume and looks healthy. So the drill compares every row and every file.
import { baselines, checks, disasters, drill, methods, minutes } from 'swarm-drill';
import { ledger } from '../fixtures/ledger/ledger.ts';

const archive = methods.volumeArchive();

export default drill('total loss: the sample application is restored from the off-site backup', {
  tags: ['smoke', 'nightly'],
  topology: { managers: 3, workers: 2 },
  images: ledger.images,
  failure: 'loss of every node',
  objectives: { rto: minutes(2), rpo: minutes(5) },
  continuousWrites: true,

  async seed({ swarm, seed, size }) {
    const shop = await ledger.deploy(swarm, { seed, size });
    return { app: shop, shop };
  },

  async baseline({ swarm, seeded: { shop } }) {
    return { mounted: await baselines.mountedFiles(swarm), contents: await shop.contents() };
  },

  async backup({ swarm, vault, seeded: { shop } }) {
    const [state, dump, files] = await Promise.all([
      vault.keep(methods.swarmState(), swarm),
      vault.keep(methods.postgresDump(), shop.database),
      vault.keep(archive, await shop.files()),
    ]);
    return { state, dump, files };
  },

  drift: ({ write }) => write(20),

  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),

  async restore({ site, kept }) {
    const swarm = await kept.state.restoreInto({ site, join: { managers: 2, workers: 2 } });
    const shop = await ledger.restoreInto(swarm, kept);
    return { swarm, shop, app: shop };
  },

  verify: ({ restored: { swarm, shop }, baseline }) => [
    checks.managersReachable(swarm, 3),
    checks.tasksRunning(swarm),
    checks.inventoryMatches(swarm, baseline.inventory),
    checks.mountedFilesMatch(swarm, baseline.mounted),
    ...shop.checks(baseline.contents, { loses: archive.loses }),
    checks.routingMeshAnswers(swarm, ledger.meshPort),
    checks.survivesLeaderLoss(swarm),
  ],
});
