// A repository that has lost most of its backups is a finding; a retention policy is not.
import { expect, test } from 'vitest';
import { compareRetained, lossOfOlder } from '../../../../../src/pipeline/verify/trends/retention.ts';
import type { Accepted, Retained } from '../../../../../src/model/contents.ts';

const days = (first: number, last: number): number[] =>
  Array.from({ length: last - first + 1 }, (_, index) => first + index);
const drill = (kept: readonly number[], last?: Retained, accepted: readonly Accepted[] = []): Retained =>
  compareRetained({ source: 'a', times: kept.map((day) => Date.UTC(2026, 0, day)) }, last, accepted);
const accept = ({ lost }: Retained): Accepted[] =>
  lost
    ? [{ ...lossOfOlder(lost), of: 'db', takenAt: lost.until, at: lost.until, by: 'Ada', because: 'pruned' }]
    : [];
const month = drill(days(1, 30));

test.for([
  ['the oldest expires', days(2, 31)],
  ['all have rotated since the last drill', days(61, 90)],
  ['they are thinned out', [7, 14, 21, ...days(28, 31)]],
] as const)('no loss: %s', ([, kept]) => {
  expect(drill(kept, month).lost).toBeUndefined();
});

test('a loss stays until it is accepted or the backups return', () => {
  const lost = drill([31], month);
  expect(lost.lost).toMatchObject({ had: 30, left: 1, gone: 30 });
  expect(drill([1, 31], month).lost).toBeDefined();
  expect(drill(days(31, 60), lost).lost).toEqual(lost.lost);
  expect(drill(days(1, 32), lost).lost).toBeUndefined();
  expect(drill([31, 32], lost, accept(lost)).lost).toBeUndefined();
  expect(drill([61], drill(days(31, 60)), accept(lost)).lost).toBeDefined();
});

test('a monthly prune is accepted once', () => {
  const accepted = accept(drill(days(25, 31), month));
  expect(drill(days(55, 61), drill(days(25, 60)), accepted).lost).toBeUndefined();
  expect(drill(days(58, 61), drill(days(25, 60)), accepted).lost).toBeDefined();
});
