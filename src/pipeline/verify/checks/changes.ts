// Compares what came back with the backups before, and with production where its backup job wrote down what there was.
import { isUpgrade } from '../../../project/drill-file/other-images.ts';
import { acceptCommand, readAccepted } from '../trends/accepted.ts';
import { type CheckNight, readCheckNights } from '../trends/check-nights.ts';
import type { Compared } from '../trends/compared.ts';
import { ALL } from '../trends/count-files.ts';
import { findDeletedTogether } from '../trends/deleted-together.ts';
import { rememberWithoutNames, revealNames } from '../trends/directory-names.ts';
import { kindsIn, listChanges, observeChanges, withFindings } from '../trends/judge.ts';
import type { Production } from '../trends/production.ts';
import { contentsFile, readContents, type Remembered } from '../trends/remembered.ts';
import { underTargetNames } from './other-checkout.ts';
import { totalsOf } from '../trends/totals.ts';
import { found as foundChange } from '../trends/wording/changes.ts';
import { DOES_NOT_PROVE, found, nameOfCheck } from '../trends/wording/comparison.ts';
import { toDrillFile } from '../../../drill/file-name.ts';
import type { Check, Observation } from '../../../model/check.ts';
import { type Change, type Contents, hasMoreThanSize, isCountedAlike } from '../../../model/contents.ts';
import type { Finding } from '../../../model/finding.ts';
import { notChecked, unproven } from '../../../model/observation.ts';
import { SMALLER } from '../../../formats/released-words.ts';
import { splitAtTar } from '../../../sources/archives/inside.ts';
import { reasonOf } from '../../../support/errors.ts';
import { isSameDirectory } from '../../../support/redaction/directory-name.ts';
import { noteNames, shownFile } from '../../../support/redaction/file-name.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { countFurther } from './count-further.ts';
import { countedServices } from './counted-services.ts';
import { countNights, doubtEdits, withSmallerCounted } from './earlier.ts';
import { findLostBackups } from './lost-backups.ts';
import { productionOf } from './matches-production.ts';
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
    name: nameOfCheck(name),
    required: true,
    doesNotProve: DOES_NOT_PROVE,
    covers: [],
    async observe() {
      const all = await (compared ??= compareAll(restored, context));
      return all.get(name) ?? unproven(found('restored-data-not-counted'));
    },
  }));
}

/** Compares with what earlier drills have counted, and with the listings and sizes of earlier backups. */
export const hasAllWithoutLoading = (restored: RestoredStacks, context: CheckContext): Check[] =>
  hasAllOfBefore(restored, { ...context, mayDestroy: false });

async function compareAll(
  restored: RestoredStacks,
  { drillFile, reports, spare, mayDestroy, isRealRestore }: CheckContext,
): Promise<ReadonlyMap<string, Observation>> {
  const { name: drill } = toDrillFile(drillFile);
  const read = restored.found.ordinaryRuns ?? reports;
  const file = read && contentsFile(read, drill);
  const accept = (thing: string): string => acceptCommand(drill, thing, reports);
  const history = file === undefined ? {} : await readContents(file);
  const stored = {
    known: withoutOtherTops(
      isRealRestore ? underTargetNames(history, restored.found.stored, restored.session.stacks) : history,
      restored.found.stored,
    ),
    accepted: await readAccepted(drillFile),
  };
  const { production, inManifest, problems } = await readProduction(restored);
  const counted = await countNights(restored, stored.known, {
    accepted: stored.accepted,
    production,
    spare,
    mayDestroy,
  });
  const { known, accepted } = await revealNames(
    stored,
    counted.flatMap(({ name, now, earlier }) => [
      now,
      ...earlier,
      // A volume with very many directories has only a total, and their digests would take long.
      ...(now.amounts.folders?.[ALL] === undefined ? [production.get(name) ?? []].flat() : []),
    ]),
  );
  const nights = counted.map(({ name, earlier, ...night }) => ({
    ...night,
    of: name,
    before: withSmallerCounted(withoutRepeats([...earlier, ...(known[name] ?? [])], night.now), night.now),
  }));
  const lastRowsCheck = file === undefined ? undefined : (await readCheckNights(file, '/rows')).at(-1);
  const deletions = findDeletedTogether(nights, (table) => namesFiles(table, lastRowsCheck));
  const observations = new Map<string, Observation>();
  const added: Record<string, readonly Contents[]> = {};
  for (const { of, now, before, problem: unreadable, smaller = [], isTruncated } of nights) {
    const first: Compared = {
      of,
      now,
      before,
      accepted,
      production: production.get(of),
      inManifest: kindsIn(inManifest.get(of)),
      deletions: deletions.filter((one) => one.of === of),
      isUpgrade: isUpgrade(restored.session),
    };
    const { problem, ...further } = await countFurther(restored, first, { spare, mayDestroy });
    // Those backups may have the name of a directory that has vanished.
    const named = await revealNames({ known: { [of]: further.before }, accepted });
    const compared: Compared = {
      ...first,
      ...further,
      before: named.known[of] ?? [],
      accepted: named.accepted,
    };
    const {
      gone,
      retained,
      changes: ofRepository,
    } = await findLostBackups(restored, compared, known[of] ?? []);
    const listed = isTruncated ? listChanges(compared) : doubtEdits(listChanges(compared), before);
    // People often copy only the newest backup to a new machine.
    const changes = [...(isRealRestore && !gone ? [] : ofRepository), ...listed];
    const isCut = changes.some((one) => one.name === SMALLER && one.isLoss);
    const notes = [
      problems.get(of) ?? [],
      problem === undefined ? [] : found('earlier-backup-unusable', { subject: of, error: problem }),
      isCut ? locateSmaller(of, smaller) : [],
    ].flat();
    const observed =
      whyUnproven(restored, compared, changes, unreadable) ??
      observeChanges(accept, compared, changes, notes);
    const excluded = unreadable === undefined ? [] : [{ what: unreadable, count: 1 }];
    const data = totalsOf(compared, retained);
    observations.set(of, {
      ...observed,
      ...(!('unproven' in observed) && { excluded }),
      ...(data && { data }),
    });
    // What the repository has lost is not a loss of this backup.
    const tonight = { ...withFindings(compared, listed), ...(retained && { retained }) };
    added[of] = [...compared.before, tonight, ...(gone ? [{ ...gone, isGone: true as const }] : [])];
  }
  if (reports !== undefined && !isRealRestore)
    await rememberWithoutNames(contentsFile(reports, drill), added, accepted);
  return observations;
}

