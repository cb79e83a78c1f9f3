// Compares what came back with the backups before, and with production where its backup job wrote down what there was.
import { acceptCommand, readAccepted } from '../../contents/accepted.ts';
import { changeOf, findGone, reasonToRemove } from '../../contents/gone.ts';
import { listChanges, observeChanges } from '../../contents/judge.ts';
import { contentsFile, readContents, rememberContents, type Remembered } from '../../contents/remembered.ts';
import { toDrillFile } from '../../drill/file-name.ts';
import type { Check, Observation } from '../../model/check.ts';
import type { Contents, Counted } from '../../model/contents.ts';
import { SMALLER } from '../../model/released-words.ts';
import { NEWEST_FILE } from '../../store/age.ts';
import { splitAtTar } from '../../store/archives/inside.ts';
import { storeKindOf } from '../../store/kinds.ts';
import { reasonOf } from '../../support/errors.ts';
import type { StoredTarget } from '../locate/find-stored.ts';
import { countedServices } from './counted-services.ts';
import { countNights, hasMoreThanSize, isCountedAlike } from './earlier.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';
import { readCountsOf } from './production-counts.ts';

/** Returns a check for each database and volume that came back. They are made last: the dump of an earlier backup takes the place of the data. */
export function hasAllOfBefore(restored: RestoredStacks, context: CheckContext): Check[] {
  let compared: Promise<ReadonlyMap<string, Observation>> | undefined;
  const names = [
    ...restored.found.stored.map(({ target }) => target.name),
    ...countedServices(restored).map(({ name }) => name),
  ];
  return names.map((name) => ({
    kind: 'has-all',
    subject: name,
    name: `${name}: has all that the backups before had`,
    required: true,
    doesNotProve: 'that each row and file has the contents that it had: only their number is compared',
    covers: [],
    async observe() {
      const all = await (compared ??= compareAll(restored, context));
      return all.get(name) ?? { unproven: 'what came back was not counted' };
    },
  }));
}

async function compareAll(
  restored: RestoredStacks,
  { drillFile, reports, spare, mayDestroy, hidesFileNames }: CheckContext,
): Promise<ReadonlyMap<string, Observation>> {
  const { name: drill } = toDrillFile(drillFile);
  const file = reports && contentsFile(reports, drill);
  const accept = (thing: string): string => acceptCommand(drill, thing, reports);
  const known = withoutOtherTops(file === undefined ? {} : await readContents(file), restored.found.stored);
  const accepted = await readAccepted(drillFile);
  const production = await readProduction(restored);
  const observations = new Map<string, Observation>();
  const added: Record<string, readonly Contents[]> = {};
  for (const night of await countNights(restored, known, { accepted, spare, mayDestroy })) {
    const { name, now, earlier, problem: unknown, smaller = [] } = night;
    const before = withoutRepeats([...earlier, ...(known[name] ?? [])], now);
    const compared = { of: name, now, before, accepted, production: production.counted[name] };
    const gone = findGoneOf(name, restored, known[name] ?? [], now);
    const listed = listChanges(compared);
    const changes = [...(gone ? [changeOf(gone, now, reasonToRemove(accepted, name, gone))] : []), ...listed];
    const isCompared = compared.production !== undefined || before.some(hasMoreThanSize);
    const isUnknown = unknown !== undefined && !isCompared && !changes.some(({ isLoss }) => isLoss);
    const problem = production.problems.get(name);
    const isCut = changes.some((one) => one.name === SMALLER && one.isLoss);
    const notes = [
      problem ?? [],
      isCut && !hidesFileNames ? `smaller than before (${name}): ${smaller.join(', ')}` : [],
    ].flat();
    const isBySize =
      (restored.data.entries.get(name)?.kind ?? 'files') !== 'files' &&
      before.length > 0 &&
      compared.production === undefined &&
      !before.some((one) => isCountedAlike(one, now)) &&
      !changes.some(({ isLoss }) => isLoss);
    const observed: Observation = isUnknown
      ? { unproven: `the backups before can't be read: ${unknown}` }
      : isBySize
        ? {
            unproven: 'only its size was compared: nothing has counted what it and an earlier backup have',
            isOpen: true,
          }
        : observeChanges(accept, compared, changes, notes);
    const excluded = unknown === undefined ? [] : [{ what: unknown, count: 1 }];
    observations.set(name, 'unproven' in observed ? observed : { ...observed, excluded });
    // It is missing in the store, and not in the backup that is left.
    const losses = listed
      .filter(({ isLoss }) => isLoss)
      .map(({ kind, name: thing, before: had, now: has, ofProduction }) => ({
        kind,
        name: thing,
        before: had,
        now: has,
        ...(ofProduction && { ofProduction }),
      }));
    added[name] = [...before, { ...now, losses }, ...(gone ? [{ ...gone, isGone: true as const }] : [])];
  }
  if (file !== undefined) await rememberContents(file, added);
  return observations;
}

/** Returns the backup that the last drill restored, if only older ones are left. Whoever asks for an older one knows that there are others. */
function findGoneOf(
  name: string,
  { found }: RestoredStacks,
  known: readonly Contents[],
  now: Contents,
): Contents | undefined {
  const one = found.stored.find(({ target }) => target.name === name);
  if (found.at !== undefined || !one) return undefined;
  const isDated = storeKindOf(one.target.from).hasOneName && one.item.datedBy !== NEWEST_FILE;
  return findGone(known, now, isDated);
}

/** Before the drill named a folder in the tar, all files were in that folder: they can't be compared with what is in it. */
function withoutOtherTops(known: Remembered, stored: readonly StoredTarget[]): Remembered {
  const tops = new Map(
    stored.map(({ target }) => [target.name, splitAtTar(target.path)?.inside.split('/')[1] ?? '']),
  );
  const isOther = (top = '', { amounts }: Contents): boolean =>
    top !== '' && Object.keys(amounts.folders ?? {}).join('/') === top;
  return Object.fromEntries(
    Object.entries(known).map(([name, nights]) => [
      name,
      nights.filter((one) => !isOther(tops.get(name), one)),
    ]),
  );
}

/** What a drill has counted is better than what the store lists, and anything better than a size alone. */
function withoutRepeats(all: readonly Contents[], now: Contents): Contents[] {
  const sorted = all.toSorted((a, b) => Number(hasMoreThanSize(a)) - Number(hasMoreThanSize(b)));
  const before = sorted.filter(({ takenAt }) => takenAt < now.takenAt);
  const byTime = new Map(before.map((one) => [one.takenAt, one]));
  return [...byTime.values()].sort((a, b) => (a.takenAt < b.takenAt ? -1 : 1));
}

/** Reads what the backup jobs counted, by service and volume, and what is wrong with a file of counts, by the service of its dump. */
async function readProduction({ found, session }: RestoredStacks) {
  const targets = found.stored.map(({ target }) => target);
  const counted: Record<string, Counted> = {};
  const problems = new Map<string, string>();
  for (const one of found.stored) {
    const note = (reason: string): unknown =>
      problems.set(one.target.name, `not compared with production: ${reason}`);
    try {
      const counts = await readCountsOf(one, { targets, stacks: session.stacks });
      Object.assign(counted, counts?.counted);
      if (counts?.problem !== undefined) note(counts.problem);
    } catch (error) {
      note(reasonOf(error));
    }
  }
  return { counted, problems };
}
