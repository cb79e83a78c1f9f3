// The services that start before all data is there, and which files they have to wait for.
import type { ServiceFacts, StackFacts } from '../compose/facts.ts';
import type { Target } from './targets.ts';
import { isWithin } from '../mounts/project.ts';

/** Returns the servers that load a backup themselves. */
export const loadingServers = (targets: readonly Target[]): ServiceFacts[] =>
  targets.flatMap((one) => (one.kind === 'load' || (one.kind === 'dump' && !one.file) ? one.service : []));

/** Returns the full names of the servers that load a backup, and of what they depend on. */
export const earlyServices = ({ targets }: { readonly targets: readonly Target[] }): ReadonlySet<string> =>
  new Set(
    loadingServers(targets)
      .flatMap((server) => [server, ...(server.inProject?.startsAfter ?? [])])
      .map(({ fullName }) => fullName),
  );

/** Whether an early service could see it while it is filled. @param source full name of a volume, or a path */
export function isNeededEarly(
  source: string,
  stacks: readonly StackFacts[],
  targets: readonly Target[],
): boolean {
  const early = earlyServices({ targets });
  const services = stacks.flatMap((stack) => stack.services).filter(({ fullName }) => early.has(fullName));
  // Docker reads these, whichever service it starts.
  const read = stacks.flatMap(({ envFiles, secrets, configs }) => [
    ...envFiles,
    ...[...secrets, ...configs].flatMap(({ file }) => file ?? []),
  ]);
  const needed = [...read, ...services.flatMap((one) => mountedBy(one, stacks))];
  return needed
    .flatMap((one) => withDevice(one, stacks))
    .some((one) => withDevice(source, stacks).some((other) => overlap(one, other)));
}

/** Returns the full names of its volumes, and the paths of its folders. */
export function mountedBy({ mounts }: ServiceFacts, stacks: readonly StackFacts[]): string[] {
  const volumes = stacks.flatMap((stack) => stack.volumes);
  return mounts.flatMap(({ kind, source }) =>
    kind === 'bind' ? source : volumes.filter(({ name }) => name === source).map(({ fullName }) => fullName),
  );
}

/** Whether two volumes or paths have files in common. */
export const overlap = (a: string, b: string): boolean => isWithin(a, b) || isWithin(b, a);

/** A volume may be another name of a folder or share. */
const withDevice = (source: string, stacks: readonly StackFacts[]): string[] => [
  source,
  ...stacks
    .flatMap(({ volumes }) => volumes)
    .flatMap(({ fullName, driverOptions }) => (fullName === source ? (driverOptions['device'] ?? []) : [])),
];
