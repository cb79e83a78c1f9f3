// What an acceptance covers of the rows and files that production has and the backup lacks.
import { expect, test } from 'vitest';
import type { Accepted } from '../../../../../src/model/contents.ts';
import { emptyPair } from '../../../../../src/pipeline/verify/production/database-pair.ts';
import type { ComparedMount } from '../../../../../src/pipeline/verify/production/compare-mount.ts';
import { compareFiles } from '../../../../../src/pipeline/verify/production/compare-files.ts';
import { judgeDatabases } from '../../../../../src/pipeline/verify/production/judge-databases.ts';
import { judgeMounts } from '../../../../../src/pipeline/verify/production/judge-mount.ts';
import type { FileEntry } from '../../../../../src/pipeline/verify/production/manifest/format.ts';
import { openNights } from '../../../../support/past.ts';

const NOW = 1_800_000_000;
const OLD = NOW - 90 * 86_400;

const folder = (name: string, files: number): FileEntry[] => [
  [name, null, OLD],
  ...Array.from({ length: files }, (_, index): FileEntry => [`${name}/${index}.jpg`, 1000, OLD]),
];

async function openVolume() {
  const { night, accept } = await openNights('/production/files/data');
  const drill = async (previews: number, { isExcluded = true } = {}) => {
    const kept: FileEntry[] = [['', null, OLD], ...folder('media', 40)];
    const had = [...kept, ...folder('previews', previews)];
    const compared = await compareFiles({ entries: () => [had], listedAt: NOW }, isExcluded ? kept : had);
    const mount = { ...compared, name: 'data', hashed: 0, entries: [{}], manifest: {}, mount: {} };
    return (await night((past) => judgeMounts([mount as unknown as ComparedMount], past))).result;
  };
  return { drill, accept };
}

test.for([
  ['once', { once: true }, 'fail'],
  ['as recurring', { recurring: 'data/previews' }, 'pass'],
  ['with 0.4.0', {}, 'pass'],
] as const)('an excluded directory that was accepted %s grows', async ([, scope, result]) => {
  const { drill, accept } = await openVolume();
  expect(await drill(10)).toBe('fail');
  await accept('generated', scope);
  expect([await drill(10), await drill(1000)]).toEqual(['pass', result]);
});

test('an acceptance of one loss ends when a backup has the files', async () => {
  const { drill, accept } = await openVolume();
  await drill(10);
  await accept('the disk was full');
  expect([await drill(10, { isExcluded: false }), await drill(10)]).toEqual(['pass', 'fail']);
});

async function openDatabase(facts = {}) {
  const { night, accept } = await openNights('/production/databases');
  const drill = async (orders: number) => {
    const production = { amounts: { tables: { orders: 10_000 } }, flaws: {}, tables: { orders: facts } };
    const pair = { ...emptyPair('db'), production, restored: { amounts: { tables: { orders } }, flaws: {} } };
    return (await night((past) => judgeDatabases([pair], {}, past))).result;
  };
  return { drill, accept };
}

test.for([
  ['once', { once: true }, 'fail'],
  ['with 0.4.0', {}, 'pass'],
] as const)('missing rows that were accepted %s double', async ([, scope, result]) => {
  const { drill, accept } = await openDatabase();
  expect(await drill(7000)).toBe('fail');
  await accept('old orders are not dumped', scope);
  expect([await drill(7000), await drill(4100)]).toEqual(['pass', result]);
});

test('far fewer rows than an estimate are inconclusive, until somebody accepts about that many', async () => {
  const { drill, accept } = await openDatabase({ isEstimate: true });
  expect(await drill(4000)).toBe('unproven');
  await accept('the statistics are stale');
  expect([await drill(3900), await drill(1000)]).toEqual(['pass', 'unproven']);
});

test.for([
  ['objectcache', 'db', 'pass'],
  ['objectcache', 'other', 'unproven'],
  ['orders', 'db', 'fail'],
] as const)(
  '%s is purged before the backup, and its purges are accepted for %s',
  async ([name, of, result]) => {
    const { night } = await openNights('/production/databases');
    const counted = (rows: number) => ({ amounts: { tables: { [name]: rows } }, flaws: {} });
    const pair = { ...emptyPair('db'), production: counted(19), restored: counted(7) };
    const purges = {
      of,
      kind: 'tables',
      name,
      recurring: name,
      before: 55,
      now: 7,
      because: 'a cache',
    } as Accepted;
    expect(await night((past) => judgeDatabases([pair], {}, past, [purges]))).toMatchObject({ result });
  },
);
