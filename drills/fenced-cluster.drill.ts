// A manager is lost, and its backup is restored while the other managers of the old cluster still run. Now there are two clusters with one
// identity: workers follow the one that answers first, and both accept changes.
//
// The recovery fences the old managers before the restore: it stops them for good. The worker that is left is told to forget them, and
// finds the restored manager at the address that it knows.
//
// https://github.com/moby/swarmkit/issues/2539
import { checks, disasters, drill, methods, minutes, recoveries } from 'swarm-drill';
import { onlyOneCluster } from '../fixtures/old-cluster.ts';
import { Notes, notes } from '../fixtures/notes/notes.ts';

export default drill('old cluster alive: its managers are fenced before the backup is restored', {
  failure: 'restore next to a cluster that is alive',
  topology: { managers: 3, workers: 1 },
  images: notes.images,
  objectives: { rto: minutes(2) },
  recoveryPoint: 'latest',

  async seed({ swarm, seed, size }) {
    const pad = await notes.deploy(swarm, { seed, size });
    return { app: pad, pad };
  },
  async baseline({ seeded: { pad } }) {
    return { contents: await pad.contents() };
  },
  backup: async ({ swarm, vault, seeded: { pad } }) => ({
    state: await vault.keep(methods.swarmState(), swarm),
    files: await vault.keep(methods.volumeArchive(), await pad.volume()),
  }),
  drift: ({ write }) => write(5),
  // The one that was backed up: the restored manager gets its address.
  disaster: async ({ swarm }) => disasters.destroyNodes(swarm, await swarm.manager()),
  async restore({ site, kept, survivors }) {
    const old = survivors.managers;
    await recoveries.fenceNodes(old);
    const swarm = await kept.state.restoreInto(site);
    await recoveries.reconnectNodes(swarm, survivors.workers);
    await swarm.converged();
    const pad = new Notes(swarm);
    return { swarm, pad, app: pad, old };
  },
  verify: ({ restored: { swarm, pad, old }, baseline }) => [
    onlyOneCluster(swarm, old),
    checks.nodesActive(swarm),
    checks.tasksRunning(swarm),
    ...pad.checks(baseline.contents),
  ],
});
