// A job may go on copying a folder that nobody uses any longer.
import { expect, test } from 'vitest';
import { judgeFolders } from '../../../../../src/pipeline/verify/application/folders-in-use.ts';
import { folderCollector } from '../../../../../src/pipeline/verify/application/survey.ts';
import { openNights } from '../../../../support/past.ts';
import { shownDirectory } from '../../../../../src/support/redaction/directory-name.ts';

const DAY = 86_400_000;
const COPIED = Date.UTC(2026, 11, 20, 3);
const daily = (folder: string, from: number, to: number, every = 1) =>
  Array.from(
    { length: Math.floor((from - to) / every) + 1 },
    (_, index) => [`${folder}/${index}.jpg`, from - index * every] as const,
  );

function surveyed(
  files: readonly (readonly [path: string, daysAgo: number])[],
  folders: readonly string[] = [],
) {
  const collector = folderCollector({ name: 'data', entry: 'data', copiedAt: new Date(COPIED) });
  for (const path of folders) collector.add({ path, type: 'directory', bytes: 0, changedAt: COPIED });
  for (const [path, days] of files)
    collector.add({ path, type: 'file', bytes: 9, changedAt: COPIED - days * DAY });
  return [collector.surveyed()];
}
const judge = async (...folder: Parameters<typeof surveyed>) =>
  (await openNights()).night((past) => judgeFolders(surveyed(...folder), past));

test('doubts a folder that got files every day and none for weeks, until somebody says why', async () => {
  const { night, accept } = await openNights();
  const old = surveyed(daily('media', 120, 60));
  expect(await night((past) => judgeFolders(old, past))).toMatchObject({
    result: 'unproven',
    reasons: [
      {
        code: 'directory-gets-no-new-files',
        subject: 'data',
        params: { directory: 'data', quietDays: 60, lastDay: '2026-10-21', activeDays: 28, periodDays: 28 },
      },
    ],
  });
  await accept('the shop is closed');
  expect(await night((past) => judgeFolders(old, past))).toMatchObject({
    result: 'pass',
    reasons: [{ code: 'directory-gets-no-new-files', params: { acceptedBecause: 'the shop is closed' } }],
  });
});

test('doubts it also beside a log of last night', async () => {
  expect(await judge([...daily('media', 60, 21), ['log/app.log', 0]])).toMatchObject({
    result: 'unproven',
    reasons: [{ code: 'directory-gets-no-new-files', params: { directory: 'data/media' } }],
  });
});

test('doubts a folder that was only two weeks old when its files stopped', async () => {
  expect(await judge(daily('media', 34, 22))).toMatchObject({
    result: 'unproven',
    reasons: [
      { code: 'directory-gets-no-new-files', params: { directory: 'data', activeDays: 13, periodDays: 14 } },
    ],
  });
});

test.each([
  ['is in use', daily('media', 60, 1)],
  ['has had two weeks of holidays', daily('media', 60, 14)],
  ['is that of last year', [...daily('2025', 400, 60), ...daily('2026', 59, 1)]],
])('passes a folder that %s', async (_, files) => {
  expect(await judge(files)).toMatchObject({
    result: 'pass',
    detail: expect.stringMatching(/^the newest restored file is from/),
    reasons: [],
  });
});

test('does not check a folder that only ever got a file a week', async () => {
  expect(await judge(daily('media', 400, 60, 7))).toMatchObject({
    result: 'open',
    reasons: [{ code: 'no-directory-with-daily-files' }],
  });
});

const EMPTY_MODS = {
  code: 'top-directories-empty',
  subject: 'data',
  params: { directories: [shownDirectory('mods')], more: 0 },
};

test('names each empty folder at the top, whatever it is called', async () => {
  expect(await judge([['region/r.0.mca', 1]], ['mods', 'mods/old', 'region', 'region/tmp'])).toMatchObject({
    result: 'open',
    reasons: [EMPTY_MODS],
  });
});

test('does not warn about the folder in which a drill keeps its own records', async () => {
  expect(await judge([['region/r.0.mca', 1]], ['.swarm-drill', 'mods'])).toMatchObject({
    result: 'open',
    reasons: [EMPTY_MODS],
  });
});
