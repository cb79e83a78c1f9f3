// What the engine of each node says of itself: its version, whether it takes part in its swarm, and whether its certificate is valid.
import { X509Certificate } from 'node:crypto';
import { matchesVersion } from '../../../../support/engine-version.ts';
import type { EngineVersion } from '../../../../lab/lab.ts';
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check, Observation } from '../../../../model/check.ts';
import type { Finding } from '../../../../model/finding.ts';
import { observed } from '../../../../model/observation.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

/** @param findWrong returns what is wrong with a node, if anything is */
async function observeNodes(
  { nodes }: Swarm,
  findWrong: (node: Node) => Promise<Finding | undefined>,
): Promise<Observation> {
  const faults = await Promise.all(nodes.map((node) => findWrong(node)));
  return observed({ compared: nodes.length, differences: faults.filter((fault) => fault !== undefined) });
}

/** Compares the engine version that each node reports with `expected`. */
export const nodesRunEngine = (swarm: Swarm, expected: EngineVersion): Check => ({
  name: 'nodes run engine',
  ruleFiles: NAMED_RULES.nodes,
  required: true,
  doesNotProve: DOES_NOT_PROVE.engine,
  covers: [],
  observe: () =>
    observeNodes(swarm, async ({ name, engine }) => {
      const { ServerVersion } = await engine.info();
      return matchesVersion(ServerVersion, expected)
        ? undefined
        : found('engine-version-wrong', { subject: name, expected, version: ServerVersion });
    }),
});

/**
 * Asks every engine for the state of its swarm (`docker info`). An engine answers all other requests also when its raft log is damaged, its
 * disk was full or its certificate has expired: only this state and its error show it.
 */
export const nodesActive = (swarm: Swarm): Check => ({
  name: 'nodes active',
  ruleFiles: NAMED_RULES.nodes,
  required: true,
  doesNotProve: DOES_NOT_PROVE.nodesActive,
  covers: ['nodes'],
  observe: () =>
    observeNodes(swarm, async ({ name, engine }) => {
      const { LocalNodeState, Error } = (await engine.info()).Swarm;
      return LocalNodeState === 'active' && Error === ''
        ? undefined
        : found('node-not-active', { subject: name, state: LocalNodeState, error: Error });
    }),
});

const CERTIFICATE = '/var/lib/docker/swarm/certificates/swarm-node.crt';

/** Reads the certificate on the disk of every node, which its next start will use. */
export const certificatesValid = (swarm: Swarm): Check => ({
  name: 'certificates valid',
  ruleFiles: NAMED_RULES.nodes,
  required: true,
  doesNotProve: DOES_NOT_PROVE.certificates,
  covers: [],
  observe: () =>
    observeNodes(swarm, async (node) => {
      const end = new Date(new X509Certificate(await node.exec(['cat', CERTIFICATE])).validTo);
      return end.getTime() <= Date.now()
        ? found('node-certificate-expired', { subject: node.name, expiredAt: end.toISOString() })
        : undefined;
    }),
});
