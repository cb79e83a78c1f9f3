// What has to be known with a result: the run was sealed late, less was asked than in the run before, the clock went back, or its files were
// removed too early.
import { isShownAs } from '../../../formats/expectation-names.ts';
import { storedName } from '../../../pipeline/verify/trends/directory-names.ts';
import { findLess, listGone } from './as-strict.ts';
import { nameOfRule, parseDuration } from './duration.ts';
import type { People } from './facts.ts';
import { CLOCK_TOLERANCE_MS, type DrillResult, type EndEntry, type LedgerEntry } from './ledger.ts';
import { findOtherLists } from './other-lists.ts';
import { describePause } from './pauses.ts';
import type { EvidencePredicate } from './predicate.ts';
import { laterName, listRenames } from './renames.ts';
import { listRemovals } from './removal.ts';
import { isFromArtifact } from './unpushed-ends.ts';

type Told = Pick<EndEntry, 'directory' | 'startedAt' | 'late' | 'drills'> & {
  /** When it was sealed, UTC, where that is known. */
  readonly at?: string;
  /** What was stated about it, where its files are here. */
  readonly predicate?: EvidencePredicate | null | undefined;
  /** Who could sign about it, by its own evidence.yml, where its files are here. */
  readonly people?: People | null | undefined;
};

export interface Circumstance {
  /** Null if it is about the whole run. */
  readonly drill: string | null;
  readonly text: string;
}

/** Returns them by the directory of the run. @param runs oldest first @param entries of the ledger */
export function listCircumstances(
  runs: readonly Told[],
  entries: readonly LedgerEntry[],
): ReadonlyMap<string, readonly Circumstance[]> {
  const planned = new Map(runs.map(({ directory, predicate }) => [directory, predicate?.plan.drills]));
  const all: Placed[] = [
    ...findClockSteps(entries).map(({ directory, at }) => ofRun(directory, `the clock went back to ${at}`)),
    ...listRenames(entries).map(({ from, to, directory }) => ({
      directory,
      drill: to,
      text: `was renamed: the old name of this drill is "${from}"`,
    })),
    ...findOtherLists(entries, (directory) => planned.get(directory)),
    ...findOtherPeople(runs),
    ...runs.flatMap(describeRun),
    ...findLessAsked(runs, entries),
    ...findLessStated(runs),
    // A promise to keep files may become shorter. Those of earlier runs were promised for longer.
    ...listRemovals(entries)
      .filter(({ isEarly }) => isEarly)
      .map(({ directory, seconds, promised }) =>
        ofRun(
          directory,
          `its files were removed after ${Math.floor((seconds ?? 0) / 86_400)} days, but ${promised} were promised when it ran`,
        ),
      ),
  ];
  const byRun = [...Map.groupBy(all, ({ directory }) => directory)];
  return new Map(
    byRun.map(([directory, own]) => [directory, own.map(({ drill, text }) => ({ drill, text }))]),
  );
}

type Placed = Circumstance & { readonly directory: string };
const ofRun = (directory: string, text: string): Placed => ({ directory, drill: null, text });

function describeRun({ directory, late, at, drills }: Told): Placed[] {
  const when = at === undefined ? '' : `, on ${at.slice(0, 10)}`;
  return [
    ...(late === undefined
      ? []
      : [ofRun(directory, `sealed late${when}, and could be changed until then: ${late}`)]),
    ...drills
      .filter(({ earlier }) => earlier)
      .map(({ drill }) => ({
        directory,
        drill,
        text: 'restored an earlier backup than the newest, on request',
      })),
  ];
}

/** Compares only with runs that recovered. Otherwise somebody could ask for less in a night that is red anyway, and nobody would notice. */
function* findLessAsked(runs: readonly Told[], entries: readonly LedgerEntry[]): Generator<Placed> {
  // Their drills count in the run that they were merged into.
  const merged = new Set(entries.flatMap((entry) => (entry.event === 'merge' ? entry.of : [])));
  const renames = listRenames(entries);
  const lastResults = new Map<string, DrillResult>();
  const lastPlans = new Map<string, PlannedDrill>();
  for (const { directory, startedAt, drills, predicate } of runs)
    for (const result of merged.has(directory) ? [] : drills.filter(isComparable)) {
      const { drill } = result;
      const today = laterName(renames, drill, startedAt);
      const planned = predicate?.plan.drills.find(({ name }) => name === drill);
      const texts = [
        ...findOtherScope(planned, lastPlans.get(today)),
        ...findLessChecked(result, lastResults.get(today)),
      ];
      yield* texts.map((text) => ({ directory, drill, text }));
      if (planned) lastPlans.set(today, planned);
      lastResults.set(today, result);
    }
}

function findLessChecked(result: DrillResult, before: DrillResult | undefined): string[] {
  if (!before) return [];
  const gone = listGone(result, before);
  const less = findLess(result, {
    ...before,
    expected: before.expected?.filter((name) => !gone.includes(name)),
  });
  return [
    ...(gone.length > 0 ? [`no longer made these checks: ${gone.join('; ')}`] : []),
    ...(less ? [`was less strict than before: ${less.retest}, previously ${less.finding}`] : []),
  ];
}

