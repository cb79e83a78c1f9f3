// Layouts that a restore refuses on any machine that has a clone of the project.
import { existsSync } from 'node:fs';
import { posix } from 'node:path';
import { adviseOnUnused, describeUnused } from '../../pipeline/locate/wording/unused.ts';
import { isFromBackup } from '../../project/drill-file/targets.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { isSelected, type RestoreRequest } from './request.ts';
import { describePlace, locate, type Place, sourcesOf } from './places.ts';
import { type Row, stop } from './row.ts';

export const judgeLayout = (request: RestoreRequest, places: readonly Place[]): Row[] => [
  ...places.filter(({ role }) => role === 'data').flatMap((place) => judgeNeeded(request, place, places)),
  ...judgeSelection(request, places),
];

function judgeNeeded(request: RestoreRequest, place: Place, places: readonly Place[]): Row[] {
  const { source, entries, keep } = place;
  if (request.needed.includes(source) && existsSync(source))
    return [
      stop(
        source,
        'can’t be replaced from the backup, because swarm-drill uses this path during the restore, for example to read the compose files or the backup',
        'To keep the existing files, set the restore target of this path to `{ project: <reason> }` in the drill file, which means "use the files of the project directory, not the backup". To restore the data, choose another host path for it, in both the compose file and the drill file.',
      ),
    ];
  return request.targets.flatMap((target) => {
    if (target.kind !== 'load' || !entries.includes(target.name)) return [];
    const written = sourcesOf(target, request).map((one) => locate(one, places));
    return keep
      .map((path) => posix.join(source, path))
      .filter((path) => written.some((directory) => isWithin(path, directory)))
      .map((path) =>
        stop(
          path,
          `is not restored from the backup and would be lost, because it is inside the data directory of ${target.name}, which the database's restore tool may overwrite completely`,
          `Move ${path} out of the data directory.`,
        ),
      );
  });
}

/** A target is set aside as a whole. */
function judgeSelection(request: RestoreRequest, places: readonly Place[]): Row[] {
  if (!request.only) return [];
  const filled = places.filter(({ role }) => role === 'data');
  const containing = (source: string): Place | undefined =>
    filled.find((place) => isWithin(locate(source, places), place.source));
  const servers = request.found.stored.flatMap(({ target }) =>
    target.kind === 'dump' && !target.file ? target.service : [],
  );
  const ofEntries = request.targets
    .filter(isFromBackup)
    .filter((target) => !isSelected(request, target))
    .flatMap((target) => {
      const [place] = sourcesOf(target, request).flatMap((source) => containing(source) ?? []);
      const server = servers.find((one) => target.kind === 'dump' && !target.file && one === target.service);
      const subject = place ? describePlace(place) : server?.name;
      return subject === undefined
        ? []
        : stop(
            subject,
            `also has the data of ${target.name}, which is not selected`,
            `Add --only ${target.name}.`,
          );
    });
  const withoutEntry = request.found.missingEntries.flatMap(({ name, stack, text }) => {
    const source = stack.volumes.find((one) => one.name === name)?.fullName ?? name;
    const place = filled.find((one) => [one.source, one.volume?.Name].includes(source));
    return place
      ? stop(
          describePlace(place),
          'would be replaced as a whole, but only some of its files have a restore target',
          `In the drill file, add a restore target for the whole mount, which is called ${text}. Then select that target too with --only.`,
        )
      : [];
  });
  const unrestored = (request.found.unused ?? [])
    .filter(({ isNeeded }) => isNeeded)
    .map((one) =>
      stop(
        '--only',
        `the restore would replace existing data without restoring ${describeUnused(one)}`,
        `In the drill file, ${adviseOnUnused(one)}.`,
      ),
    );
  return [...ofEntries, ...withoutEntry, ...unrestored];
}
