import { expect, test } from 'vitest';
import { parseSeconds } from '../../../src/cli/commands/options.ts';
import { DURATION, parseDuration } from '../../../src/records/evidence/format/duration.ts';

test('options and rules take a time as a drill file does', () => {
  expect([parseSeconds('4h'), parseSeconds('90'), parseDuration('90m')]).toEqual([14_400, 90, 5400]);
});

test('evidence that is to be kept for 12m is not removed after twelve minutes', () => {
  expect('12m').not.toMatch(DURATION);
});
