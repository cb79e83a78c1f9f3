import { expect, test } from 'vitest';
import { FileList } from '../../../src/sources/file-list.ts';
import type { StoredFile } from '../../../src/sources/store.ts';

test('has every file again, in the same order, as often as it is asked', () => {
  const files = Array.from({ length: 9001 }, (_, index): StoredFile => ({
    path: `/${index} ü\n"\ud800`,
    type: 'file',
    bytes: index,
    uid: 33,
    gid: 33,
    mode: 0o640,
    changedAt: 1.5,
    ...(index % 2 === 0 && { damage: 'lost', copy: 2 }),
  }));
  const list = new FileList();
  for (const file of files) list.push(file);
  expect([...list]).toEqual(files);
  expect([...list]).toEqual(files);
});
