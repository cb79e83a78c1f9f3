// Every node is destroyed with its disk.
import * as disasters from '../../../pipeline/destroy/disasters.ts';
import type { Failure } from './failure.ts';

export const totalLoss: Failure = {
  disaster: (app) => disasters.destroyAllNodes(app.swarm),
  recover: (app) => app.restore(),
};
