// Two nodes are lost. The restored service has a virtual IP and a port of the routing mesh, which only a kernel with IPVS can serve.
import { type Check, checks, disasters, drill, methods, seconds, type Swarm } from 'swarm-drill';
import type { StackChange } from '../../fixtures/compose.ts';
import { notes } from '../../fixtures/notes/notes.ts';
import { readersReachNotes } from '../../fixtures/notes/readers.ts';
import { WITH_READERS } from '../../fixtures/notes/variants.ts';

const PORT = 8071;
const THROUGH_IPVS: readonly StackChange[] = [
  ['mode: host }]', `mode: host }, { target: 8070, published: ${PORT} }]`],
  ['      endpoint_mode: dnsrr\n', ''],
];

/** The control: the same check, after the manager has lost the rule that leads into the mesh. */
function meshWithoutRule(swarm: Swarm): Check {
  const check = checks.routingMeshAnswers(swarm, PORT);
  return {
    ...check,
    name: 'broken mesh',
    disrupts: true,
    async observe() {
      await swarm.node('manager-1').exec(['iptables', '-t', 'nat', '-F', 'DOCKER-INGRESS']);
      return check.observe();
    },
  };
}

export default drill('routing mesh: every node of the restored swarm answers', {
  topology: { managers: 1, workers: 1 },
  images: notes.images,
  // Too short for the guest: the test gives another with --rto.
  objectives: { rto: seconds(5) },

  async seed({ swarm, seed, size }) {
    const pad = await notes.deploy(swarm, { seed, size, changes: [...THROUGH_IPVS, ...WITH_READERS] });
    return { app: pad, pad };
  },
  baseline: async ({ seeded: { pad } }) => ({ contents: await pad.contents() }),
  backup: async ({ swarm, vault, seeded: { pad } }) => ({
    state: await vault.keep(methods.swarmState(), swarm),
    files: await vault.keep(methods.volumeArchive(), await pad.volume()),
  }),
  drift: ({ write }) => write(2),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  async restore({ site, kept }) {
    const swarm = await kept.state.restoreInto({ site, join: { workers: 1 } });
    const pad = await notes.restoreInto(swarm, kept);
    return { swarm, pad, app: pad };
  },
  verify: ({ restored: { swarm, pad }, baseline }) => [
    checks.tasksRunning(swarm),
    checks.routingMeshAnswers(swarm, PORT),
    readersReachNotes(swarm, baseline.contents.length),
    ...pad.checks(baseline.contents),
    ...checks.mustDiffer([meshWithoutRule(swarm)], ['broken mesh']),
  ],
});
