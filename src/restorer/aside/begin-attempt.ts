// Records the state that this attempt has found, before anything changes: the rollback returns to it.
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { isWithin } from '../../project/mounts/project.ts';
import type { Helper } from '../machine/helper.ts';
import {
  type Attempt,
  type Cleared,
  filledExcept,
  helperName,
  plainTarget,
  RestoreRecord,
} from '../machine/record.ts';
import { purposeOf } from '../plan/archiving.ts';
import { homesOf } from '../plan/placement.ts';
import type { RestorePlan } from '../plan/plan.ts';
import { hasUserData, type SeenMachine, type SeenPlace } from '../plan/survey.ts';
import { containersToStop, describeStopped } from './containers.ts';
import { adopt, clear, pathOf } from './move-data.ts';

export async function beginAttempt(
  plan: RestorePlan,
  helper: Helper,
  seen: SeenMachine,
  id: string,
): Promise<void> {
  const { request, survey, placement } = plan;
  const { scope } = survey;
  // Other projects must still recognise a shared volume that `--only` does not select.
  const before = seen.record
    ? RestoreRecord.parse(seen.record)
    : { ...helper.record, filled: filledExcept(seen.lastFilled, seen.places) };
  const earlier: Attempt[] = [];
  for (const one of before.attempts) earlier.push(await journalAdopted(helper, one, seen));
  const containers = containersToStop(seen).map((one) => describeStopped(request, scope, one));
  const attempt: Attempt = {
    id,
    foundData: hasUserData(survey),
    isPartial: request.only !== undefined,
    stopped: [...scope.stopped],
    replaced: [...scope.replaced],
    containers,
    targets: seen.places.filter(isMovable).map((place) => targetOf(place, seen)),
    otherDatabases: Object.fromEntries(
      plan.otherDatabases.flatMap(({ service, names }) => (names ? [[service.name, [...names]]] : [])),
    ),
  };
  const isUsers = (source: string): boolean =>
    seen.places.some((place) => place.source === source && place.has === 'data of the user');
  // The owner has kept the result of the earlier restore. A rollback of one target must not undo that, too.
  const isNewRestore = request.only && seen.record?.isInProduction && before.pending.length === 0;
  await helper.write({
    ...before,
    pending: [
      ...new Set([...(request.only ? before.pending : []), ...seen.places.map(({ source }) => source)]),
    ],
    foreign: [...seen.foreign, ...survey.foreign],
    claims: Object.fromEntries(Object.entries(before.claims).filter(([source]) => !isUsers(source))),
    homes: Object.fromEntries(homesOf(placement)),
    purpose: purposeOf(plan),
    attempts: isNewRestore ? [attempt] : [...earlier, attempt],
  });
  await ignoreNotFound(seen.machine.engine.volumes.remove(helperName(seen.machine)));
}

const isMovable = ({ isShare, contents, has }: SeenPlace): boolean =>
  !isShare && !contents?.isShare && has !== 'shared';

function targetOf(
  { source, isFile, keep, committed, has, volume }: SeenPlace,
  { needed }: SeenMachine,
): Cleared {
  // A service must not find old data in a directory that it mounts.
  const isInMount = needed.some(
    (one) => one.role !== 'host' && one.source !== source && isWithin(source, one.source),
  );
  return {
    source,
    isFile,
    isBeside: source.startsWith('/') && has !== 'clone' && !isInMount,
    keep: [...keep],
    committed: [...committed],
    labels: { ...volume?.Labels },
  };
}

/** Enters `adopted` into the journal, and sets aside the dangling anonymous volumes, which `docker volume prune` would delete. */
async function journalAdopted(
  helper: Helper,
  { adopted, ...attempt }: Attempt,
  seen: SeenMachine,
): Promise<Attempt> {
  if (!adopted) return attempt;
  const targets = attempt.targets.flatMap((target) => {
    const place = seen.places.find(({ source }) => source === target.source);
    return place ? [place].filter(isMovable).map((one) => targetOf(one, seen)) : target;
  });
  for (const { source } of targets) {
    const to = adopted[source];
    await adopt(helper, attempt.id, source, to && ((await pathOf(helper, to)) ?? to));
  }
  const isRemoved = (id: string): boolean =>
    ![...seen.containers, ...seen.strangers].some(({ Id }) => Id === id);
  for (const { unnamed } of attempt.containers.filter(({ id }) => isRemoved(id)))
    for (const volume of Object.values(unnamed).filter(
      (one) => !targets.some(({ source }) => source === one),
    ))
      await clear(helper, attempt.id, plainTarget(volume));
  return { ...attempt, targets };
}
