// The only manager is lost with its disk. The worker still runs, with its tasks and their data.
//
// The recovery restores the manager's state at the old address, because the worker looks for its manager there. Cluster and nodes keep their
// ids, and no write is lost.
//
// https://github.com/docker/docs/issues/7931
import { baselines, checks, disasters, drill, methods, recoveries, seconds } from 'swarm-drill';
import { Notes, notes } from '../fixtures/notes/notes.ts';

export default drill('manager disk lost: the worker rejoins the restored manager', {
  topology: { managers: 1, workers: 1 },
  images: notes.images,
  objectives: { rto: seconds(60), rpo: seconds(1) },
  recoveryPoint: 'latest',

  async seed({ swarm, seed, size }) {
    const pad = await notes.deploy(swarm, { seed, size });
    return { app: pad, pad };
  },
  async baseline({ swarm, seeded: { pad } }) {
    return {
      identity: await baselines.identity(swarm),
      mounted: await baselines.mountedFiles(swarm),
      contents: await pad.contents(),
    };
  },
  backup: async ({ swarm, vault }) => ({ state: await vault.keep(methods.swarmState(), swarm) }),
  drift: ({ write }) => write(5),
  disaster: ({ swarm }) => disasters.destroyNodes(swarm, swarm.managers),
  async restore({ site, kept, survivors }) {
    const swarm = await kept.state.restoreInto(site);
    await recoveries.reconnectNodes(swarm, survivors.nodes);
    await swarm.converged();
    const pad = new Notes(swarm);
    return { swarm, pad, app: pad };
  },
  verify: ({ restored: { swarm, pad }, baseline }) => [
    checks.managersReachable(swarm, 1),
    checks.identityMatches(swarm, baseline.identity),
    // What `docker service ls` counts is what raft remembers; this asks the nodes.
    checks.tasksRunning(swarm),
    checks.inventoryMatches(swarm, baseline.inventory),
    ...pad.checks(baseline.contents),
    checks.newTaskHasItsFiles(swarm, pad.service, baseline.mounted),
  ],
});
