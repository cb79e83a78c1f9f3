// What a released version has kept of earlier backups, and what somebody has accepted: a loss would turn red again without them.
import { writeFile } from 'node:fs/promises';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { isWide } from '../../../../../src/formats/wide-acceptances.ts';
import { readAccepted } from '../../../../../src/pipeline/verify/trends/accepted.ts';
import { isAccepted } from '../../../../../src/pipeline/verify/trends/compare.ts';
import { choosePart } from '../../../../../src/pipeline/verify/trends/parts/choose.ts';
import { partsFile, readTurns } from '../../../../../src/pipeline/verify/trends/parts/memory.ts';
import { readContents } from '../../../../../src/pipeline/verify/trends/remembered.ts';
import { openReleasedProject, type ReleasedProject } from '../../../../support/released.ts';

let project: ReleasedProject;
beforeEach(async () => {
  project = await openReleasedProject('3849aa63');
});
afterEach(() => project[Symbol.asyncDispose]());

const known = () => readContents(project.path('reports/contents/shop.json'));

test('contents of 3849aa63 have every backup, with its numbers, definitions and losses', async () => {
  const { db = [], uploads = [], '/services': services = [] } = await known();
  expect(db.map(({ amounts }) => amounts.tables)).toEqual([
    { customers: 300, order_items: 6000, orders: 2000 },
    { customers: 300, order_items: 40, orders: 2010 },
    { customers: 300, order_items: 50, orders: 2020 },
  ]);
  expect(db.map(({ definitions = {} }) => 'view monthly' in definitions)).toEqual([true, false, false]);
  expect(db.map(({ definitions = {} }) => definitions['role reporting'])).toEqual(
    Array(3).fill('cdd8f608920f'),
  );
  expect(db.map(({ losses = [] }) => losses.map(({ name }) => name))).toEqual([
    [],
    ['view monthly', 'order_items'],
    [],
  ]);
  expect(uploads.map(({ amounts }) => amounts.folders)).toEqual([
    { '2026': 30 },
    { '2026': 30 },
    { '2026': 31 },
  ]);
  expect(services.at(-1)?.definitions).toEqual({ shop_db: 'runs', shop_pictures: 'runs' });
});

test('contents of 3110a09c say which backup is gone, and that its table was missing', async () => {
  await using next = await openReleasedProject('3110a09c');
  const { db = [] } = await readContents(next.path('reports/contents/shop.json'));
  expect(db.map(({ backup, isGone, losses }) => ({ backup, isGone, losses }))).toEqual([
    { backup: 'archive shop-2026-12-21.tar.gz', losses: [] },
    {
      backup: 'archive shop-2026-12-22.tar.gz',
      isGone: true,
      losses: [{ kind: 'tables', name: 'order_items', before: 1500, now: null }],
    },
    { backup: 'archive shop-2026-12-23.tar.gz', losses: [] },
  ]);
});

test('contents of 1b8b5ce4 have all files of a backup in parts, and the service that has never run', async () => {
  await using photos = await openReleasedProject('1b8b5ce4');
  const { library = [], '/services': services = [] } = await readContents(
    photos.path('reports/contents/photos.json'),
  );
  expect(library.map(({ amounts }) => amounts.folders)).toEqual([
    { '2025': 10, '2026': 10, config: 1 },
    { '2025': 10, '2026': 11, config: 1 },
  ]);
  // The file has "same" for the second night.
  expect(services.map(({ definitions }) => definitions)).toEqual(
    Array(2).fill({ photos_db: 'runs', photos_web: 'runs', photos_mailer: 'fails' }),
  );
});

test('the turns of 1b8b5ce4 go on with the files that it has not restored', async () => {
  await using photos = await openReleasedProject('1b8b5ce4');
  const { library } = await readTurns(partsFile(photos.path('reports'), 'photos'));
  const listed = Array.from({ length: 21 }, (_, index) => ({
    path: `${index < 10 ? 2025 : 2026}/${index + 1}.txt`,
    bytes: 1000,
    changedAt: 0,
  })).reverse();
  const foldersAfter = (turns: typeof library): string[] => {
    const { chosen } = choosePart(listed, { size: { bytes: 10_000 }, isAlways: () => false }, turns);
    return [...new Set([...chosen].map(({ path }) => path.slice(0, 4)))];
  };
  expect(library?.nights).toMatchObject(Array(2).fill({ files: 7, bytes: 6007 }));
  expect(foldersAfter(library)).toEqual(['2025']);
  expect(foldersAfter(undefined)).toEqual(['2026']);
});

test('what was accepted with 3849aa63 covers the losses of that backup, and no other', async () => {
  const accepted = await readAccepted(project.path('drills/shop.drill.yml'));
  const [before, damaged] = (await known())['db'] ?? [];
  if (!before || !damaged) throw new Error('the sample has no backups');
  expect(accepted.map(isWide)).toEqual([true, true]);
  const losses = damaged.losses ?? [];
  expect(losses.filter((loss) => !isAccepted(accepted, loss, damaged))).toEqual([]);
  expect(losses.filter((loss) => isAccepted(accepted, loss, before))).toEqual([]);
});

test('a damaged file with what was accepted is refused', async () => {
  await writeFile(project.path('drills/shop.accepted.json'), '<<<<<<< HEAD\n');
  await expect(readAccepted(project.path('drills/shop.drill.yml'))).rejects.toMatchObject({ blame: 'usage' });
});

test('contents of ad511642 have the tables of a project whose compose file is in the backup', async () => {
  await using shop = await openReleasedProject('ad511642');
  const { db = [] } = await readContents(shop.path('reports/contents/shop.json'));
  expect(db.map(({ amounts }) => amounts.tables)).toMatchObject([{ orders: 500 }]);
});
