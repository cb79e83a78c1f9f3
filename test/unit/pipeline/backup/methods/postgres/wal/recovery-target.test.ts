// The point in time that a restore recovers to.
import { expect, test } from 'vitest';
import {
  isAfter,
  parseTarget,
  recoverySetting,
} from '../../../../../../../src/pipeline/backup/methods/postgres/wal/recovery-target.ts';

const ENDED = '2026-11-23T02:15:07.123456Z';

test.for(['yesterday', '2026-11-23T02:15:07', '2026-13-23T02:15:07Z', '1763863200', ''])(
  'refuses the time "%s" and shows an example of a valid one',
  (time) => {
    expect(() => parseTarget(time, ENDED)).toThrow(
      expect.objectContaining({ blame: 'usage', hint: expect.stringContaining('2026-11-23T02:15:07') }),
    );
  },
);

test('refuses a time before the end of the base backup, to the microsecond', () => {
  expect(parseTarget(ENDED, ENDED)).toBe(ENDED);
  expect(() => parseTarget('2026-11-23T02:15:07.123455Z', ENDED)).toThrow(
    expect.objectContaining({ blame: 'finding', code: 'target-before-base' }),
  );
});

test('keeps microseconds and time zone', () => {
  const target = parseTarget('2026-11-23 02:15:07.120003 UTC', '');
  expect(target).toBe(parseTarget('2026-11-23T03:15:07.120003+01:00', ''));
  expect(target).toBe('2026-11-23T02:15:07.120003Z');
});

test('treats base as before every transaction in archived WAL, and latest as after it', () => {
  const [base, latest] = [parseTarget('base', ENDED), parseTarget('latest', ENDED)];
  expect(isAfter('0000-01-01T00:00:00.000000Z', base)).toBe(true);
  expect(isAfter('9999-12-31T23:59:59.999999Z', latest)).toBe(false);
  expect([base, latest].map(recoverySetting)).toEqual(['recovery_target=immediate', undefined]);
});
