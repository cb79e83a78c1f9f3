// What an answer of a database or a service means for an expectation.
import { expect, test } from 'vitest';
import { parseDuration } from '../../../../../src/support/duration.ts';
import { allowsZero, compareValue } from '../../../../../src/pipeline/verify/expect/question.ts';
import { describeBounds } from '../../../../../src/pipeline/verify/expect/names.ts';
import { formatAge } from '../../../../../src/support/clock.ts';
import { seconds } from '../../../../../src/support/clock.ts';

const measured = { backupAt: new Date('2026-12-20T02:00:00Z') };
const holds = (value: string | null, bounds: Parameters<typeof compareValue>[1]): boolean =>
  compareValue(value, bounds, measured).holds;

test('a number is compared, and nothing else passes for one', () => {
  expect(holds('20000', { 'at-least': 20_000 })).toBe(true);
  expect(holds('19999', { 'at-least': 20_000 })).toBe(false);
  expect(holds('3', { 'at-most': 2 })).toBe(false);
  for (const value of ['', ' ', 'many', null]) expect(holds(value, { 'at-least': 0 })).toBe(false);
});

test('equal values may be written as numbers or texts', () => {
  expect(holds('7', { equals: 7 })).toBe(true);
  expect(holds('7.0', { equals: 7 })).toBe(true);
  expect(holds('open', { equals: 'open' })).toBe(true);
  expect(holds('Open', { equals: 'open' })).toBe(false);
  for (const nothing of ['', ' ']) expect(holds(nothing, { equals: 0 })).toBe(false);
});

test('what an emptied table answers is good enough for some bounds', () => {
  for (const bounds of [
    { 'at-least': 0 },
    { 'at-most': 600 },
    { equals: 0 },
    { 'at-least': -1, 'at-most': 0 },
  ])
    expect([bounds, allowsZero(bounds, '500')]).toEqual([bounds, true]);
  for (const bounds of [
    { 'at-least': 1 },
    { 'at-least': 400, 'at-most': 600 },
    { equals: 7 },
    { equals: 'open' },
    { 'at-most': 9, 'not-older-than': seconds(60) },
  ])
    expect([bounds, allowsZero(bounds, '500')]).toEqual([bounds, false]);
  // Without a bound, the value of tonight tells.
  expect(['0', '', '20000', 'Jane'].map((found) => allowsZero({}, found))).toEqual([
    true,
    true,
    false,
    false,
  ]);
});

test('times are measured from the backup, in UTC, however they are written', () => {
  const bounds = { 'not-older-than': seconds(26 * 3600) };
  for (const young of [
    '2026-12-19T23:00:00Z',
    '2026-12-19 23:00:00',
    '2026-12-19 23:00:00.123+00',
    '2026-12-19',
    '1797721200',
  ])
    expect([young, holds(young, bounds)]).toEqual([young, true]);
  for (const old of ['2026-12-18T23:00:00Z', '2026-12-18 23:00:00', '1', 'yesterday', '', '12/20/2026'])
    expect([old, holds(old, bounds)]).toEqual([old, false]);
});

test('a value of a customer is not repeated', () => {
  expect(compareValue('Jane Doe', { equals: 'John Doe' }, measured).found).toBe('another value');
  expect(compareValue('Jane Doe', {}, measured)).toEqual({ holds: true, found: 'a value' });
});

test('times in a drill file are written as people write them', () => {
  expect(['26h', '90 m', '1d 12h', '2D', '30min', '1.5h'].map(parseDuration)).toEqual([
    93_600, 5400, 129_600, 172_800, 1800, 5400,
  ]);
  expect(['soon', '', '26', 'h', '26 hours ago'].map(parseDuration)).toEqual(Array(5).fill(undefined));
  expect([90, 5400, 93_600, 30 * 86_400].map(formatAge)).toEqual(['90 s', '90 min', '26 h', '30 d']);
  expect([48 * 3600, 55 * 3600].map(formatAge)).toEqual(['2 d', '2.3 d']);
  expect(describeBounds({ 'at-least': 2, 'not-older-than': seconds(93_600) })).toBe(
    'at least 2, not older than 26 h',
  );
});
