// Every node loses its power, and with it the writes that were not synced. The disks survive, so nothing is restored.
import type { Reversible } from '../../../model/disaster.ts';
import * as disasters from '../../../pipeline/destroy/disasters.ts';
import { NO_DATA_DISK } from '../../../pipeline/destroy/nodes/cut-power.ts';
import { DrillError } from '../../../support/errors.ts';
import { reportFact } from '../../../support/trace.ts';
import { LastCommits } from '../last-commits.ts';
import type { Failure } from './failure.ts';

/** It has no `commits` if the lab could only kill the processes. */
export type PowerCut = Reversible<unknown> & { readonly commits?: LastCommits };

export const powerCut: Failure<PowerCut> = {
  async disaster({ swarm, recovery }) {
    const commits = await LastCommits.prepare(recovery);
    try {
      return {
        ...(await disasters.cutPower(swarm, swarm.nodes, { lastWrites: () => commits.write() })),
        commits,
      };
    } catch (error) {
      if (!(error instanceof DrillError && error.code === NO_DATA_DISK)) throw error;
      reportFact({ event: 'power-cut', dropsWrites: false });
      return disasters.killNodes(swarm, swarm.nodes);
    }
  },
  recover: (_app, { undo }) => undo(),
};
