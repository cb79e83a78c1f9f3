// The state of a machine before an attempt. For each target and service, the first attempt that has touched it since then knows that state.
import { type Attempt, type Cleared, plainTarget, type Stopped } from '../machine/record.ts';

export interface EarlierState {
  /** In the order in which they are put back. */
  readonly targets: readonly Cleared[];
  readonly containers: readonly Stopped[];
  /** Full names of services. */
  readonly stopped: readonly string[];
  readonly replaced: readonly string[];
  /** By service, the anonymous volumes that its new container mounts again: name to path. */
  readonly volumes: ReadonlyMap<string, ReadonlyMap<string, string>>;
}

/** @param attempts that attempt and all later ones @param isProject Swarm can't give a task an anonymous volume of another one */
export function stateBefore(
  attempts: readonly Attempt[],
  { isProject }: { readonly isProject: boolean },
): EarlierState {
  const firstTo = (kind: 'stopped' | 'replaced'): Stopped[] =>
    attempts.flatMap((attempt) =>
      attempt.containers.filter(
        ({ service }) => service === '' || attempts.find((one) => one[kind].includes(service)) === attempt,
      ),
    );
  const containers = firstTo('stopped');
  // Replicas would all get the volume of one of them.
  const single = [...Map.groupBy(firstTo('replaced'), ({ service }) => service).values()]
    .flatMap((same) => (isProject && same.length === 1 ? same : []))
    .filter(({ service }) => containers.some((one) => one.service === service));
  const all = [
    ...attempts.flatMap(({ targets }) => targets),
    ...single.flatMap(({ unnamed }) => Object.values(unnamed).map(plainTarget)),
  ];
  return {
    // A later attempt may have moved a directory that contains the target of an earlier one.
    targets: [...Map.groupBy(all, ({ source }) => source).values()]
      .flatMap((same) => same.slice(0, 1))
      .toReversed(),
    containers,
    stopped: [...new Set(attempts.flatMap(({ stopped }) => stopped))],
    replaced: [...new Set(attempts.flatMap(({ replaced }) => replaced))],
    volumes: new Map(
      single.map(({ service, unnamed }) => [
        service,
        new Map(Object.entries(unnamed).map(([path, volume]) => [volume, path])),
      ]),
    ),
  };
}
