// Targets that several projects of one command restore. The later project would set aside what the earlier one has just restored.
import { posix } from 'node:path';
import { isWithin } from '../../../project/mounts/project.ts';
import { backupIdOf, plainFilesOf } from '../../../restorer/plan/leftovers.ts';
import { describePlace, type Place } from '../../../restorer/plan/places.ts';
import type { RestorePlan } from '../../../restorer/plan/plan.ts';
import { type Row, stop } from '../../../restorer/plan/row.ts';

/** The same files for the same target are no conflict: they are restored once. */
export function judgeOverlaps(plans: readonly RestorePlan[]): Row[] {
  const targets = plans.flatMap(({ request, survey }) =>
    survey.machines.flatMap(({ machine, places }) =>
      places
        .filter(({ entries }) => entries.length > 0)
        .map((place) => {
          const stored = plainFilesOf(request, place);
          return {
            drill: request.name,
            node: machine.name,
            place,
            files: stored && `${place.source} ${backupIdOf(stored)}`,
          };
        }),
    ),
  );
  return targets.flatMap((one, index) =>
    targets
      .slice(index + 1)
      .filter(({ drill, node }) => drill !== one.drill && node === one.node)
      .filter(({ place }) => covers(place, one.place) || covers(one.place, place))
      .filter(({ files }) => files === undefined || files !== one.files)
      .map(({ drill, place }) =>
        stop(
          describePlace(covers(place, one.place) ? one.place : place),
          `the drills ${one.drill} and ${drill} both restore to this location, with different data`,
          'In one of the two drills, set the restore target of this location to { empty: <why> }, so that only the other drill restores it.',
        ),
      ),
  );
}

const covers = (outer: Place, { source }: Place): boolean =>
  isWithin(source, outer.source) &&
  !outer.keep.some((path) => isWithin(source, posix.join(outer.source, path)));
