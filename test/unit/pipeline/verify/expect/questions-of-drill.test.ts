// From which time `not-older-than` counts, when the parts of a backup have different ages.
import { expect, test } from 'vitest';
import type { StoredTarget } from '../../../../../src/pipeline/locate/find-stored.ts';
import { timeOfBackup } from '../../../../../src/pipeline/verify/expect/questions-of-drill.ts';
import { BackupDrill } from '../../../../../src/project/drill-file/definition.ts';

const storedOn = (day: string, target: object) =>
  ({ target, item: { changedAt: new Date(day) } }) as StoredTarget;
const dumpOf = (name: string) => ({ kind: 'dump', service: { name, fullName: `shop_${name}` } });
const STORED = [
  storedOn('2026-03-01', { kind: 'files' }),
  storedOn('2026-03-07', dumpOf('db')),
  storedOn('2026-03-04', dumpOf('crm')),
];
const sql = 'select max(created_at) from orders';

test.for([
  ['a query counts from the dump of its own server', { sql, in: 'db' }, '2026-03-07'],
  ['a query that names no server counts from the oldest dump', { sql }, '2026-03-04'],
  ['a query of a server without a dump counts from the oldest part', { sql, in: 'wiki' }, '2026-03-01'],
  ['a command counts from the oldest part', { command: 'cat /newest', in: 'db' }, '2026-03-01'],
] as const)('%s', ([, written, day]) => {
  const drill = BackupDrill.parse({ stack: { shop: 'shop.yml' }, expect: [written] });
  expect(drill.expect.map((one) => timeOfBackup(one, STORED))).toEqual([new Date(day)]);
});
