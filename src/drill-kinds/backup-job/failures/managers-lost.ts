// Managers are destroyed with their disks. If the quorum is lost with them, the recovery forces a new cluster first.
import * as disasters from '../../../pipeline/destroy/disasters.ts';
import type { Failure } from './failure.ts';

export const managersLost = (managers: readonly string[]): Failure => ({
  disaster: (app) => disasters.destroyNodes(app.swarm, managers),
  async recover(app) {
    await app.replaceNodes();
    await app.restore(app.targetsOn(managers));
  },
});
