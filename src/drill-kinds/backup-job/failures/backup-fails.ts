// The database refuses the job's connections, a year after the last good backup. What is left is restored on new nodes.
import * as disasters from '../../../pipeline/destroy/disasters.ts';
import type { Failure } from './failure.ts';

export const backupFails: Failure = {
  async disaster(app) {
    await app.runFailingJob();
    return disasters.destroyAllNodes(app.swarm);
  },
  recover: (app) => app.restore(),
};
