// A node loses its network until the swarm marks it as down.
import type { Reversible } from '../../../model/disaster.ts';
import * as disasters from '../../../pipeline/destroy/disasters.ts';
import { waitUntil } from '../../../support/poll.ts';
import { minutes } from '../../../support/clock.ts';
import type { Failure } from './failure.ts';

export const nodeCutOff = (node: string): Failure<Reversible<unknown>> => ({
  async disaster({ swarm }) {
    const cut = await disasters.cutNetwork(swarm, node);
    const look = async () => {
      const members = await Promise.any(swarm.managers.map(({ engine }) => engine.nodes.list())).catch(
        () => [],
      );
      // A swarm of two managers has lost its quorum now, and lists no nodes.
      const isNoticed = members.length === 0 || members.some(({ Status }) => Status.State === 'down');
      return isNoticed ? { done: true } : { notYet: 'every node is still listed as ready' };
    };
    await waitUntil('the swarm to notice', look, { limit: minutes(2) });
    return cut;
  },
  recover: (_app, { undo }) => undo(),
});
