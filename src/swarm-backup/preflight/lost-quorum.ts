// What to do with a manager that has lost its quorum: it still has the state of its swarm, which a restore would throw away.
import type { SwarmInit } from '../../lab/engine/api.ts';
import { forceCommand } from '../../lab/swarm/force-command.ts';
import { OUTSIDE_SWARM } from '../../lab/swarm/overlay-probe.ts';
import type { RunningManager } from '../engine/manager.ts';
import { ENGINE_STATE, isKeyEncrypted, NODE_KEY } from '../file/node-key.ts';
import { readOwner } from './own-directory.ts';

/**
 * @param settings of the swarm, as a backup has them. Default: what the directory knows
 * @returns undefined if this node knows no other manager that it could be waiting for
 */
export async function adviseOnQuorum(
  { root }: Pick<RunningManager, 'root'>,
  settings?: SwarmInit,
): Promise<string | undefined> {
  const { nodeId, managers } = await readOwner(root);
  const self = managers.find(({ id }) => id === nodeId);
  const others = managers.filter((one) => one !== self).map(({ address }) => address);
  if (!self || others.length === 0) return undefined;
  const start = `Start the other managers if you can (${others.toSorted().join(', ')}): the swarm works again once more than half of all managers are running.`;
  if (isKeyEncrypted((await root.read(NODE_KEY)) ?? ''))
    return `${start} An autolocked manager can't force a new cluster: without the other managers, a restore is the only option.`;
  const known = settings ?? parsePool(await root.read(ENGINE_STATE));
  const command = forceCommand({ ListenAddr: '', ...known, AdvertiseAddr: self.address, ...unlocked(known) });
  const pool = known
    ? ''
    : ' If the swarm was created with --default-addr-pool, add the same option to this command.';
  return `${start} If the other managers are gone for good, force a new cluster on this manager, which keeps its swarm state: \`${command}\`.${pool} If creating an overlay network later fails with "${OUTSIDE_SWARM}", restart Docker.`;
}

/** Somebody may have turned autolock off since the backup. */
const unlocked = (settings: Partial<SwarmInit> | undefined): Pick<SwarmInit, 'Spec'> => ({
  Spec: { ...settings?.Spec, EncryptionConfig: { AutoLockManagers: false } },
});

/** Only the manager that has created the swarm with a pool of its own remembers it. */
function parsePool(state = ''): Pick<SwarmInit, 'DefaultAddrPool' | 'SubnetSize'> | undefined {
  try {
    const { DefaultAddressPool: pools, SubnetSize } = JSON.parse(state) as Record<string, unknown>;
    if (!Array.isArray(pools) || pools.length === 0) return undefined;
    return { DefaultAddrPool: pools.map(String), SubnetSize: Number(SubnetSize) || 24 };
  } catch {
    return undefined;
  }
}
