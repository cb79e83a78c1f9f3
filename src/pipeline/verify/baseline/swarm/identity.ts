// Whether a restored swarm is the same one: its id, its root certificate and the ids of its nodes, and that no certificate is being rotated.
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import type { Finding } from '../../../../model/finding.ts';
import { observed } from '../../../../model/observation.ts';
import { sha256 } from '../../../../support/sha256.ts';
import { changesBetween, type ObjectChange } from '../../../../lab/swarm/differences.ts';
import type { Objects } from '../../../../lab/swarm/inventory.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

/** Returns what identifies a swarm and its nodes to each other; the root certificate as a digest. */
export async function readIdentity(swarm: Swarm): Promise<Objects> {
  const { ID, TLSInfo } = await (await swarm.manager()).engine.swarm.inspect();
  const nodes = await Promise.all(
    swarm.nodes.map(async ({ name, engine }) => [`node ${name}`, (await engine.info()).Swarm.NodeID]),
  );
  return {
    cluster: ID,
    'root certificate': sha256(TLSInfo.TrustRoot),
    ...(Object.fromEntries(nodes) as Objects),
  };
}

/** Compares cluster id, root certificate and node ids: what joined earlier comes back only to the same swarm. */
export const identityMatches = (swarm: Swarm, baseline: Objects): Check => ({
  name: 'identity matches',
  ruleFiles: NAMED_RULES.identity,
  required: true,
  doesNotProve: DOES_NOT_PROVE.identity,
  covers: ['cluster identity'],
  async observe() {
    const now = await readIdentity(swarm);
    return observed({
      compared: Object.keys(baseline).length,
      differences: changesBetween(baseline, now).map(toFinding),
    });
  },
});

function toFinding(change: ObjectChange): Finding {
  const subject = change.name;
  if (change.is === 'changed') return found('identity-changed', { subject, difference: change.difference });
  return found(change.is === 'missing' ? 'identity-missing' : 'identity-unexpected', { subject });
}

/** Returns the SHA-256 of the swarm's root certificate. */
export const readRootCertificate = async (swarm: Swarm): Promise<string> =>
  sha256((await (await swarm.manager()).engine.swarm.inspect()).TLSInfo.TrustRoot);

/**
 * Compares the root certificate with `expected`, and expects that it is not being rotated. A rotation ends only when every node that
 * the swarm lists has a new certificate: with nodes that no longer exist it never ends.
 * @param expected as `baselines.rootCertificate` returned it
 */
export const rootCertificateStable = (swarm: Swarm, expected: string): Check => ({
  name: 'root certificate stable',
  ruleFiles: NAMED_RULES.identity,
  required: true,
  doesNotProve: DOES_NOT_PROVE.rootCertificate,
  covers: ['cluster identity'],
  async observe() {
    const { TLSInfo, RootRotationInProgress } = await (await swarm.manager()).engine.swarm.inspect();
    return observed({
      compared: 2,
      differences: [
        ...(sha256(TLSInfo.TrustRoot) === expected ? [] : [found('root-certificate-changed')]),
        ...(RootRotationInProgress ? [found('root-certificate-rotating')] : []),
      ],
    });
  },
});
