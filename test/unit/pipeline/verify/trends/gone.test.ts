import { expect, test } from 'vitest';
import { findGone } from '../../../../../src/pipeline/verify/trends/gone.ts';

const backupOf = (time: string) => ({ backup: 'directory /srv/dumps', takenAt: `2027-01-08T${time}Z` });
const known = [backupOf('03:00:05.750')];

test('takes a copy without the fraction of its time for the same backup', () => {
  expect(findGone(known, backupOf('03:00:05.000'), true)).toBeUndefined();
});

test('finds a backup that is newer than the newest one left', () => {
  expect(findGone(known, backupOf('03:00:04.999'), true)).toBe(known[0]);
});
