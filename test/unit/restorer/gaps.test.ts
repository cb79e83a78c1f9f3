import { expect, test } from 'vitest';
import { sampleFiles } from '../../../src/pipeline/locate/search/gaps-sample.ts';
import type { StoredFile } from '../../../src/sources/store.ts';
import { allDataIsRestored } from '../../../src/pipeline/verify/checks/gaps.ts';
import { found } from '../../../src/pipeline/verify/checks/wording/gaps.ts';
import type { Gap } from '../../../src/restorer/plan/gaps.ts';

const declared: Gap = { name: 'cache', isDeclared: true, reason: 'it is declared empty', fix: '' };
const finding = found('data-not-restored', { subject: 'radio', target: { name: 'radio', services: [] } });
const open: Gap = { name: 'radio', isDeclared: false, reason: 'it has no entry', finding, fix: '' };

test('a gap leaves a required check unproven', async () => {
  const [check] = allDataIsRestored({ gaps: [declared, open] });
  expect(check?.required).toBe(true);
  expect(await check?.observe()).toMatchObject({
    reasons: [{ code: 'data-not-restored', subject: 'radio', is: 'doubt' }],
  });
});

test('a declared gap adds no check', () => {
  expect(allDataIsRestored({ gaps: [declared] })).toEqual([]);
});

test('the search keeps a bounded sample of a backup, with deeply nested candidates', () => {
  const candidates = ['/m/n/o/shop_radio', '/m/n/o/radio-20261220.tar.gz', '/m/n/o/shop.sql'];
  const sample = (length: number): string[] =>
    sampleFiles(
      [...Array.from({ length }, (_, index) => `/${'az'[index % 2]}/radio-${index}.jpg`), ...candidates].map(
        (path): StoredFile => ({
          path,
          type: path.includes('.') ? 'file' : 'directory',
          bytes: 1,
          uid: 0,
          gid: 0,
          mode: 0,
          changedAt: 0,
        }),
      ),
      ['radio'],
    ).map(({ path }) => path);
  const large = sample(50_000);
  expect(sample(10)).toHaveLength(13);
  expect(large.length).toBeLessThan(2010);
  expect(large).toEqual(expect.arrayContaining(candidates));
});
