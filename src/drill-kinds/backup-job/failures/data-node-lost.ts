// A node that holds data is destroyed with its disk. The data of the other nodes stays as it is.
import * as disasters from '../../../pipeline/destroy/disasters.ts';
import type { Failure } from './failure.ts';

export const dataNodeLost = (node: string): Failure => ({
  disaster: (app) => disasters.destroyNodes(app.swarm, node),
  async recover(app) {
    await app.replaceNodes();
    await app.restore(app.targetsOn(node));
  },
});
