// Which services a restore stops and starts. With `--only`, the others are left alone.
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import {
  type AffectedServices,
  findAffected,
  findUntouched,
} from '../../project/drill-file/affected-services.ts';
import type { Target } from '../../project/drill-file/targets.ts';
import { allServices, isSelected, type Job } from './job.ts';
import type { Place } from './places.ts';

export type Scope = AffectedServices;

const selectedTargets = (job: Job): Target[] => job.targets.filter((one) => isSelected(job, one));

export function scopeOf(job: Job, places: readonly Place[]): Scope {
  const all = new Set(allServices(job).map(({ fullName }) => fullName));
  if (!job.only) return { stopped: all, replaced: all, stopsOthers: true };
  return findAffected({
    stacks: job.stacks,
    targets: selectedTargets(job),
    filled: places.filter(({ role }) => role === 'data'),
    reusesContainers: orchestratorOf(job).reusesContainers,
  });
}

/**
 * Returns the job as the code of a drill has to see it: with `--only`, it has no other target, and starts only what it has stopped.
 * @param ran full names of the services that ran before
 */
export function narrow(job: Job, scope: Scope, ran: ReadonlySet<string>): Job {
  if (!job.only) return job;
  const narrowed = { ...job, targets: selectedTargets(job) };
  // Swarm keeps wanting a service whose node or volume is lost. One that is stopped on purpose has no replicas.
  const wanted = orchestratorOf(job).hasNodes
    ? allServices(job).flatMap(({ fullName, mode }) => (mode.endsWith('job') ? [] : fullName))
    : [];
  const untouched = findUntouched(narrowed, scope, new Set([...ran, ...wanted]));
  return { ...narrowed, leftOut: new Set([...job.leftOut, ...untouched]) };
}
