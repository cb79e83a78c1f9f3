// Turns what is known of a backup, of those before it and of production into the observation of a check.
import type { Observation } from '../../../model/check.ts';
import {
  type Accepted,
  type Change,
  type Contents,
  type Counted,
  isCountedAlike,
} from '../../../model/contents.ts';
import type { Finding } from '../../../model/finding.ts';
import { notChecked, observed, unproven } from '../../../model/observation.ts';
import { matchesPattern } from './accepted.ts';
import { describeChanges, type ListedChange } from './change-facts.ts';
import { isOfOneObject } from './change-finding.ts';
import { compareContents, partMissing } from './compare.ts';
import type { Compared } from './compared.ts';
import { compareWithProduction, type Production } from './production.ts';
import { has, settleChanges } from './settle.ts';
import { BECAUSE } from './wording/because.ts';
import { describeNoLoss, found } from './wording/comparison.ts';

/** @param accept returns the command that accepts a loss of this name @param changes as `listChanges` returns them @param notes what else belongs on the first screen */
export function observeChanges(
  accept: (name: string) => string,
  compared: Compared,
  changes: readonly Change[],
  notes: readonly Finding[] = [],
): Observation {
  const { of, now, before, production } = compared;
  const counted = before.filter((one) => isCountedAlike(one, now));
  const last = (counted.at(-1) ?? before.at(-1))?.takenAt;
  if (last === undefined && !production && changes.length === 0)
    return notChecked(found('no-earlier-counts'));
  const comparable = countComparable(compared, changes);
  if (comparable === 0) return notChecked(found('no-comparable-counts'));
  const listed: ListedChange[] = [
    ...notes.map((finding) => ({ finding, isLoss: false })),
    ...describeChanges(compared, changes, accept),
  ];
  const differences = listed.flatMap(({ finding, isLoss }) => (isLoss ? finding : []));
  const doubts = listed.flatMap(({ finding, isLoss, accept: command }) =>
    isLoss || command === undefined ? [] : { ...finding, is: 'doubt' as const, accept: command },
  );
  const remarks = listed.flatMap(({ finding, accept: command }) => (command === undefined ? finding : []));
  const backups = before.filter(
    (one) => counted.includes(one) || (now.amounts.bytes && one.amounts.bytes),
  ).length;
  const comparison = {
    of,
    production: production !== undefined,
    backups,
    counted: counted.length,
    last: backups === 0 ? null : (last ?? null),
    changes: listed.map(({ finding, ...fact }) => ({ text: finding.text, ...fact })),
  };
  const beside = { comparison, findings: doubts, remarks };
  if (differences.length === 0 && doubts.length > 0) return unproven(doubts, beside);
  return observed({
    compared: comparable,
    differences,
    ...(differences.length === 0 && {
      detail: describeNoLoss(comparison, { isFurther: isAnyReported(compared, changes) }),
    }),
    ...beside,
  });
}

/** Whether one of the changes is left to the comparison with production. */
const isAnyReported = (compared: Compared, changes: readonly Change[]): boolean =>
  findShortfalls(compared).some((one) => one.isLoss && has(changes, one));

/** Counts what could have been lost: only what an earlier backup or production had, of the kinds that were counted in this backup. */
function countComparable({ now, before, production }: Compared, changes: readonly Change[]): number {
  const byKind = ({
    amounts,
    flaws,
    definitions,
  }: Counted): Readonly<Record<string, object | undefined>> => ({ ...amounts, flaws, definitions });
  const earlier = before.map(byKind);
  const keys = new Set(changes.map(({ kind, name }) => `${kind} ${name}`));
  for (const [kind, counted] of Object.entries(byKind(now))) {
    const had = {
      ...earlier.findLast((one) => one[kind])?.[kind],
      ...(production && byKind(production)[kind]),
    };
    // An amount of 0 cannot shrink, but flaws can appear.
    const names = Object.entries(had).flatMap(([name, was]) => (was === 0 && kind !== 'flaws' ? [] : name));
    if (counted) for (const name of names) keys.add(`${kind} ${name}`);
  }
  return keys.size;
}

const findShortfalls = ({ of, production, now, before, accepted }: Compared): readonly Change[] =>
  production
    ? compareWithProduction(
        production,
        now,
        before,
        accepted.filter((one) => one.of === of),
      )
    : [];

/** Returns the kinds of change that production's numbers can show. */
export const kindsIn = (production: Production | undefined): string[] => [
  ...Object.keys(production?.amounts ?? {}),
  ...(production?.definitions ? ['definitions'] : []),
];

/** What a backup leaves out on purpose is missing next to production each night, until one has it again. */
function coversShortfall(consent: Accepted, change: Change, before: readonly Contents[]): boolean {
  const { ofProduction, kind, name, once, recurring, takenAt } = consent;
  if (!ofProduction || kind !== change.kind) return false;
  if (recurring !== undefined) return matchesPattern(recurring, change.name);
  const isOver = once && before.some((one) => one.takenAt > takenAt && !one.belowProduction?.includes(name));
  return name === change.name && !isOver && partMissing(change) <= partMissing(consent) * (once ? 1 : 2);
}

/** Losses first. */
export function listChanges(compared: Compared): Change[] {
  const { of, now, before, accepted, inManifest = [] } = compared;
  const own = accepted.filter((one) => one.of === of);
  const shortfalls = findShortfalls(compared).filter(({ isLoss }) => isLoss);
  const missing = shortfalls.filter(
    (one) => !inManifest.includes(one.kind) && !own.some((consent) => coversShortfall(consent, one, before)),
  );
  const fallen = compareContents(before, now, own, compared).filter((change) => !has(missing, change));
  /** A shortfall stands for the fall, unless production's number is an estimate, or has halved as well. */
  const isReported = (change: Change): boolean =>
    shortfalls.some(
      (one) =>
        has([one], change) &&
        one.because !== BECAUSE.unconfirmedEstimate &&
        !(change.isMajor && (one.before ?? 0) * 2 < (change.before ?? 0)),
    );
  const since = settleChanges(fallen, compared).map((change) =>
    isReported(change) ? { ...change, isLoss: false, because: BECAUSE.reported } : change,
  );
  // Some flaws need no comparison: the next insert fails.
  const faults = Object.entries(now.flaws)
    .map(([name, number]) => ({ kind: 'flaws' as const, name, before: 0, now: number }))
    .filter((one) => one.now > 0 && isOfOneObject(one.name) && !has([...since, ...own], one))
    .map((one) => ({ ...one, since: now.takenAt, isLoss: true }));
  const all = [...missing, ...faults, ...since];
  return [...all.filter(({ isLoss }) => isLoss), ...all.filter(({ isLoss }) => !isLoss)];
}

/** Returns the backup as later drills will know it. @param changes as `listChanges` returns them */
export const withFindings = (compared: Compared, changes: readonly Change[]): Contents => ({
  ...compared.now,
  losses: changes
    .filter(({ isLoss }) => isLoss)
    .map(({ kind, name, before, now, ofProduction, isDoubt }) => ({
      kind,
      name,
      before,
      now,
      ...(ofProduction && { ofProduction }),
      ...(isDoubt && { isDoubt }),
    })),
  ...(compared.production && {
    belowProduction: findShortfalls(compared).flatMap(({ kind, name, isLoss, now }) =>
      kind !== 'definitions' && (isLoss || !now) ? name : [],
    ),
  }),
  ...(compared.production?.tables && {
    deleted: Object.fromEntries(
      Object.entries(compared.production.tables).flatMap(([name, { deleted }]) =>
        deleted === undefined ? [] : [[name, deleted]],
      ),
    ),
  }),
});
