import { expect, test } from 'vitest';
import { withoutOldBackup } from '../../../../../src/pipeline/restore/runbook/old-backup.ts';

const PLACED = ['compose.yml', 'dumps/shop-2026-01-01.sql', 'dumps/schema.sql'].map((name) => `/opt/${name}`);
const TONIGHT = 'shop-2026-03-02.sql';

function arriving(source: string, item: object, place: object = { '/opt': '..' }) {
  const { files } = withoutOldBackup(
    { files: PLACED.map((path) => ({ path })) } as never,
    { fields: { place } } as never,
    [{ target: { kind: 'files', source }, item }] as never,
  );
  return files.map(({ path }) => path);
}

test.for([
  ['a folder', '/opt/dumps', { kind: 'directory', entries: [{ path: TONIGHT }] }],
  ['one dump', `/opt/dumps/${TONIGHT}`, { kind: 'file', path: `/${TONIGHT}` }],
] as const)('where the backup is %s, the dump of another day does not arrive', ([, source, item]) => {
  expect(arriving(source, item)).toEqual(['/opt/compose.yml', '/opt/dumps/schema.sql']);
});

test('a dump that `place` names by itself arrives', () => {
  const place = { '/opt/dumps/shop-2026-01-01.sql': 'base.sql' };
  expect(arriving(`/opt/dumps/${TONIGHT}`, { kind: 'file', path: `/${TONIGHT}` }, place)).toEqual(PLACED);
});
