// The part of the plan that needs no machine. `restore` and the forecast of every drill both call it, so they refuse the same.
import type { Machine } from '../machine/machine.ts';
import type { RestoreRequest } from './request.ts';
import { judgeLayout } from './layout.ts';
import { narrow, scopeOf } from './scope.ts';
import type { Place } from './places.ts';
import type { Row } from './row.ts';
import { describeServices } from './services.ts';
import { judgeTestValues } from './test-values.ts';

/** @param manager of the swarm, if there is one already */
export async function judgeRequest(
  request: RestoreRequest,
  places: readonly Place[],
  manager?: Machine,
): Promise<Row[]> {
  const scope = scopeOf(request, places);
  return [
    ...(await describeServices(narrow(request, scope, scope.stopped), places)),
    ...(await judgeTestValues(request, manager)),
    ...judgeLayout(request, places),
  ];
}
