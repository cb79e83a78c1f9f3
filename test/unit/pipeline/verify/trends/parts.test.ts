// Whose turn it is, night after night, and what that adds up to.
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import type { PartSize } from '../../../../../src/model/part.ts';
import {
  afterFailure,
  afterRestore,
  choosePart,
  type ListedFile,
} from '../../../../../src/pipeline/verify/trends/parts/choose.ts';
import {
  readTurns,
  rememberTurns,
  type Turns,
} from '../../../../../src/pipeline/verify/trends/parts/memory.ts';
import { estimateWhole, measureProgress } from '../../../../../src/pipeline/verify/trends/parts/progress.ts';
import { describeProgress } from '../../../../../src/drill/describe-part.ts';
import { findLess } from '../../../../../src/records/evidence/format/as-strict.ts';
import { countListed } from '../../../../../src/pipeline/verify/expect/in-parts.ts';
import { checkRoom } from '../../../../../src/drill-kinds/stored-backup/room.ts';
import { judgeEstimate } from '../../../../../src/pipeline/verify/checks/parts.ts';
import type { StoredFile } from '../../../../../src/sources/store.ts';
import { parseSize } from '../../../../../src/support/size.ts';

const DAY = 86_400_000;
const dayOf = (night: number): string => new Date(Date.UTC(2026, 0, 1) + night * DAY).toISOString();
const filesIn = (folder: string, length: number, bytes: number, night = -100): ListedFile[] =>
  Array.from({ length }, (_, index) => ({
    path: `${folder}/${index}.jpg`,
    bytes,
    changedAt: Date.parse(dayOf(night)),
  }));

function drills(size: PartSize, always = /^$/) {
  let turns: Turns | undefined;
  return (night: number, files: readonly ListedFile[], { fails = false } = {}) => {
    const choice = choosePart(files, { size, isAlways: (path) => always.test(path) }, turns);
    turns = fails
      ? afterFailure(choice, turns, dayOf(night))
      : afterRestore(choice, turns, { at: dayOf(night), seconds: 1 });
    return { paths: [...choice.chosen].map(({ path }) => path), turns, ...measureProgress(choice, turns) };
  };
}

test.for([1, 7])(
  'in 40 drills, %i days apart, each file has its turn, though three fail and files come and go',
  (apart) => {
    const drill = drills({ bytes: 450_000 });
    let files = Array.from({ length: 100 }, (_, index) =>
      filesIn(`album-${index}`, 100, 200 + ((index * 37) % 2100)),
    ).flat();
    const restored = new Set<string>();
    for (let night = 0; night < 40; night++) {
      files = [
        ...filesIn(`a-new-${night}`, 20, 1300, night * apart),
        ...files.filter((_, index) => index % 997 !== night),
      ];
      const fails = [3, 4, 20].includes(night);
      const result = drill(night * apart, files, { fails });
      expect(result.restored.bytes).toBeLessThanOrEqual(450_000);
      // After a failed night, its part comes first.
      expect(result.paths.includes(`a-new-${night}/19.jpg`)).toBe(![4, 5, 21].includes(night));
      for (const path of fails ? [] : result.paths) restored.add(path);
      expect(result.never.reduce((sum, one) => sum + one.files, 0)).toBe(
        files.filter(({ path }) => !restored.has(path)).length,
      );
    }
    expect(files.filter(({ path }) => !restored.has(path))).toEqual([]);
  },
);

test('what was restored longest ago comes again first, and what is older than 30 days is not recent', () => {
  const drill = drills({ share: 0.5 });
  const files = [...filesIn('a', 2, 10), ...filesIn('b', 2, 10)];
  expect(drill(0, files)).toMatchObject({
    paths: ['a/0.jpg', 'a/1.jpg'],
    never: [{ folder: 'b', isWhole: true }],
  });
  expect(drill(20, files)).toMatchObject({ paths: ['b/0.jpg', 'b/1.jpg'], recent: { bytes: 40 }, never: [] });
  expect(drill(60, files)).toMatchObject({ paths: ['a/0.jpg', 'a/1.jpg'], recent: { bytes: 20 }, never: [] });
});

test('a part that did not come back comes again, before any new file', () => {
  const drill = drills({ bytes: 20 });
  const files = filesIn('a', 6, 10);
  drill(0, files);
  const { paths } = drill(1, files, { fails: true });
  expect(drill(2, [...filesIn('new', 2, 10, 2), ...files]).paths).toEqual(paths);
});

test('new files do not keep a large one waiting forever', () => {
  const drill = drills({ bytes: 100 });
  const files = [...filesIn('a', 5, 10), ...filesIn('film', 1, 95)];
  drill(0, files);
  const second = drill(1, [...filesIn('new', 1, 10, 1), ...files]);
  expect(second.paths).toEqual(['film/0.jpg']);
  expect(describeProgress({ ...second, of: 'photos', estimate: null })).toBe(
    'the restore target "photos" has 155 B, and each run restores only a part of it. In the 30 days up to the last run, the runs together restored 93.5 % of the data. Not yet restored by any run: all of the directory new/ (10 B)',
  );
});

test.for([0, 5, 40])('files that are larger than the part take turns, beside %i small ones', (small) => {
  const drill = drills({ bytes: 100 });
  const files = [...filesIn('a', small, 10), ...filesIn('disk', 3, 500)];
  const nights = Array.from({ length: 16 }, (_, night) => drill(night, files).paths);
  for (const paths of nights) expect(paths.filter((path) => path.startsWith('disk')).length).toBeLessThan(2);
  for (const half of [nights.slice(0, 8), nights.slice(8)])
    expect(new Set(half.flat()).size).toBe(files.length);
});

