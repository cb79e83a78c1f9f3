// Checks that a swarm is autolocked: a recovery may leave autolock off without saying so.
import { seconds } from '../../../../support/clock.ts';
import { reasonOf } from '../../../../support/errors.ts';
import { waitUntil } from '../../../../support/poll.ts';
import { readNodeKey } from '../../../../lab/swarm/autolock.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import type { Finding } from '../../../../model/finding.ts';
import { observed } from '../../../../model/observation.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

/**
 * Looks at each manager's state and key and at the setting, then restarts one of them: it must be locked, and the unlock key must open
 * it. A follower is restarted if there is one.
 */
export const swarmLocked = (swarm: Swarm): Check => ({
  name: 'swarm locked',
  ruleFiles: NAMED_RULES.locked,
  required: true,
  doesNotProve: DOES_NOT_PROVE.locked,
  covers: ['cluster identity'],
  async observe() {
    const differences: Finding[] = [];
    for (const node of swarm.managers) {
      const state = await stateOf(node);
      if (state !== 'active') differences.push(found('manager-not-active', { subject: node.name, state }));
    }
    // Without a manager there is nothing else to ask.
    if (differences.length > 0) return observed({ compared: swarm.managers.length, differences });
    const { engine } = await swarm.manager();
    const { Spec } = await engine.swarm.inspect();
    const key = await engine.swarm.unlockKey();
    if (!Spec.EncryptionConfig?.AutoLockManagers) differences.push(found('autolock-off'));
    for (const node of swarm.managers)
      if (!(await readNodeKey(node)).isEncrypted)
        differences.push(found('manager-key-not-encrypted', { subject: node.name }));
    // Unlocked engines need not be stopped to see that they are.
    const compared = 1 + 2 * swarm.managers.length;
    return differences.length > 0
      ? observed({ compared, differences })
      : observed({ compared: compared + 1, differences: await restart(swarm, key) });
  },
});

/** @returns differences */
async function restart(swarm: Swarm, key: string): Promise<Finding[]> {
  const leader = await swarm.leader();
  const node = swarm.managers.find(({ name }) => name !== leader.name) ?? leader;
  const started = await (await node.stop(seconds(10))).start();
  swarm.replace(started);
  const state = await stateOf(started);
  if (state !== 'locked') {
    await swarm.ready();
    return [found('manager-not-locked', { subject: node.name, state })];
  }
  try {
    await started.engine.swarm.unlock(key);
  } catch (error) {
    return [found('unlock-key-rejected', { subject: node.name, error: reasonOf(error) })];
  }
  await swarm.ready();
  return [];
}

/** `active`, `locked` or `error`: an engine that starts is `pending` first. */
const stateOf = ({ engine, name }: Node): Promise<string> =>
  waitUntil(`the swarm of ${name}`, async () => {
    const { LocalNodeState } = (await engine.info()).Swarm;
    return LocalNodeState === 'pending' ? { notYet: 'it is pending' } : { done: LocalNodeState };
  });
