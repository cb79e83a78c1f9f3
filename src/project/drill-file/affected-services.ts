// Which services a restore of some targets stops and starts. The others are left alone.
import { isCountable } from '../../databases/recognise.ts';
import type { ServiceFacts, StackFacts } from '../compose/facts.ts';
import { earlyServices, loadingServers, mountedBy, overlap } from './early-services.ts';
import { addedVolumes, type Target } from './targets.ts';

/** By full names. */
export interface AffectedServices {
  /** Services that must not run while the data changes. */
  readonly stopped: ReadonlySet<string>;
  /** Those among them that get new containers. */
  readonly replaced: ReadonlySet<string>;
  /** Whether the project's other containers stop, too: those of inactive profiles, and of `compose run`. */
  readonly stopsOthers: boolean;
}

interface Restore {
  readonly stacks: readonly StackFacts[];
  readonly targets: readonly Target[];
  /** The volumes and directories that get new contents, with the full names of their services. */
  readonly filled: readonly { readonly source: string; readonly services: readonly string[] }[];
  /** Whether a stopped container can start again. */
  readonly reusesContainers: boolean;
}

export function findAffected({ stacks, targets, filled, reusesContainers }: Restore): AffectedServices {
  const all = stacks.flatMap(({ services }) => services);
  const namesOf = (isMeant: (service: ServiceFacts) => boolean): Set<string> =>
    new Set(all.flatMap((one) => (isMeant(one) ? one.fullName : [])));
  const loading = loadingServers(targets);
  const isReplaced = (service: ServiceFacts): boolean =>
    loading.includes(service) || addedVolumes(targets).has(service.fullName);
  const isUser = (service: ServiceFacts): boolean =>
    isReplaced(service) ||
    filled.some(
      ({ services, source }) =>
        services.includes(service.fullName) || mountedBy(service, stacks).some((one) => overlap(one, source)),
    );
  // No file says reliably who connects to a database. Any service could, except for another database. A job of a stack would run again if it were held back.
  const hasServer = loading.length > 0 || all.some((one) => isUser(one) && isCountable(one));
  const isClient = (service: ServiceFacts): boolean =>
    hasServer &&
    !service.mode.endsWith('job') &&
    !isCountable(service) &&
    !earlyServices({ targets }).has(service.fullName);
  const stopped = namesOf((one) => isUser(one) || isClient(one));
  return { stopped, replaced: reusesContainers ? namesOf(isReplaced) : stopped, stopsOthers: hasServer };
}

/** Returns the full names of the services that the restore does not start. @param ran those that ran before */
export function findUntouched(
  { stacks, targets }: Pick<Restore, 'stacks' | 'targets'>,
  { stopped, replaced }: AffectedServices,
  ran: ReadonlySet<string>,
): string[] {
  const starts = (name: string): boolean =>
    replaced.has(name) || earlyServices({ targets }).has(name) || (stopped.has(name) && ran.has(name));
  return stacks
    .flatMap(({ services }) => services)
    .flatMap(({ fullName }) => (starts(fullName) ? [] : fullName));
}
