// How many broken files are usual, and which are a finding.
import { expect, test } from 'vitest';
import type { FileKind } from '../../../../../src/pipeline/verify/application/formats/read-formats.ts';
import { judgeFiles } from '../../../../../src/pipeline/verify/application/judge-files.ts';
import { openNights } from '../../../../support/past.ts';

const UNSAMPLED = {
  unrecognised: 0,
  blocks: 0,
  staleIndexes: 0,
  sample: { weight: 1, recognised: 0, random: 0, ids: [], named: {} },
  tracked: {},
};

async function library(kind: FileKind = 'pictures') {
  const nights = await openNights();
  const night = (broken: number, read: number, { all = read, zeros = 0 } = {}) => {
    const kinds = { [kind]: { all, read, broken, zeros, folders: broken > 0 ? { 2026: broken } : {} } };
    return nights.night((past) =>
      judgeFiles(
        [
          {
            name: 'uploads',
            read: { ...UNSAMPLED, kinds, bytes: { all: all * 1e6, read: read * 1e6 }, turn: 0 },
          },
        ],
        past,
      ),
    );
  };
  return { ...nights, night };
}

test.each([
  [0, 40, 'pass: read all 40 files'],
  [2, 40, 'pass: 2 of 40 pictures in "uploads" are truncated or damaged (in the subdirectory "2026")'],
  [3, 30, 'fail: 3 of 30 pictures in "uploads" are truncated or damaged (in the subdirectory "2026")'],
  [2, 2, 'fail: 2 of 2 pictures in "uploads" are truncated or damaged (in the subdirectory "2026")'],
  [20, 1000, 'pass: 20 of 1000 pictures in "uploads" are truncated or damaged (in the subdirectory "2026")'],
])('judges %i broken pictures of %i in a first night', async (broken, read, result) => {
  expect(await (await library()).night(broken, read)).toBe(result);
});

test('says which share it has read, and names zeros', async () => {
  const { night } = await library();
  expect(await night(0, 50, { all: 1000 })).toBe(
    'pass: read 50 of 1,000 files, with 5 % of 1.0 GB: the newest, and the rest in rotation',
  );
  expect(await night(50, 50, { all: 1000, zeros: 50 })).toMatch(
    /^fail: 50 of 50 pictures in "uploads" that were read are filled with null bytes/,
  );
});

test('fails each night for more than is usual, until somebody accepts them', async () => {
  const { night, accept } = await library();
  await night(1, 1000);
  expect(await night(3, 1000)).toMatch(/^pass/);
  expect(await night(20, 1000)).toMatch(/^fail: .*; 4 of 2000 were in earlier drills$/);
  expect(await night(20, 1000)).toMatch(/^fail/);
  await accept('an old camera');
  expect(await night(20, 1000)).toMatch(/^pass: .*accepted: an old camera/);
  expect(await night(26, 1000)).toMatch(/^pass/);
  expect(await night(100, 1000)).toMatch(/^fail/);
});

test('fails for one repository, and an acceptance covers neither a second one nor a later one', async () => {
  const { night, accept } = await library('repositories');
  expect(await night(1, 7)).toBe(
    'fail: 1 of 7 git repositories in "uploads" is damaged, according to git fsck (in the subdirectory "2026")',
  );
  await accept('imported so');
  expect(await night(1, 7)).toMatch(/^pass/);
  expect(await night(2, 7)).toMatch(/^fail/);
  await night(0, 7);
  expect(await night(1, 7)).toMatch(/^fail/);
});
