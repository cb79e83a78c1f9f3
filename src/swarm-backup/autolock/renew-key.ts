// Makes a restored manager replace the private key that was on its disk unencrypted.
import { type Seconds, seconds } from '../../support/clock.ts';
import { isWaitTimeout, waitUntil } from '../../support/poll.ts';
import { operatorCommand, step } from '../../support/trace.ts';
import { changeUnlockKey } from '../../lab/swarm/autolock.ts';
import type { Manager } from '../engine/manager.ts';
import { isKeyEncrypted, NODE_CERTIFICATE, NODE_KEY } from '../file/node-key.ts';

/** The manager asks its own CA, which answers within a second unless it is external. */
const FIRST_ATTEMPT = seconds(10);
const SECOND_ATTEMPT = seconds(60);

/**
 * A manager requests a new key and certificate once, when autolock is turned on (swarmkit, manager/manager.go, updateKEK). After a forced
 * initialisation, that request can come before its CA runs, and fail. Turning autolock off and on repeats it, and changes the unlock key.
 * @param before the certificate of the key that was unencrypted
 */
export async function renewPrivateKey(manager: Manager, before: string | undefined): Promise<void> {
  if (await getsNewKey(manager, before, FIRST_ATTEMPT)) return;
  const exposed = await step(
    'request a new private key again',
    () => toggleAutolock(manager),
    operatorCommand(manager, 'docker swarm update --autolock=false && docker swarm update --autolock'),
  );
  if (await getsNewKey(manager, exposed, SECOND_ATTEMPT)) return;
  await step(
    `${manager.name} keeps the private key that was unsealed until its certificate is renewed`,
    () => undefined,
  );
}

const getsNewKey = ({ name, root }: Manager, before: string | undefined, limit: Seconds): Promise<boolean> =>
  step('wait for a new private key', () =>
    waitUntil(
      `a new private key of ${name}`,
      async () =>
        (await root.read(NODE_CERTIFICATE)) === before ? { notYet: 'it has the old one' } : { done: true },
      { limit },
    ).catch((error: unknown) => {
      if (isWaitTimeout(error)) return false;
      throw error;
    }),
  );

/** @returns the certificate of the key that was unencrypted in between: a slow first request may have replaced the key by then */
async function toggleAutolock({ engine, name, root }: Manager): Promise<string | undefined> {
  const certificate = await waitUntil(`${name} to turn autolock off`, async () => {
    const key = await root.read(NODE_KEY);
    if (key !== undefined && !isKeyEncrypted(key)) return { done: await root.read(NODE_CERTIFICATE) };
    const { Version, Spec } = await engine.swarm.inspect();
    await engine.swarm.update(Version, { ...Spec, EncryptionConfig: { AutoLockManagers: false } }, {});
    return { notYet: 'its key is encrypted' };
  });
  await changeUnlockKey(engine, {});
  return certificate;
}
