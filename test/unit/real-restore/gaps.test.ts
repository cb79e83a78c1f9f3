import { expect, test } from 'vitest';
import { checkOfGaps, type Gap } from '../../../src/real-restore/plan/gaps.ts';

const declared: Gap = { name: 'cache', isDeclared: true, reason: 'it is declared empty', fix: '' };
const open: Gap = { name: 'radio', isDeclared: false, reason: 'it has no entry', fix: '' };

test('a gap leaves a required check unproven', async () => {
  const [check] = checkOfGaps([declared, open]);
  expect(check?.required).toBe(true);
  expect(await check?.observe()).toEqual({ unproven: 'radio was not restored: it has no entry' });
});

test('a declared gap adds no check', () => {
  expect(checkOfGaps([declared])).toEqual([]);
});
