// Checks of the control plane: which managers there are, and whether it survives the loss of one.
import type { Member } from '../../../../lab/engine/api.ts';
import type { Seconds } from '../../../../support/clock.ts';
import { DrillError } from '../../../../support/errors.ts';
import { editMember } from '../../../../lab/swarm/membership.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import type { Finding } from '../../../../model/finding.ts';
import { observed } from '../../../../model/observation.ts';
import { describeLeaderLoss, DOES_NOT_PROVE, found } from './wording.ts';

/**
 * Compares the number of reachable managers with `expected`, and expects exactly one leader. A lost manager that was replaced and not
 * removed is a difference, too: it still counts for the quorum, so the swarm survives fewer losses than its reachable managers promise.
 */
export const managersReachable = (swarm: Swarm, expected: number): Check => ({
  name: 'managers reachable',
  ruleFiles: NAMED_RULES.managers,
  required: true,
  doesNotProve: DOES_NOT_PROVE.managers,
  covers: ['nodes'],
  async observe() {
    let members: readonly Member[];
    try {
      members = await swarm.members();
    } catch (error) {
      if (!(error instanceof DrillError && error.code === 'no-manager' && error.blame === 'finding'))
        throw error;
      const difference = found('no-manager-reachable', { expected, error: error.message });
      return observed({ compared: expected + 1, differences: [difference] });
    }
    const managers = members.filter((member) => member.ManagerStatus);
    const reachable = managers.filter((member) => member.ManagerStatus?.Reachability === 'reachable');
    const names = reachable.map(({ Description }) => Description.Hostname);
    const differences: Finding[] = [];
    if (reachable.length !== expected)
      differences.push(found('manager-count-wrong', { expected, reachable: names }));
    for (const { ID, Description, ManagerStatus } of managers)
      if (ManagerStatus?.Reachability !== 'reachable' && names.includes(Description.Hostname))
        differences.push(found('replaced-manager-in-quorum', { subject: Description.Hostname, nodeId: ID }));
    const leaders = reachable.filter((member) => member.ManagerStatus?.Leader).length;
    if (leaders !== 1) differences.push(found('leader-count-wrong', { leaders }));
    return observed({ compared: expected + 1, differences });
  },
});

/**
 * Cuts the power of the leader, writes to raft through another manager, and starts the leader again if something comes after this.
 * @param limit how long the election of a new leader may take, in seconds; raft's time-out for it is 10 to 20 s, and a split vote takes a
 * second one. Default 60
 */
export const survivesLeaderLoss = (swarm: Swarm, limit?: Seconds): Check => ({
  name: 'survives leader loss',
  ruleFiles: NAMED_RULES.managers,
  required: true,
  doesNotProve: DOES_NOT_PROVE.leaderLoss,
  covers: [],
  disrupts: true,
  async observe({ isLast } = { isLast: false }) {
    const leader = await swarm.leader();
    const others = swarm.managers.filter(({ name }) => name !== leader.name);
    const [other] = others;
    if (!other)
      return observed({ compared: 1, differences: [found('only-one-manager', { subject: leader.name })] });
    const { NodeID } = (await other.engine.info()).Swarm;
    const stopped = await leader.kill();
    try {
      // A change that changes nothing is a write to raft, too, and needs a quorum. A read would be answered from memory.
      await editMember({ manager: async () => other }, NodeID, (spec) => spec, limit);
      return observed({ compared: 1, differences: [], detail: describeLeaderLoss(leader.name, other.name) });
    } catch (error) {
      const fault = found('no-write-after-leader-loss', {
        subject: leader.name,
        error: (error as Error).message,
      });
      return observed({ compared: 1, differences: [fault] });
    } finally {
      if (!isLast) {
        swarm.replace(await stopped.start());
        await swarm.ready();
      }
    }
  },
});
