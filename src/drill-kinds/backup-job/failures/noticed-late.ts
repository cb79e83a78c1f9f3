// Data is destroyed, and the job runs once more before anyone notices. The backup from before is restored on new nodes.
import * as disasters from '../../../pipeline/destroy/disasters.ts';
import type { Failure } from './failure.ts';

export const noticedLate: Failure = {
  async disaster(app) {
    await app.ruinData();
    // Other damage might not stop the job.
    if (!(await app.runBackupJob())) await app.checkFirstNight();
    return disasters.destroyAllNodes(app.swarm);
  },
  recover: (app) => app.restore(),
};
