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

const IN_2026 = { filledWithNulls: 0, isSample: false, directories: ['2026'], hasMoreDirectories: false };

test('passes whole pictures in a first night', async () => {
  expect(await (await library()).night(0, 40)).toEqual({
    result: 'pass',
    detail: 'read all 40 files',
    reasons: [],
  });
});

test.each([
  [2, 40, 'pass'],
  [3, 30, 'fail'],
  [2, 2, 'fail'],
  [20, 1000, 'unproven'],
])('judges %i broken pictures of %i in a first night', async (damaged, read, result) => {
  const night = await (await library()).night(damaged, read);
  expect(night).toMatchObject({ result, reasons: [{ code: 'files-damaged', subject: 'uploads' }] });
  expect(night.reasons[0]?.params).toEqual({ kind: 'picture', damaged, read, ...IN_2026 });
});

test('leaves even one file of null bytes to a person, in each night', async () => {
  const { night, accept } = await library();
  await night(0, 1000);
  for (const said of [await night(1, 1000, { zeros: 1 }), await night(1, 1000, { zeros: 1 })])
    expect(said).toMatchObject({ result: 'unproven', reasons: [{ params: { filledWithNulls: 1 } }] });
  await accept('the same in production');
  expect(await night(1, 1000, { zeros: 1 })).toMatchObject({ result: 'pass' });
  expect(await night(2, 1000, { zeros: 2 })).toMatchObject({ result: 'unproven' });
});

test('says which share it has read, and names zeros', async () => {
  const { night } = await library();
  expect(await night(0, 50, { all: 1000 })).toEqual({
    result: 'pass',
    detail: 'read 50 of 1,000 files, with 5 % of 1.0 GB: the newest, and the rest in rotation',
    reasons: [],
  });
  expect(await night(50, 50, { all: 1000, zeros: 50 })).toMatchObject({
    result: 'fail',
    reasons: [
      {
        code: 'files-damaged',
        subject: 'uploads',
        params: { kind: 'picture', damaged: 50, read: 50, filledWithNulls: 50, isSample: true },
      },
    ],
  });
});

test('fails each night for more than is usual, until somebody accepts them', async () => {
  const { night, accept } = await library();
  await night(1, 1000);
  expect(await night(3, 1000)).toMatchObject({ result: 'pass' });
  expect(await night(20, 1000)).toMatchObject({
    result: 'fail',
    reasons: [{ code: 'files-damaged', params: { earlier: { damaged: 4, read: 2000 } } }],
  });
  expect(await night(20, 1000)).toMatchObject({ result: 'fail' });
  await accept('an old camera');
  expect(await night(20, 1000)).toMatchObject({
    result: 'pass',
    reasons: [{ code: 'files-damaged', params: { acceptedBecause: 'an old camera' } }],
  });
  expect(await night(26, 1000)).toMatchObject({ result: 'pass' });
  expect(await night(100, 1000)).toMatchObject({ result: 'fail' });
});

test('fails for one repository, and an acceptance covers neither a second one nor a later one', async () => {
  const { night, accept } = await library('repositories');
  expect(await night(1, 7)).toMatchObject({
    result: 'fail',
    reasons: [
      { code: 'git-repositories-damaged', subject: 'uploads', params: { damaged: 1, read: 7, ...IN_2026 } },
    ],
  });
  await accept('imported so');
  expect(await night(1, 7)).toMatchObject({ result: 'pass' });
  expect(await night(2, 7)).toMatchObject({ result: 'fail' });
  await night(0, 7);
  expect(await night(1, 7)).toMatchObject({ result: 'fail' });
});