function* findLessStated(runs: readonly Told[]): Generator<Placed> {
  let before: EvidencePredicate | undefined;
  for (const { directory, predicate } of runs) {
    if (predicate && before) yield* findLaxer(predicate, before).map((text) => ofRun(directory, text));
    before = predicate ?? before;
  }
}

function* findOtherPeople(runs: readonly Told[]): Generator<Placed> {
  let before: People | undefined;
  for (const { directory, people } of runs) {
    if (people && before) yield* findNewPeople(people, before).map((text) => ofRun(directory, text));
    before = people ?? before;
  }
}

/** Returns the entries at which the clock had gone back. */
export function findClockSteps(entries: readonly LedgerEntry[]): LedgerEntry[] {
  // Runs that are sealed late or merged are entered out of turn.
  const runs = entries.filter(
    (entry) =>
      entry.event === 'start' ||
      (entry.event === 'end' && entry.late === undefined && !isFromArtifact(entry)),
  );
  return runs.filter(
    ({ at }, index) => Date.parse(at) < Date.parse(runs[index - 1]?.at ?? at) - CLOCK_TOLERANCE_MS,
  );
}

export const toSentence = ({ drill, text }: Circumstance): string =>
  drill === null ? text : `${drill} ${text}`;

/** A drill that stopped before its last check does not show what it would have checked. */
const isComparable = ({ verdict, proven, earlier }: DrillResult): boolean =>
  verdict === 'recovered' && proven !== null && !earlier;

/** Returns what evidence.yml and accepted changes ask less than before. */
function findLaxer(now: EvidencePredicate, before: EvidencePredicate): string[] {
  const excluded = new Set(before.scope.exclusions.map(({ object }) => object));
  const accepted = new Set(listAccepted(before).map(({ key }) => key));
  const paused = new Set(before.identity.pauses?.map(describePause));
  const [keep, kept] = [now.integrity.retention, before.integrity.retention];
  return [
    ...listAccepted(now).flatMap(({ key, text, why }) => (accepted.has(key) ? [] : [`${text}: ${why}`])),
    ...now.scope.exclusions
      .filter(({ object }) => !excluded.has(object))
      .map((one) => `no check has to cover ${one.object} until ${one.until}: ${one.reason}`),
    ...(now.identity.pauses ?? []).map(describePause).filter((text) => !paused.has(text)),
    ...before.identity.frequency.flatMap((rule) => {
      const name = nameOfRule(rule);
      const every = now.identity.frequency.find((one) => nameOfRule(one) === name)?.every;
      if (every === undefined) return [`${name} need not recover every ${rule.every} any more`];
      return parseDuration(every) > parseDuration(rule.every)
        ? [`${name} has to recover every ${every}, before every ${rule.every}`]
        : [];
    }),
    ...(kept !== null && (keep === null || parseDuration(keep) < parseDuration(kept))
      ? [`files are kept for ${keep ?? 'no stated time'}, before for ${kept}`]
      : []),
  ];
}

type PlannedDrill = EvidencePredicate['plan']['drills'][number];

/** What a drill finds depends on the backup that it reads, and on the services that it starts. */
function findOtherScope(now?: PlannedDrill, before?: PlannedDrill): string[] {
  if (now?.stores === undefined || before?.stores === undefined) return [];
  const added = (now.leftOut ?? []).filter((name) => !before.leftOut?.includes(name));
  const excuses = (now.excuses ?? []).filter(
    (one) => before.excuses?.some((other) => isShownAs(one, other)) === false,
  );
  return [
    ...(now.stores === before.stores || now.digestKey !== before.digestKey
      ? []
      : ['read its backups from another place than before']),
    ...(added.length > 0 ? [`left out ${added.join(', ')}, which ran before`] : []),
    ...Object.entries(now.restores ? (before.restores ?? {}) : {}).flatMap(([name, digest]) => {
      if (now.restores?.[name] === undefined) return `no longer restored ${name}`;
      return now.restores[name] === digest ? [] : `restored ${name} from another path than before`;
    }),
    ...(excuses.length > 0 ? [`let pass what it did not before: ${excuses.join('; ')}`] : []),
  ];
}

/** Whoever can write evidence.yml can give himself the right to close a finding. */
function findNewPeople(now: People, before: People): string[] {
  return (['approvers', 'reviewers'] as const).flatMap((role) => {
    const known = new Set(before[role]?.map(({ key }) => key));
    const added = (now[role] ?? []).filter(({ key }) => !known.has(key));
    return added.map(({ name }) => `evidence.yml has a new ${role.slice(0, -1)}, ${name}`);
  });
}

const listAccepted = ({ plan }: EvidencePredicate) =>
  plan.drills.flatMap(({ name: drill, accepted = [] }) =>
    accepted.map((one) => ({
      // An older plan has the plain name of a directory, where a newer one has its id.
      key: `${drill}: ${storedName(one, one.name)} of ${one.of}`,
      text: `${drill}: ${one.name} of ${one.of} may be missing`,
      why: `${one.because} (${one.by})`,
    })),
  );
