// How a TypeScript drill judges and combines the parts of a stored backup that it has restored.
import { expect, test } from 'vitest';
import type { RestoredStacks } from '../../../../src/pipeline/verify/checks/restored.ts';
import { requireArrived } from '../../../../src/drill-kinds/scenario/stored-arrival.ts';
import { mergeRestores } from '../../../../src/drill-kinds/scenario/stored-checks.ts';
import { found } from '../../../../src/pipeline/restore/wording/dumps.ts';

const session = { stacks: [], swarm: {} };
const service = { fullName: 'shop_db' };
const FILES = { kind: 'files', compared: 2, differences: [] };
const DUMP = { kind: 'dump', tables: 1, rows: 9, warnings: [] };
const NEWER = found('dump-newer-than-image', {
  image: 'postgres:15',
  software: 'PostgreSQL 17',
  dumpVersion: '17.6',
});

/** The volume and the service are both called `db`. */
function restoreOf(
  entry: { readonly kind: string } & Record<string, unknown>,
  source = 'shop_db',
): RestoredStacks {
  const target = { kind: entry.kind, name: 'db', path: '/db.tar', source, service, services: [] };
  return {
    session,
    drill: {},
    targets: [target],
    found: { stored: [{ target, item: { kind: 'file' } }] },
    data: { entries: new Map([['db', entry]]) },
    replaced:
      entry.kind === 'files'
        ? { mounts: [{ name: source }], servers: [] }
        : { mounts: [], servers: [service] },
  } as unknown as RestoredStacks;
}

test.for([
  ['no files', { ...FILES, compared: 0 }, 'empty-backup', 'finding'],
  ['a missing file', { ...FILES, differences: [{ listed: { path: 'a' } }] }, 'not-arrived', 'finding'],
  ['a tar of the directory itself', { ...FILES, top: 'db' }, 'not-arrived', 'harness'],
  ['no rows', { ...DUMP, rows: 0, unproven: NEWER }, 'empty-backup', 'finding'],
  ['a substitute server', { ...DUMP, unproven: NEWER }, 'not-arrived', 'lab'],
] as const)(
  'a restore with %s ends with an error that has its blame and its findings',
  async ([, entry, code, blame]) => {
    await expect(requireArrived(restoreOf(entry), 'shop.drill.ts')).rejects.toMatchObject({
      code,
      blame,
      findings: expect.arrayContaining([
        expect.objectContaining({ code: expect.any(String) as string }),
      ]) as unknown,
    });
  },
);

test.for([
  [FILES, DUMP],
  [DUMP, FILES],
] as const)('two calls keep a volume and a service of the same name (%#)', ([first, last]) => {
  const { data, targets } = mergeRestores(restoreOf(first), restoreOf(last));
  expect(Object.fromEntries(data.entries)).toEqual({ shop_db: FILES, db: DUMP });
  expect(targets.map(({ name }) => name).sort()).toEqual(['db', 'shop_db']);
});

test('keeps both if the full name of the volume is that of the service, too', () => {
  const { data } = mergeRestores(restoreOf(DUMP), restoreOf(FILES, 'db'));
  expect(Object.fromEntries(data.entries)).toEqual({ db: DUMP, 'db (2)': FILES });
});

test('a later restore of a volume replaces the earlier one', () => {
  const later = { ...FILES, compared: 3 };
  const { data } = mergeRestores(mergeRestores(restoreOf(FILES), restoreOf(DUMP)), restoreOf(later));
  expect(Object.fromEntries(data.entries)).toEqual({ shop_db: later, db: DUMP });
});