test('a large file that did not come back comes again', () => {
  const drill = drills({ bytes: 100 });
  const files = filesIn('disk', 3, 500);
  drill(0, files);
  expect(drill(1, files, { fails: true }).paths).toEqual(['disk/1.jpg']);
  expect(drill(2, [...filesIn('added', 1, 500), ...files]).paths).toEqual(['disk/1.jpg']);
});

test('what is always needed comes on top of the part, and a file with another size is new', () => {
  const drill = drills({ bytes: 10 }, /^config/);
  const config = filesIn('config', 1, 500);
  expect(drill(0, [...config, ...filesIn('a', 1, 10)]).paths).toEqual(['config/0.jpg', 'a/0.jpg']);
  expect(drill(1, [...config, ...filesIn('a', 2, 9)], { fails: true }).never).toMatchObject([
    { folder: 'a', files: 2 },
  ]);
});

test('the memory has no names, the newer of two wins, and a damaged one is none', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'swarm-drill-parts-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'parts/shop.json');
  const drill = drills({ bytes: 10 });
  const [first, second] = [0, 1].map((night) => drill(night, filesIn('anna-smith', 2, 10)).turns) as [
    Turns,
    Turns,
  ];
  await rememberTurns(file, { photos: second });
  await rememberTurns(file, { photos: first });
  expect(await readTurns(file)).toEqual({ photos: second });
  expect(await readFile(file, 'utf8')).not.toContain('anna');
  await writeFile(file, '{"parts":1,"of":{"photos":');
  expect(await readTurns(file)).toEqual({});
});

test('parts that are all of the backup add up to its time, with one start', () => {
  const night = (files: number, bytes: number, seconds: number) => ({
    at: dayOf(0),
    keys: '',
    files,
    bytes,
    seconds,
  });
  const nights = [night(9000, 1e8, 30), night(10, 9e8, 10)];
  expect(estimateWhole({ files: 9010, bytes: 1e9 }, nights, 2)).toMatchObject({
    seconds: 42,
    isLowerBound: false,
  });
  expect(estimateWhole({ files: 9010, bytes: 1e9 }, nights, undefined)).toMatchObject({
    seconds: 10,
    isLowerBound: true,
  });
});

test.for([
  [90, false, { differences: [] }],
  [110, false, { reasons: [{ code: 'full-recovery-may-miss-rto', is: 'doubt' }] }],
  [
    130,
    false,
    {
      reasons: [
        {
          code: 'full-recovery-would-miss-rto',
          is: 'fault',
          params: { estimateSeconds: 130, isLowerBound: false, rtoSeconds: 100 },
        },
      ],
    },
  ],
  [
    90,
    true,
    { reasons: [{ code: 'full-recovery-time-unknown', is: 'doubt', params: { isLowerBound: true } }] },
  ],
] as const)('an estimate of %i s beside an RTO of 100 s', ([whole, isLowerBound, observed]) => {
  const fact = { estimate: { seconds: whole - 10, isLowerBound, method: '' } };
  expect(judgeEstimate([{ fact, seconds: 5 }], { tonight: 15, rto: 100 })).toMatchObject(observed);
});

test.for([
  [5, { isFullLonger: false }],
  [25, { isFullLonger: true, estimateSeconds: 35, isLowerBound: false }],
] as const)('a partial recovery that misses the RTO, with an estimate of %i s', ([seconds, params]) => {
  const fact = { estimate: { seconds, isLowerBound: false, method: '' } };
  expect(judgeEstimate([{ fact, seconds: 5 }], { tonight: 15, rto: 10 })).toMatchObject({
    reasons: [{ code: 'partial-recovery-missed-rto', is: 'fault', params: { rtoSeconds: 10, ...params } }],
  });
});

test('a part does not close a finding about the whole', () => {
  const task = { rto: null, rpo: null, size: 'small' };
  expect(findLess({ ...task, inParts: ['photos'] }, task)).toEqual({
    retest: 'a part of photos',
    finding: 'all of it',
  });
  expect(findLess({ ...task, inParts: ['photos'] }, { ...task, inParts: ['photos'] })).toBeNull();
});

test.for([
  ['450MB', 450e6],
  ['1.5 GiB', 1.5 * 2 ** 30],
  ['20g', 20e9],
  ['1,5GB', undefined],
  ['1.500GB', undefined],
  ['20', undefined],
] as const)('the size %s', ([text, bytes]) => {
  expect(parseSize(text)).toBe(bytes);
});

test.for([
  ['**/*.jpg', '3'],
  ['2026/*', '1'],
  ['*.png', '0'],
] as const)('%s is counted in the list of the store', ([pattern, count]) => {
  const files = ['a.jpg', '2026/.b.jpg', '2026/05/c.jpg'].map((path) => ({ path, bytes: 1, changedAt: 0 }));
  expect(
    countListed([...files, { path: 'empty.jpg', bytes: 0, changedAt: 0 }] as StoredFile[], pattern)[0],
  ).toBe(count);
});

test.for([
  [800e9, 100e9, 'missing', 'ok', 'set `part: 30GB` in `restore.photos`'],
  [2e12, 9e12, 'ok', 'unproven', 'set `part: 700GB` in `restore.photos`'],
  [1e9, 100e9, 'ok', 'ok', ''],
] as const)('%i bytes with %i free', ([bytes, free, disk, time, fix]) => {
  const found = [{ target: { kind: 'files', name: 'photos' }, item: { bytes, inParts: {} } }];
  const needs = checkRoom(found as never, { drill: {}, stacks: [] }, { free, isStaged: false });
  expect(needs.map(({ state }) => state)).toEqual([disk, time]);
  expect(needs.map((one) => one.fix ?? '').join('')).toContain(fix);
});
