// The recoveries that people get wrong with a service that nothing ties to its data.
import { expect, test } from 'vitest';
import type { Swarm } from 'swarm-drill';
import { totalLoss } from '../../drills/unpinned-service.drill.ts';
import { Notes, notes } from '../../fixtures/notes/notes.ts';
import { findingOf } from '../support/findings.ts';
import { failedChecks, naive } from '../support/scenario.ts';

/** What a fresh, empty volume looks like: the service runs, accepts writes, and has nothing from before. */
const EMPTY = ['sentinel from before the backup present', 'volumes pinned to nodes', 'notes match'];

const restoredOn = (swarm: Swarm) => ({ swarm, pad: new Notes(swarm), app: new Notes(swarm) });

test('restores the volume to the node that had it, while the service runs on another', async () => {
  const report = await naive(totalLoss, {
    async restore({ site, kept }) {
      const swarm = (await kept['state']?.restoreInto(site)) as Swarm;
      await swarm.removeLostMembers();
      // Before the worker joins: Swarm could choose either node for the service.
      await swarm.converged();
      await swarm.join({ workers: 1 });
      await kept['files']?.restoreInto({ swarm, node: swarm.node('worker-1'), name: notes.volumeName });
      await swarm.converged();
      return restoredOn(swarm);
    },
  });
  expect(failedChecks(report)).toEqual(expect.arrayContaining([...EMPTY, 'mounted volumes match']));
  expect(findingOf(report, 'mounted-volume-on-more-nodes').params).toMatchObject({
    nodes: 2,
    nodesBefore: 1,
  });
  expect(report.verdict).toBe('not-recovered');
});
