// Which services a restore stops and starts. With `--only`, the others are left alone.
import { isCountable } from '../../../databases/recognise.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import { addedVolumes, type Target } from '../../../project/drill-file/targets.ts';
import {
  earlyServices,
  loadingServers,
  mountedBy,
  overlap,
} from '../../../project/drill-file/early-services.ts';
import { allServices, isSelected, type Job } from './job.ts';
import type { Place } from './places.ts';

/** By full names. */
export interface Scope {
  /** Services that must not run while the data changes. */
  readonly stopped: ReadonlySet<string>;
  /** Those among them that get new containers. */
  readonly replaced: ReadonlySet<string>;
  /** Whether the project's other containers stop, too: those of inactive profiles, and of `compose run`. */
  readonly stopsOthers: boolean;
}

const selectedTargets = (job: Job): Target[] => job.targets.filter((one) => isSelected(job, one));

export function scopeOf(job: Job, places: readonly Place[]): Scope {
  const namesOf = (isMeant: (service: ServiceFacts) => boolean): Set<string> =>
    new Set(allServices(job).flatMap((one) => (isMeant(one) ? one.fullName : [])));
  if (!job.only) return { stopped: namesOf(() => true), replaced: namesOf(() => true), stopsOthers: true };

  const targets = selectedTargets(job);
  const filled = places.filter(({ role }) => role === 'data');
  const loading = loadingServers(targets);
  const isReplaced = (service: ServiceFacts): boolean =>
    loading.includes(service) || addedVolumes(targets).has(service.fullName);
  const isUser = (service: ServiceFacts): boolean =>
    isReplaced(service) ||
    filled.some(
      ({ services, source }) =>
        services.includes(service.fullName) ||
        mountedBy(service, job.stacks).some((one) => overlap(one, source)),
    );
  // No file says reliably who connects to a database. Any service could, except for another database. A job of a stack would run again if it were held back.
  const hasServer = loading.length > 0 || allServices(job).some((one) => isUser(one) && isCountable(one));
  const isClient = (service: ServiceFacts): boolean =>
    hasServer &&
    !service.mode.endsWith('job') &&
    !isCountable(service) &&
    !earlyServices({ targets }).has(service.fullName);
  const stopped = namesOf((one) => isUser(one) || isClient(one));
  return {
    stopped,
    replaced: orchestratorOf(job).reusesContainers ? namesOf(isReplaced) : stopped,
    stopsOthers: hasServer,
  };
}

/**
 * Returns the job as the code of a drill has to see it: with `--only`, it has no other target, and starts only what it has stopped.
 * @param ran full names of the services that ran before
 */
export function narrow(job: Job, { stopped, replaced }: Scope, ran: ReadonlySet<string>): Job {
  if (!job.only) return job;
  const targets = selectedTargets(job);
  const starts = (name: string): boolean =>
    replaced.has(name) || earlyServices({ targets }).has(name) || (stopped.has(name) && ran.has(name));
  const others = allServices(job).flatMap(({ fullName }) => (starts(fullName) ? [] : fullName));
  return { ...job, targets, leftOut: new Set([...job.leftOut, ...others]) };
}
