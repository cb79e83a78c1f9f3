// Makes the restore targets as empty as those of a drill, by setting aside whatever they contain.
import { ignoreNotFound, ignoreRemoved, isConflict } from '../../lab/engine/errors.ts';
import { isAlive, isOfSwarm } from '../../pipeline/deploy/containers.ts';
import { labFailure } from '../../support/errors.ts';
import { step } from '../../support/trace.ts';
import { serviceOf } from '../../lab/swarm/service/containers.ts';
import type { RealDeployment } from '../deploy/real-deployment.ts';
import type { Helper } from '../machine/helper.ts';
import { type Attempt, filledExcept, plainTarget } from '../machine/record.ts';
import { createFor } from '../machine/run-script.ts';
import { judgeImmovable } from '../plan/obstacles-targets.ts';
import { describePlace } from '../plan/places.ts';
import type { RestorePlan } from '../plan/plan.ts';
import { startedServices } from '../plan/services.ts';
import { hasUserData, isDefined, type SeenMachine, type SeenPlace, takeSurvey } from '../plan/survey.ts';
import { containersToStop, stopContainers } from './containers.ts';
import { saveLayers } from './layers.ts';
import { clear, pathOf } from './move-data.ts';

/** @param helpers in the order of the plan's machines @returns for each of them, the targets whose restored files stay */
export async function makeWay(
  plan: RestorePlan,
  helpers: readonly Helper[],
  deployment: RealDeployment,
): Promise<SeenPlace[][]> {
  const { request, places, placement, survey } = plan;
  const onEach = <T>(
    work: (helper: Helper, seen: SeenMachine) => Promise<T>,
    { machines } = survey,
  ): Promise<T[]> => Promise.all(machines.map((seen, index) => work(helpers[index] as Helper, seen)));
  const stop = async (): Promise<void> => {
    await onEach((helper, seen) => stopAndSave(plan, helper, seen));
    await deployment.discard();
    await onEach((helper, seen) => removeReplaced(plan, helper, seen));
  };
  const hasContainers = helpers.some((helper) => attemptOf(helper).containers.length > 0);
  await (hasContainers ? step('stop the containers', stop) : stop());

  // A service may write while it shuts down. That matters only for targets that are not set aside anyway.
  const mayStay = ({ has, contents }: SeenPlace): boolean => has === 'restored' || contents?.isShare === true;
  const isStale = hasContainers && survey.machines.some((seen) => seen.places.some(mayStay));
  // A rollback needs all of the user's state as it was.
  const stays = ({ has }: SeenPlace): boolean =>
    has === 'shared' || (has === 'restored' && !hasUserData(survey));
  return onEach(
    (helper, seen) => clearTargets(helper, seen, seen.places.filter(stays)),
    isStale ? await takeSurvey(request, places, placement) : survey,
  );
}

const attemptOf = ({ record }: Helper): Attempt => record.attempts.at(-1) as Attempt;

const replacedIn = (
  { request, survey }: RestorePlan,
  { containers }: SeenMachine,
): SeenMachine['containers'] =>
  containers.filter((one) => isDefined(one, request) && survey.scope.replaced.has(serviceOf(one)));

/** Returns the containers that the restore removes, and those that it stops for good, which a prune then removes. */
function containersToSave(plan: RestorePlan, seen: SeenMachine): SeenMachine['containers'] {
  const replaced = replacedIn(plan, seen);
  const started = startedServices(plan.request).map(({ fullName }) => fullName);
  return seen.containers.filter(
    (one) => replaced.includes(one) || (isAlive(one) && !started.includes(serviceOf(one))),
  );
}

/** The tasks of a stack end later, with their services. */
async function stopAndSave(plan: RestorePlan, helper: Helper, seen: SeenMachine): Promise<void> {
  const { machine, containers } = seen;
  const attempt = attemptOf(helper);
  await stopContainers(
    plan.request,
    machine,
    containersToStop(seen).filter((one) => !isOfSwarm(one)),
  );
  await saveLayers(helper, attempt.id, containersToSave(plan, seen)).catch(async (error: unknown) => {
    // No data has moved yet. A prune that frees the disk would delete stopped containers.
    const stopped = containersToStop(seen).filter((one) => !isOfSwarm(one) && isAlive(one));
    await Promise.allSettled(stopped.map(({ Id }) => machine.engine.containers.start(Id)));
    throw error;
  });
  if (!containers.some(isOfSwarm)) return;
  // Swarm removes the anonymous volumes of a task, unless another container mounts them.
  for (const volume of attempt.containers.flatMap(({ unnamed }) => Object.values(unnamed)))
    await createFor(machine, { text: '', reads: { '/held': volume } });
}

async function removeReplaced(plan: RestorePlan, helper: Helper, seen: SeenMachine): Promise<void> {
  const { engine } = seen.machine;
  const { id, targets, replaced } = attemptOf(helper);
  const isUsedElsewhere = (volume: string): boolean =>
    seen.needed.some(({ source }) => source === volume) ||
    seen.strangers.some(({ Mounts }) => Mounts.some(({ Name }) => Name === volume));
  // An earlier attempt may have been killed after it removed a service.
  const unnamed = helper.record.attempts
    .flatMap(({ containers }) => containers.filter(({ service }) => replaced.includes(service)))
    .flatMap((container) => Object.values(container.unnamed))
    .filter((volume) => !isUsedElsewhere(volume) && !targets.some(({ source }) => source === volume));
  const emptied: string[] = [];
  for (const volume of new Set(unnamed)) {
    if ((await pathOf(helper, volume)) === undefined) continue;
    await clear(helper, id, plainTarget(volume));
    emptied.push(volume);
  }
  // Under another name, Compose would still take them for its own.
  for (const { Id } of replacedIn(plan, seen).filter((one) => !isOfSwarm(one)))
    await ignoreRemoved(engine, Id, engine.containers.remove(Id, { keepVolumes: true }));
  if (emptied.length > 0) await helper.stopTools();
  for (const volume of emptied)
    await ignoreNotFound(engine.volumes.remove(volume)).catch((error: unknown) => {
      if (!isConflict(error)) throw error;
    });
}

async function clearTargets(helper: Helper, seen: SeenMachine, staying: SeenPlace[]): Promise<SeenPlace[]> {
  const { id, targets } = attemptOf(helper);
  const cleared = seen.places.filter((place) => !staying.includes(place));
  await helper.write({ stage: 'filling', filled: filledExcept(helper.record.filled, cleared) });
  const occupied = cleared.filter(({ contents }) => contents?.hasData);
  for (const place of occupied) {
    const target = targets.find(({ source }) => source === place.source);
    if (!target)
      throw labFailure(`${describePlace(place)} has changed since the plan was made`, {
        code: 'not-moved',
        hint: judgeImmovable(seen, place)?.fix,
      });
    await step(`set ${describePlace(place)} aside`, () =>
      clear(helper, id, target, place.contents?.identity),
    );
  }
  // These were empty when the plan looked.
  const others = targets.filter(
    ({ source }) => ![...occupied, ...staying].some((one) => one.source === source),
  );
  await Promise.all(others.map((target) => clear(helper, id, target)));
  return staying;
}
