import { describe, expect, test } from 'vitest';
import {
  type CountedFile,
  countFiles,
  countSmaller,
} from '../../../../../src/pipeline/verify/trends/count-files.ts';

const file = (path: string, bytes = 10, more: Partial<CountedFile> = {}): CountedFile => ({
  path,
  type: 'file',
  bytes,
  uid: 33,
  gid: 33,
  mode: 0o640,
  ...more,
});

describe('files of a volume', () => {
  test('are counted by the folder at the top, by owner and by permissions', () => {
    const entries = [
      file('index.html'),
      file('2026/a.jpg'),
      file('2026/deep/b.jpg', 0, { uid: 0, mode: 0o2755 }),
      file('2026', 0, { type: 'directory' }),
      file('latest', 0, { type: 'symlink' }),
    ];
    expect(countFiles(entries)).toEqual({
      amounts: {
        folders: { '.': 1, 2026: 2 },
        bytes: { '.': 10, 2026: 10 },
        owners: { '33:33': 2, '0:33': 1 },
        modes: { 640: 2, 2755: 1 },
      },
      flaws: { 'empty files': 1 },
    });
  });

  test('are counted together where a cache has hundreds of folders', () => {
    const entries = Array.from({ length: 501 }, (_, index) => file(`${index}/entry`));
    expect(countFiles(entries).amounts.folders).toEqual({ '*': 501 });
    expect(Object.keys(countFiles(entries.slice(1)).amounts.folders ?? {})).toHaveLength(500);
  });

  test('that were cut off are found by their names; new ones and longer ones are not', () => {
    const before = [file('a'), file('b'), file('c'), file('d', 0)];
    expect(
      countSmaller(before, [file('a', 9), file('b', 0), file('c', 11), file('d', 0), file('e', 1)]),
    ).toEqual({ number: 2, some: ['a', 'b'], isCertain: true });
  });

  test('that were cut off are found where the other list has them at another place', () => {
    const names = Array.from({ length: 50 }, (_, index) => `${index}`);
    const before = names.map((name) => file(name));
    const now = [
      file('new'),
      ...names.toReversed().map((name) => file(name, Number(name) % 10 === 0 ? 9 : 10)),
    ];
    expect([countSmaller(before, now).number, countSmaller(now, before).number]).toEqual([5, 0]);
    expect(countSmaller(before, [file('7', 0, { type: 'directory' })]).number).toBe(0);
  });
});

test('a smaller file with a newer time was edited, unless it is empty or the job resets all times', () => {
  const [old, newer] = [{ changedAt: 1000 }, { changedAt: 2000 }];
  const compare = (...now: CountedFile[]) => countSmaller([file('a', 100, old), file('b', 100, old)], now);
  expect(compare(file('a', 80, newer), file('b', 100, old))).toEqual({
    number: 0,
    isCertain: false,
    some: [],
    edited: { '.': 20 },
  });
  const truncated = { number: 1, some: ['a'], isCertain: false };
  expect(compare(file('a', 80, old), file('b', 100, old))).toEqual({ ...truncated, isCertain: true });
  expect(compare(file('a', 0, newer), file('b', 100, old))).toEqual(truncated);
  expect(compare(file('a', 80, newer), file('b', 100, newer))).toEqual(truncated);
});
