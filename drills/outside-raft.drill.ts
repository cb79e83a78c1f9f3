// Every node is lost, and with it what swarm state does not contain: a local bridge network, a container outside of the swarm, daemon.json,
// and a directory of the host that a service mounts. A comparison of what raft has does not notice that they are missing.
//
// They were backed up by hand. The recovery restores them before the service may start.
//
// https://docs.docker.com/engine/swarm/admin_guide/
import { checks, disasters, drill, methods, seconds, type Swarm } from 'swarm-drill';
import { hostByHand, type HostSetup } from '../fixtures/by-hand/host.ts';
import { notes } from '../fixtures/notes/notes.ts';

const ASSETS = '/srv/assets';
const DAEMON = '/etc/docker/daemon.json';

const LABEL = 'rack=a4';

const setup = (swarm: Swarm): HostSetup => ({
  paths: [ASSETS, DAEMON],
  commands: [
    // The engine reads daemon.json when it starts, and at this signal.
    ['sh', '-c', 'kill -HUP "$(cat /run/docker.pid)"'],
    [
      'docker',
      'network',
      'create',
      '--driver',
      'bridge',
      '--opt',
      'com.docker.network.driver.mtu=1400',
      'office',
    ],
    [
      ...['docker', 'run', '--detach', '--name', 'proxy', '--network', 'office', '--restart', 'always'],
      ...[swarm.imageOf('tools'), 'sleep', 'infinity'],
    ],
  ],
});

export default drill('outside of raft: networks, containers and files of the host are restored', {
  topology: { managers: 1, workers: 0 },
  images: notes.images,
  objectives: { rto: seconds(90), rpo: seconds(90) },

  async seed({ swarm, seed, size }) {
    const [node] = swarm.nodes;
    const files = `mkdir -p ${ASSETS} /etc/docker && echo logo >${ASSETS}/logo && echo '{ "labels": ["${LABEL}"] }' >${DAEMON}`;
    await node?.exec(['sh', '-c', files]);
    for (const argv of setup(swarm).commands) await node?.exec(argv);
    const pad = await notes.deploy(swarm, {
      seed,
      size,
      changes: [[`volumes: ['notes:/srv/notes']`, `volumes: ['notes:/srv/notes', '${ASSETS}:${ASSETS}:ro']`]],
    });
    return { app: pad, pad };
  },
  baseline: async ({ seeded: { pad } }) => ({ contents: await pad.contents() }),
  async backup({ swarm, vault, seeded: { pad } }) {
    const node = await swarm.nodeOf(pad.service);
    return {
      state: await vault.keep(methods.swarmState(), swarm),
      files: await vault.keep(methods.volumeArchive(), await pad.volume()),
      host: await vault.keep(hostByHand(setup(swarm)), node),
    };
  },
  drift: ({ write }) => write(5),
  disaster: ({ swarm }) => disasters.destroyAllNodes(swarm),
  async restore({ site, kept }) {
    const swarm = await kept.state.restoreInto(site);
    for (const node of swarm.nodes) await kept.host.restoreInto(node);
    const pad = await notes.restoreInto(swarm, kept);
    return { swarm, pad, app: pad };
  },
  verify: ({ restored: { swarm, pad }, baseline }) => [
    {
      name: 'mounted directory has its files',
      required: true,
      doesNotProve: 'that other hosts have theirs',
      covers: ['bind-mount sources'],
      async observe() {
        // A missing file is a difference, not an error of the check.
        const read = `cat ${ASSETS}/logo || true`;
        const found = (await swarm.execInTask(pad.service, ['sh', '-c', read])).trim();
        return {
          compared: 1,
          differences: found === 'logo' ? [] : [`${ASSETS}/logo: expected "logo", got "${found}"`],
        };
      },
    },
    {
      name: 'engine has its settings',
      required: true,
      doesNotProve: 'that every setting is in effect: some are read only when the engine starts',
      covers: [],
      async observe() {
        const { engine } = await swarm.manager();
        const { Labels } = await engine.info();
        const found = (Labels ?? []).join(', ');
        return {
          compared: 1,
          differences:
            found === LABEL ? [] : [`labels of the engine: expected ${LABEL}, got ${found || 'none'}`],
        };
      },
    },
    checks.tasksRunning(swarm),
    checks.inventoryMatches(swarm, baseline.inventory),
    ...pad.checks(baseline.contents),
  ],
});
