// Makes every change of a swarm count that was acknowledged before. Raft writes a change to its log at once, but that it counts only with
// the next one: a copy of a quiet swarm would lose the last one.
import type { Engine } from '../../lab/engine/engine.ts';
import { seconds } from '../../support/clock.ts';
import { waitUntil } from '../../support/poll.ts';

const LIMIT = seconds(30);

/**
 * Writes the manager's own entry in the swarm back as it is, which changes nothing but the number of its version. The swarm's settings would
 * do as well, but Swarm refuses them while an external CA is down.
 * @returns the raft index that a manager has come to when it has every change that was acknowledged before
 */
export const writeBack = (engine: Engine): Promise<number> =>
  waitUntil(
    'the swarm to accept a no-op node update',
    async () => {
      const { NodeID } = (await engine.info()).Swarm;
      const { Spec, Version } = await engine.nodes.inspect(NodeID);
      // Refused when somebody has changed it in between.
      await engine.nodes.update(NodeID, Version, Spec);
      return { done: indexAfter(await engine.nodes.inspect(NodeID)) };
    },
    { limit: LIMIT },
  );

/** A version is the index of the change before it. */
const indexAfter = ({ Version }: { readonly Version: { readonly Index: number } }): number =>
  Version.Index + 1;
