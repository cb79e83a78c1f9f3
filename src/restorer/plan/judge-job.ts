// The part of the plan that needs no machine. `restore` and the forecast of every drill both call it, so they refuse the same.
import type { Machine } from '../machine/machine.ts';
import type { Job } from './job.ts';
import { judgeLayout } from './layout.ts';
import { narrow, scopeOf } from './scope.ts';
import type { Place } from './places.ts';
import type { Row } from './row.ts';
import { describeServices } from './services.ts';
import { judgeTestValues } from './test-values.ts';

/** @param manager of the swarm, if there is one already */
export async function judgeJob(job: Job, places: readonly Place[], manager?: Machine): Promise<Row[]> {
  const scope = scopeOf(job, places);
  return [
    ...(await describeServices(narrow(job, scope, scope.stopped), places)),
    ...(await judgeTestValues(job, manager)),
    ...judgeLayout(job, places),
  ];
}
