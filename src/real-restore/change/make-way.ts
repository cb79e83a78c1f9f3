// Makes the machines as empty as the nodes of a drill. This is the only code of a restore that empties anything: a place that it has marked as
// its own, because it was empty or because its data is kept elsewhere.
import { posix } from 'node:path';
import { step } from '../../support/trace.ts';
import type { RealDeployment } from '../deploy/real-deployment.ts';
import type { Helper } from '../machine/helper.ts';
import { lookInto } from '../machine/look.ts';
import type { Machine } from '../machine/machine.ts';
import { runScript } from '../machine/run-script.ts';
import { homesOf } from '../plan/placement.ts';
import type { Place } from '../plan/places.ts';
import type { Plan } from '../plan/plan.ts';
import type { SeenMachine, SeenPlace } from '../plan/survey.ts';
import { beginAside, keepData, stopContainers } from './set-aside.ts';

/** @param plan without an obstacle @param helpers in the order of its machines */
export async function makeWay(
  plan: Plan,
  helpers: readonly Helper[],
  deployment: RealDeployment,
): Promise<void> {
  const { job, survey } = plan;
  const onEach = (work: (helper: Helper, seen: SeenMachine) => Promise<void>): Promise<unknown> =>
    Promise.all(survey.machines.map((seen, index) => work(helpers[index] as Helper, seen)));
  const isInUse = survey.inUse.length > 0;
  const setsAside =
    isInUse ||
    survey.machines.some(({ places, record }) => places.some(isUsers) || record?.aside?.isDone === false);

  await onEach((helper, seen) => begin(plan, helper, seen));
  if (setsAside) await onEach(beginAside);
  if (isInUse)
    await step('stop what runs', async () => {
      await onEach((helper, seen) => stopContainers(job, helper, seen));
      await deployment.discard();
    });
  else await deployment.discard();
  await onEach(async (helper, { machine, places: before }) => {
    const places = isInUse ? await Promise.all(before.map((place) => lookAgain(machine, place))) : before;
    if (setsAside) await keepData(helper, places.filter(isUsers));
    const { aside } = helper.record;
    await helper.write({
      stage: 'filling',
      places: places.map(({ source }) => source),
      aside: aside && { ...aside, isDone: true },
    });
    for (const place of places)
      if (isUsers(place) || place.has === 'unfinished') await emptyPlace(machine, place);
  });
}

const isUsers = ({ has }: SeenPlace): boolean => has === 'data of the user';

/** A server may write its first file when it shuts down. */
async function lookAgain(machine: Machine, place: SeenPlace): Promise<SeenPlace> {
  const hasData = isUsers(place) || (await lookInto(machine, place.source, {}))?.hasData === true;
  return hasData ? { ...place, has: 'data of the user' } : place;
}

/** Takes over from an earlier run only what is still its own. */
function begin(
  { job, survey, placement }: Plan,
  helper: Helper,
  { record, places }: SeenMachine,
): Promise<void> {
  const all = survey.machines.flatMap((seen) => seen.places);
  const isKept = (name: string): boolean =>
    all.some(({ has, entries }) => has === 'restored' && entries.includes(name));
  return helper.write({
    stage: survey.inUse.length > 0 ? 'preparing' : 'filling',
    at: job.found.at,
    places: places
      .filter(({ has }) => has === 'unfinished' || has === 'restored')
      .map(({ source }) => source),
    entries: Object.fromEntries(Object.entries(record?.entries ?? {}).filter(([name]) => isKept(name))),
    homes: Object.fromEntries(homesOf(placement)),
    aside: record?.aside,
    earlier: record?.earlier ?? [],
  });
}

/** Empties the folder /place. */
export const EMPTY = 'find /place -xdev -mindepth 1 ! -path /place/lost+found -delete';

export const emptyPlace = (
  machine: Machine,
  { source, isFile }: Pick<Place, 'source' | 'isFile'>,
): Promise<string> =>
  runScript(machine, {
    purpose: `empty ${source}`,
    text: isFile ? 'rm --force -- "/place/$1"' : EMPTY,
    args: [posix.basename(source)],
    writes: { '/place': isFile ? posix.dirname(source) : source },
  });