function locateSmaller(subject: string, files: readonly string[]): Finding {
  const paths = files.toSorted();
  const finding = foundChange('smaller-file-examples', {
    subject,
    paths: [...new Set(paths.map(shownFile))],
  });
  noteNames(foundChange('smaller-file-examples', { subject, paths }).text, finding.text);
  return finding;
}

/** @param unreadable why earlier backups could not be read */
function whyUnproven(
  { data }: RestoredStacks,
  { of, now, before, production }: Compared,
  changes: readonly Change[],
  unreadable: string | undefined,
): Observation | undefined {
  if (production || changes.some(({ isLoss }) => isLoss)) return undefined;
  if (unreadable !== undefined && !before.some(hasMoreThanSize))
    return unproven(found('earlier-backup-unusable', { subject: of, error: unreadable }));
  const isDump = (data.entries.get(of)?.kind ?? 'files') !== 'files';
  return isDump && before.length > 0 && !before.some((one) => isCountedAlike(one, now))
    ? notChecked(found('only-size-compared'))
    : undefined;
}

/** The check `rows-find-files` runs earlier, and records each column that names files as `table.column`. */
const namesFiles = (table: string, night: CheckNight | undefined): boolean =>
  Object.keys(night?.usual ?? {}).some((column) => column.startsWith(`${table}.`));

/** Before the drill named a folder in the tar, all files were in that folder: they can't be compared with what is in it. */
function withoutOtherTops(known: Remembered, stored: readonly StoredTarget[]): Remembered {
  const tops = new Map(
    stored.map(({ target }) => [target.name, splitAtTar(target.path)?.inside.split('/')[1] ?? '']),
  );
  const isOther = (top = '', { amounts }: Contents): boolean =>
    top !== '' && isSameDirectory(Object.keys(amounts.folders ?? {}).join('/'), top);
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

/** Reads production's numbers from counts files and manifests, by service and volume, and what is wrong with a file of counts, by the service of its dump. */
async function readProduction(restored: RestoredStacks) {
  const { stored, manifests } = restored.found;
  const targets = stored.map(({ target }) => target);
  const production = new Map<string, Production>();
  const problems = new Map<string, Finding>();
  for (const one of stored) {
    const note = (problem: Finding): unknown => problems.set(one.target.name, problem);
    try {
      const counts = await readCountsOf(one, { targets, stacks: restored.session.stacks });
      for (const [name, counted] of Object.entries(counts?.counted ?? {})) production.set(name, counted);
      if (counts?.withoutTables !== undefined)
        note(found('counts-file-without-tables', { path: counts.withoutTables }));
    } catch (error) {
      note(found('counts-file-unusable', { error: reasonOf(error) }));
    }
  }
  const inManifest = manifests?.usable.length ? await productionOf(restored) : new Map<string, Production>();
  for (const [name, recorded] of inManifest) {
    // Only a counts file has the number of stored programs.
    production.set(name, { ...recorded, amounts: { ...production.get(name)?.amounts, ...recorded.amounts } });
    problems.delete(name);
  }
  return { production, inManifest, problems };
}
