// The part of the plan that does not depend on a machine. `restore` and the forecast of every drill both call it, so they refuse the same.
import type { Job } from './job.ts';
import { judgeLayout } from './layout.ts';
import { narrow, scopeOf } from './scope.ts';
import type { Place } from './places.ts';
import type { Row } from './row.ts';
import { describeServices } from './services.ts';

export async function judgeJob(job: Job, places: readonly Place[]): Promise<Row[]> {
  const scope = scopeOf(job, places);
  return [
    ...(await describeServices(narrow(job, scope, scope.stopped), places)),
    ...judgeLayout(job, places),
  ];
}
