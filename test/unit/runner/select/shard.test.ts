// Machines that don't know each other must split a run into parts that fit together.
import { expect, test } from 'vitest';
import { drillsOfShard } from '../../../../src/runner/select/shard.ts';
import type { Drill } from '../../../../src/drill/plan.ts';

const drills = ['e', 'a', 'd', 'b', 'c'].map((name) => ({ name }) as Drill);

const split = (of: number): string[][] =>
  Array.from({ length: of }, (_, at) => drillsOfShard(drills, { index: at + 1, of }).map(({ name }) => name));

test('deals drills out by name, and keeps their order within a shard', () => {
  expect(split(2)).toEqual([
    ['e', 'a', 'c'],
    ['d', 'b'],
  ]);
});

test.for([1, 2, 3, 4, 5])('gives every drill to exactly one of %i shards', (number) => {
  expect(split(number).flat().sort()).toEqual(['a', 'b', 'c', 'd', 'e']);
});
