// What the engine of each node says of itself: its version, whether it takes part in its swarm, and whether its certificate is valid.
import { X509Certificate } from 'node:crypto';
import { matchesVersion } from '../../../../support/engine-version.ts';
import type { EngineVersion } from '../../../../lab/lab.ts';
import type { Check, Observation } from '../../../../model/check.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';

/** @param findWrong returns what is wrong with a node, if anything is */
async function observeNodes(
  { nodes }: Swarm,
  findWrong: (node: Node) => Promise<string | undefined>,
): Promise<Observation> {
  const found = await Promise.all(
    nodes.map(async (node) => {
      const wrong = await findWrong(node);
      return wrong === undefined ? [] : [`${node.name}: ${wrong}`];
    }),
  );
  return { compared: nodes.length, differences: found.flat() };
}

/** Compares the engine version that each node reports with `expected`. */
export const nodesRunEngine = (swarm: Swarm, expected: EngineVersion): Check => ({
  name: 'nodes run engine',
  required: true,
  doesNotProve: 'that another build of this version, such as that of another distribution, behaves the same',
  covers: [],
  observe: () =>
    observeNodes(swarm, async ({ engine }) => {
      const { ServerVersion } = await engine.info();
      return matchesVersion(ServerVersion, expected)
        ? undefined
        : `expected engine ${expected}, got ${ServerVersion}`;
    }),
});

/**
 * Asks every engine for the state of its swarm (`docker info`). An engine answers all other requests also when its raft log is damaged, its
 * disk was full or its certificate has expired: only this state and its error show it.
 */
export const nodesActive = (swarm: Swarm): Check => ({
  name: 'nodes active',
  required: true,
  doesNotProve: 'that their tasks run',
  covers: ['nodes'],
  observe: () =>
    observeNodes(swarm, async ({ engine }) => {
      const { LocalNodeState, Error } = (await engine.info()).Swarm;
      return LocalNodeState === 'active' && Error === ''
        ? undefined
        : `expected active, got ${LocalNodeState} ${Error}`.trim();
    }),
});

const CERTIFICATE = '/var/lib/docker/swarm/certificates/swarm-node.crt';

/** Reads the certificate on the disk of every node, which its next start will use. */
export const certificatesValid = (swarm: Swarm): Check => ({
  name: 'certificates valid',
  required: true,
  doesNotProve: 'that they are renewed before they end',
  covers: [],
  observe: () =>
    observeNodes(swarm, async (node) => {
      const end = new Date(new X509Certificate(await node.exec(['cat', CERTIFICATE])).validTo);
      return end.getTime() <= Date.now() ? `its certificate has expired on ${end.toISOString()}` : undefined;
    }),
});
