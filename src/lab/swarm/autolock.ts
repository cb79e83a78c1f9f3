// Autolock: managers encrypt their keys on disk, and need the unlock key whenever their engine starts.
import type { SwarmUpdateOptions } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import { waitUntil } from '../../support/poll.ts';
import type { Node } from './node/node.ts';

export const AUTOLOCK = { EncryptionConfig: { AutoLockManagers: true } } as const;

const NODE_KEY = '/var/lib/docker/swarm/certificates/swarm-node.key';

/** Turns autolock on, and waits until every manager has encrypted its key with the unlock key that the swarm has then. */
export async function encryptKeys(managers: readonly Node[], options: SwarmUpdateOptions): Promise<void> {
  const [first] = managers;
  if (!first) return;
  const { index } = await changeUnlockKey(first.engine, options);
  await Promise.all(
    managers.map((node) =>
      waitUntil(`${node.name} to encrypt its key`, async () => {
        const { isEncrypted, version } = await readNodeKey(node);
        if (!isEncrypted) return { notYet: 'it is not encrypted' };
        return version > index ? { done: true } : { notYet: 'it is encrypted with the old unlock key' };
      }),
    ),
  );
}

/** Turns autolock on, and waits until the swarm has a new unlock key. @returns the key, and the raft index before the change */
export async function changeUnlockKey({ swarm }: Engine, options: SwarmUpdateOptions) {
  const before = await swarm.unlockKey();
  let index = 0;
  return waitUntil('the swarm to take a new unlock key', async () => {
    const key = await swarm.unlockKey();
    // An earlier attempt may have worked without an answer.
    if (key !== '' && key !== before) return { done: { key, index } };
    const { Version, Spec } = await swarm.inspect();
    index = Version.Index;
    await swarm.update(Version, { ...Spec, ...AUTOLOCK }, options);
    return { notYet: 'it was just requested' };
  });
}

/** Reads whether and since when the key of a running manager is encrypted, never the key itself. */
export async function readNodeKey(node: Node) {
  const lines = await node.exec(['grep', '-e', '^-----BEGIN', '-e', '^kek-version', NODE_KEY]);
  return {
    isEncrypted: lines.includes('BEGIN ENCRYPTED PRIVATE KEY'),
    /** Raft index of the change that set the unlock key; 0 if none did. */
    version: Number(/^kek-version: (\d+)$/m.exec(lines)?.[1] ?? 0),
  };
}
