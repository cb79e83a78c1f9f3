// `swarm restore` of swarm files that released versions wrote, on a new machine with the address of the lost manager.
import { afterAll, afterEach, beforeAll, describe, expect, inject, test } from 'vitest';
import { connect } from '../../../src/lab/engine/connect.ts';
import { ignoreNotFound } from '../../../src/lab/engine/errors.ts';
import { Scope } from '../../../src/support/scope.ts';
import type { Node } from '../../../src/lab/swarm/node/node.ts';
import { Site } from '../../../src/lab/swarm/site.ts';
import { Swarm } from '../../../src/lab/swarm/swarm.ts';
import { released, WITH_SWARM_FILE } from '../../support/released.ts';
import {
  type Outcome,
  containerOf,
  onNode,
  outcomeOf,
  program,
  servicesOf,
  startService,
} from '../../support/swarm-backup-stage.ts';

const ADDRESS = '172.30.77.11';
/** That of the service `web`. */
const IMAGE = 'swarm-drill/tools:d34bcbe57fab6d73';

const scope = new Scope();
let site: Site;
let node: Node;
let swarm: Swarm;
/** The lost manager was in this one. */
let network: string;
beforeAll(async () => {
  const lab = inject('lab');
  const { networks } = connect(lab.host);
  site = await Site.open({ lab, run: `test-${process.pid}`, drill: 'released', scope });
  network = `${site.network}-lost`;
  scope.defer('remove the network of the lost manager', () => ignoreNotFound(networks.remove(network)));
  const IPAM = { Config: [{ Subnet: '172.30.77.0/24' }] };
  await networks.create({ Name: network, Driver: 'bridge', Internal: true, Labels: site.labels, IPAM });
  node = await site.startNode({ name: 'manager-1', role: 'manager' });
  // Before its network.
  scope.defer('remove the manager', () => node.destroy());
  swarm = new Swarm(site, [node]);
  await node.exec(['docker', 'tag', swarm.imageOf('tools'), IMAGE]);
});
afterAll(() => scope[Symbol.asyncDispose]());

const restore = (commit: string): Promise<Outcome> =>
  outcomeOf(
    program([
      ...['restore', ...onNode(site, node.volume), '--input', released(`${commit}/swarm.age`)],
      ...['--identity-file', released('identity.txt')],
    ]),
  );

test.for(WITH_SWARM_FILE)('refuses a swarm file of %s at another address', async (commit) => {
  expect(await restore(commit)).toMatchObject({ exitCode: 1, json: { error: { code: 'moved-address' } } });
});

describe('at the address of the lost manager', () => {
  beforeAll(async () => {
    await connect(site.lab.host).networks.connect(network, node.id, ADDRESS);
  });
  // The next file finds a machine without a swarm and without containers.
  afterEach(async () => {
    await node.exec([
      'sh',
      '-c',
      'docker swarm leave --force; docker ps -aq | xargs -r docker rm --force; true',
    ]);
  });

  test.for(WITH_SWARM_FILE)('restores a swarm file of %s, with its secret', async (commit) => {
    const { exitCode, json, stderr } = await restore(commit);
    expect(exitCode, stderr).toBe(0);
    expect(json).toMatchObject({ ok: true, alreadyRestored: false, warnings: [] });
    expect(await servicesOf(node)).toEqual(['web']);
    await containerOf(node, 'web');
    // A new service gets the old secret.
    await startService(swarm, node, 'reader', ['--secret', 'shop-password']);
    const container = await containerOf(node, 'reader');
    expect(await node.exec(['docker', 'exec', container, 'cat', '/run/secrets/shop-password'])).toBe(
      'the password of the shop',
    );
  });
});
