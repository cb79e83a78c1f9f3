// The records of restores that 0.2.0 did not finish.
import { expect, test } from 'vitest';
import { RestoreRecord } from '../../../src/real-restore/machine/record.ts';
import { migrateRecord } from '../../../src/real-restore/machine/released-record.ts';
import { releasedRecord } from '../../support/released.ts';

test.for(['filling', 'filling-after-set-aside', 'starting'])(
  'opens %s, and trusts none of its results',
  (name) => {
    const { homes, claims, filled } = RestoreRecord.parse(migrateRecord(releasedRecord(name), 'then'));
    expect({ homes, claims, filled }).toEqual({ homes: releasedRecord(name).homes, claims: {}, filled: {} });
  },
);

test('keeps what each earlier run has set aside, the oldest first', () => {
  const record = releasedRecord('filling-after-set-aside');
  const earlier = ['first', 'second'].map((to) => ({ source: 'shop_db', to, isDone: true }));
  const { attempts = [] } = migrateRecord({ ...record, earlier }, 'then') ?? {};
  expect(attempts.map(({ adopted }) => adopted?.['shop_db'])).toEqual([
    'first',
    'second',
    record.aside.kept[0]?.to,
  ]);
  expect(attempts.at(-1)?.containers).toEqual(record.aside.stopped);
});

test('refuses a record of another version', () => {
  expect(migrateRecord({ ...releasedRecord('filling'), version: 3 }, 'then')).toBeUndefined();
});
