// Rotations that older backups and runbooks don't know about: certificate authority, unlock key, join tokens.
import type { Aftermath } from '../../model/disaster.ts';
import { usage } from '../../support/errors.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { causeFailure, witnessSecret } from './cause.ts';

/**
 * Runs `docker swarm ca --rotate`, which waits until every node has a new certificate: forever, if one is down.
 * @throws DrillError `command-failed` if the swarm refuses it
 */
export const rotateAuthority = (swarm: Swarm): Promise<Aftermath<Swarm>> =>
  causeFailure({
    name: 'rotate the certificate authority',
    survivors: swarm,
    witnesses: [
      witnessSecret(
        'root certificate',
        async () => (await (await swarm.manager()).engine.swarm.inspect()).TLSInfo.TrustRoot,
      ),
    ],
    cause: () => onManager(swarm, ['docker', 'swarm', 'ca', '--rotate', '--quiet']),
  });

/** Replaces the key that unlocks restarted managers. @throws DrillError `usage` if the swarm is not autolocked */
export async function rotateUnlockKey(swarm: Swarm): Promise<Aftermath<Swarm>> {
  const read = async (): Promise<string> => (await swarm.manager()).engine.swarm.unlockKey();
  if ((await read()) === '')
    throw usage(
      'rotateUnlockKey: the swarm is not autolocked',
      'In the drill, call `await swarm.lock()` before rotateUnlockKey, to turn autolock on.',
    );
  return causeFailure({
    name: 'rotate the unlock key',
    survivors: swarm,
    witnesses: [witnessSecret('unlock key', read)],
    cause: () => onManager(swarm, ['docker', 'swarm', 'unlock-key', '--rotate', '--quiet']),
  });
}

/** Replaces the tokens with which nodes join. */
export const rotateJoinTokens = (swarm: Swarm): Promise<Aftermath<Swarm>> =>
  causeFailure({
    name: 'rotate the join tokens',
    survivors: swarm,
    witnesses: (['Manager', 'Worker'] as const).map((role) =>
      witnessSecret(
        `join token for a ${role.toLowerCase()}`,
        async () => (await (await swarm.manager()).engine.swarm.inspect()).JoinTokens[role],
      ),
    ),
    cause: async () => {
      for (const role of ['manager', 'worker'])
        await onManager(swarm, ['docker', 'swarm', 'join-token', '--rotate', '--quiet', role]);
    },
  });

/** Drops the output, which may be the secret. */
async function onManager(swarm: Swarm, argv: readonly string[]): Promise<void> {
  await (await swarm.manager()).exec(argv);
}
