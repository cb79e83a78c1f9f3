// Every node is killed. The disks survive, so nothing is restored.
import type { Reversible } from '../../../model/disaster.ts';
import * as disasters from '../../../pipeline/destroy/disasters.ts';
import type { Failure } from './failure.ts';

export const powerCut: Failure<Reversible<unknown>> = {
  disaster: (app) => disasters.killNodes(app.swarm, app.swarm.nodes),
  recover: (_app, { undo }) => undo(),
};
