// A schedule that stops is noticed without any setting.
import { expect, test } from 'vitest';
import { usualInterval } from '../../../../src/records/history/usual-interval.ts';

const HOUR = 3600;
/** @param hours of the starts, since a Monday at midnight */
const starts = (...hours: readonly number[]): string[] =>
  hours.map((hour) => new Date(Date.UTC(2026, 10, 23) + hour * HOUR * 1000).toISOString()).reverse();
const nights = (...days: readonly number[]): string[] => starts(...days.map((day) => day * 24 + 1.3));

test.each([
  ['a week of nights', nights(0, 1, 2, 3, 4, 5, 6), 26],
  ['nights that begin around midnight', starts(24, 47.9, 72.2, 95.8, 120.1, 144, 167.8), 26],
  ['nights between which people start it, too', starts(1, 9, 25, 39, 40, 49, 73, 97, 121, 133, 145), 26],
  ['working days', nights(0, 1, 2, 3, 4, 7, 8), 74],
  ['an outage of nine days in the weeks before', nights(0, 1, 2, 11, 12, 13, 14, 15, 16, 17, 18), 26],
  ['seven weeks', nights(0, 7, 14, 21, 28, 35, 42), 170],
  ['three nights, which may be working days', nights(0, 1, 2), 74],
])('%s', (_, times, hours) => {
  expect(usualInterval(times)).toBe(hours * HOUR);
});

test.each([
  ['two nights', nights(0, 1)],
  ['somebody who writes a drill', starts(9, 9.2, 9.5, 11, 14, 34.2, 40, 58.7, 60, 65, 83.4, 90, 111, 135.5)],
  ['no run', []],
])('%s are no schedule', (_, times) => {
  expect(usualInterval(times)).toBeUndefined();
});
