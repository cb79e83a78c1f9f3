// Turns what is known of a backup, of those before it and of production into the observation of a check.
import { notChecked, type Observation } from '../../../model/check.ts';
import type { Change, Contents, Counted } from '../../../model/contents.ts';
import { count } from '../../../support/count.ts';
import { compareContents, partMissing } from './compare.ts';
import type { Compared } from './compared.ts';
import { describeChanges, isSentence } from './describe.ts';
import { compareWithProduction, type Production } from './production.ts';
import { settleChanges } from './settle.ts';

const REPORTED = 'see the comparison with production';

/** @param accept returns the command that accepts a loss of this name @param changes as `listChanges` returns them @param notes what else belongs on the first screen */
export function observeChanges(
  accept: (name: string) => string,
  compared: Compared,
  changes: readonly Change[],
  notes: readonly string[] = [],
): Observation {
  const { of, before, production } = compared;
  const last = before.at(-1)?.takenAt;
  if (last === undefined && !production && changes.length === 0)
    return notChecked(
      'the drill has no row or file counts from earlier backups of this data, so there is nothing to compare with yet',
    );
  const comparable = countComparable(compared, changes);
  if (comparable === 0)
    return notChecked('no count of an earlier backup or of production is comparable with this backup');
  const facts = describeChanges(compared, changes, accept);
  const differences = facts.filter(({ isLoss }) => isLoss).map(({ text }) => text);
  const others = [
    ...(production ? ['what production counted'] : []),
    ...(last === undefined
      ? []
      : [`${count(before.length, 'backup')} before, the last of ${last.slice(0, 10)}`]),
  ];
  return {
    compared: comparable,
    differences,
    ...(differences.length === 0 && {
      detail: `no ${changes.some(({ because }) => because === REPORTED) ? 'further ' : ''}loss, compared with ${others.join(' and ')}`,
    }),
    comparison: {
      of,
      production: production !== undefined,
      backups: before.length,
      last: last ?? null,
      changes: [...notes.map((text) => ({ text, isLoss: false })), ...facts],
    },
  };
}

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

type Named = Pick<Change, 'kind' | 'name'>;
const has = (those: readonly Named[], { kind, name }: Named): boolean =>
  those.some((one) => one.kind === kind && one.name === name);

const findShortfalls = ({ production, now, before }: Compared): readonly Change[] =>
  production ? compareWithProduction(production, now, before) : [];

/** Returns the kinds of change that production's numbers can show. */
export const kindsIn = (production: Production | undefined): string[] => [
  ...Object.keys(production?.amounts ?? {}),
  ...(production?.definitions ? ['definitions'] : []),
];

/** Losses first. */
export function listChanges(compared: Compared): Change[] {
  const { of, now, before, accepted, inManifest = [] } = compared;
  const own = accepted.filter((one) => one.of === of);
  const isLeftOut = (change: Change): boolean =>
    own.some((one) => one.ofProduction && has([one], change) && partMissing(change) <= partMissing(one) * 2);
  const shortfalls = findShortfalls(compared).filter(({ isLoss }) => isLoss);
  const missing = shortfalls.filter((one) => !inManifest.includes(one.kind) && !isLeftOut(one));
  const guesses = compareContents(before, now, own).filter((change) => !has(missing, change));
  const since = settleChanges(guesses, compared).map((change) =>
    has(shortfalls, change) ? { ...change, isLoss: false, because: REPORTED } : change,
  );
  // Some flaws need no comparison: the next insert fails.
  const faults = Object.entries(now.flaws)
    .map(([name, number]) => ({ kind: 'flaws' as const, name, before: 0, now: number }))
    .filter((one) => one.now > 0 && isSentence(one.name) && !has([...since, ...own], one))
    .map((one) => ({ ...one, since: now.takenAt, isLoss: true }));
  const all = [...missing, ...faults, ...since];
  return [...all.filter(({ isLoss }) => isLoss), ...all.filter(({ isLoss }) => !isLoss)];
}

/** Returns the backup as later drills will know it. @param changes as `listChanges` returns them */
export const withFindings = (compared: Compared, changes: readonly Change[]): Contents => ({
  ...compared.now,
  losses: changes
    .filter(({ isLoss }) => isLoss)
    .map(({ kind, name, before, now, ofProduction }) => ({
      kind,
      name,
      before,
      now,
      ...(ofProduction && { ofProduction }),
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
