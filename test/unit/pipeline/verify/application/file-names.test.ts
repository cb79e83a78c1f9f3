// The names of files are kept as hashes.
import { expect, test } from 'vitest';
import { FileNames } from '../../../../../src/pipeline/verify/application/rows/file-names.ts';

test('takes none of 300,000 files for another one, and finds none that is not there', () => {
  const names = new FileNames();
  const paths = Array.from({ length: 300_000 }, (_, n) => `${Math.floor(n / 1000)}/picture-${n}.png`);
  for (const path of paths) names.add(path, { changedAt: undefined, copiedAt: 0 });
  expect(paths.filter((path, file) => names.find(path, 2) !== file)).toEqual([]);
  expect(paths.filter((path) => names.find(`${path}x`, 1) !== undefined)).toEqual([]);
});
