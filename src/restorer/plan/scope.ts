// Which services a restore stops and starts. With `--only`, the others are left alone.
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import {
  type AffectedServices,
  findAffected,
  findUntouched,
} from '../../project/drill-file/affected-services.ts';
import type { Target } from '../../project/drill-file/targets.ts';
import { allServices, isSelected, type RestoreRequest } from './request.ts';
import type { Place } from './places.ts';

export type Scope = AffectedServices;

const selectedTargets = (request: RestoreRequest): Target[] =>
  request.targets.filter((one) => isSelected(request, one));

export function scopeOf(request: RestoreRequest, places: readonly Place[]): Scope {
  const all = new Set(allServices(request).map(({ fullName }) => fullName));
  if (!request.only) return { stopped: all, replaced: all, stopsOthers: true };
  return findAffected({
    stacks: request.stacks,
    targets: selectedTargets(request),
    filled: places.filter(({ role }) => role === 'data'),
    reusesContainers: orchestratorOf(request).reusesContainers,
  });
}

/**
 * Returns the request as the loaders have to see it: with `--only`, it has no other target, and starts only what it has stopped.
 * @param ran full names of the services that ran before
 */
export function narrow(request: RestoreRequest, scope: Scope, ran: ReadonlySet<string>): RestoreRequest {
  if (!request.only) return request;
  const narrowed = { ...request, targets: selectedTargets(request) };
  // Swarm keeps wanting a service whose node or volume is lost. One that is stopped on purpose has no replicas.
  const wanted = orchestratorOf(request).hasNodes
    ? allServices(request).flatMap(({ fullName, mode }) => (mode.endsWith('job') ? [] : fullName))
    : [];
  const untouched = findUntouched(narrowed, scope, new Set([...ran, ...wanted]));
  return { ...narrowed, leftOut: new Set([...request.leftOut, ...untouched]) };
}
