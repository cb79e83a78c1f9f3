import { join } from 'node:path';
import { Readable } from 'node:stream';
import { expect, test } from 'vitest';
import { findDifference } from '../../../../../src/drill-kinds/backup-job/seeding/compare-copy.ts';
import { keepManifests } from '../../../../../src/pipeline/verify/baseline/files/keep-manifests.ts';
import type { DataSet } from '../../../../../src/pipeline/verify/baseline/job/data-set.ts';
import { loadSnapshot, saveSnapshot } from '../../../../../src/pipeline/verify/baseline/job/snapshot-file.ts';
import type { Snapshot } from '../../../../../src/pipeline/verify/baseline/job/snapshot.ts';
import { sha256 } from '../../../../../src/support/sha256.ts';
import { createJobProject } from '../../../../support/job-project.ts';

const { home } = await createJobProject();
const data = { mounts: [{ source: 'shop_media', name: 'media' }], servers: [] } as unknown as DataSet;

/** The files of a volume, and the rows of a table in its database file. */
interface Contents {
  readonly files: Readonly<Record<string, string>>;
  readonly rows: Readonly<Record<string, string>>;
  readonly schema: string;
}

async function toSnapshot({ files, rows, schema }: Contents): Promise<Snapshot> {
  const digest = (text: string): string => sha256(text).slice(0, 16);
  const lines = [
    ...Object.keys(files)
      .toSorted()
      .map((path) => {
        const { length: size } = files[path] ?? '';
        const content = { size, sha256: sha256(files[path] ?? ''), mtime: `${size}.000000000` };
        return JSON.stringify({ path, type: '-', mode: '0644', owner: '0:0', ...content });
      }),
    '#["database","app.db",0]',
    JSON.stringify(['definition', 'table orders', schema, schema, []]),
    '["table","orders"]',
    ...Object.entries(rows).map(([key, value]) => digest(key) + digest(value)),
    '#["end",[]]\n',
  ];
  const manifests = await keepManifests(Readable.from(lines.join('\n'), { objectMode: false }));
  return {
    copies: manifests.map((one) => ({ source: 'shop_media', node: 'manager-1', files: one })),
    servers: new Map(),
  };
}

async function throughFile(name: string, contents: Contents): Promise<Snapshot> {
  await saveSnapshot(join(home, name), await toSnapshot(contents));
  return loadSnapshot(join(home, name));
}

const UNSEEDED = { files: { 'app.log': 'a', settings: 'new' }, rows: { admin: 'new' }, schema: '(id)' };
const SEEDED = {
  files: { 'app.log': 'ab', photo: 'jpeg', settings: 'set up' },
  rows: { admin: 'set up', order: 'paid' },
  schema: '(id)',
};
const withFiles = (files: Contents['files']) => ({ files: { ...SEEDED.files, ...files } });

test.for<[string, Partial<Contents>, string | undefined, string[]?]>([
  ['accepts the same data', {}, undefined],
  ["accepts a line in the application's own log", withFiles({ 'app.log': 'abc' }), undefined],
  ['names a changed fixture', withFiles({ photo: 'smaller' }), 'media: photo'],
  ['names a setting that was reset', withFiles({ settings: 'new' }), 'media: settings'],
  ['names a new file', withFiles({ thumbnail: 'png' }), 'media: thumbnail'],
  ['accepts a new file that `rewrites` lists', withFiles({ index: '1' }), undefined, ['media/index']],
  ['names the table of a missing row', { rows: { admin: 'set up' } }, 'media/app.db: orders'],
  ['names a changed definition', { schema: '(id, total)' }, 'media/app.db: table orders'],
])('%s', async ([, changes, expected, rewrites = []]) => {
  const snapshots = {
    unseeded: await throughFile('unseeded', UNSEEDED),
    seeded: await throughFile('seeded', SEEDED),
    copy: await toSnapshot({ ...SEEDED, ...changes }),
  };
  const [difference, advice = ''] = (await findDifference(snapshots, data, rewrites))?.split('; ') ?? [];
  expect(difference).toBe(expected);
  const [, advised = ''] = /rewrites: \[(.*)\]/.exec(advice) ?? [];
  if (expected) expect(await findDifference(snapshots, data, [advised])).toBeUndefined();
});
