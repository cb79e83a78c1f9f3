// The records of restores that released versions left on a machine.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { newRecord, RestoreRecord } from '../../../src/restorer/machine/record.ts';
import { upgradeRecord } from '../../../src/formats/restore/record.ts';
import { released, releasedRecord } from '../../support/released.ts';

test.for(['filling', 'filling-after-set-aside', 'starting'])(
  'opens %s, and trusts none of its results',
  (name) => {
    const { homes, claims, filled } = RestoreRecord.parse({
      ...newRecord(),
      ...upgradeRecord(releasedRecord(name), 'then'),
    });
    expect({ homes, claims, filled }).toEqual({ homes: releasedRecord(name).homes, claims: {}, filled: {} });
  },
);

test('keeps what each earlier run has set aside, the oldest first', () => {
  const record = releasedRecord('filling-after-set-aside');
  const earlier = ['first', 'second'].map((to) => ({ source: 'shop_db', to, isDone: true }));
  const { attempts = [] } = upgradeRecord({ ...record, earlier }, 'then') ?? {};
  expect(attempts.map(({ adopted }) => adopted?.['shop_db'])).toEqual([
    'first',
    'second',
    record.aside.kept[0]?.to,
  ]);
  expect(attempts.at(-1)?.containers).toEqual(record.aside.stopped);
});

test('refuses a record of another version', () => {
  expect(upgradeRecord({ ...releasedRecord('filling'), version: 3 }, 'then')).toBeUndefined();
});

test.for([
  ...['e35e4509', '5554c7c5', '1405a5f3'].map((commit) => `${commit}/records/filling-after-set-aside.json`),
  ...['e35e4509', '5554c7c5'].map((commit) => `${commit}/records/done.json`),
  '1405a5f3/records/starting.json',
])('opens %s whole', (file) => {
  const text = readFileSync(released(file), 'utf8');
  // Only the helper that holds the lock reads this field.
  const { writer: _, ...stored } = JSON.parse(text) as Record<string, unknown>;
  expect(RestoreRecord.parse(stored)).toMatchObject(stored);
});
