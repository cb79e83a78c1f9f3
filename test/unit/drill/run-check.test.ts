import { expect, test } from 'vitest';
import { hashDefinition } from '../../../src/drill/check-definition.ts';
import { runCheck } from '../../../src/drill/run-check.ts';
import type { Check } from '../../../src/model/check.ts';
import { finding } from '../../../src/support/errors.ts';

const check: Check = {
  name: 'rows match',
  required: true,
  doesNotProve: 'that the application reads them',
  covers: ['database rows'],
  observe: async () => ({ compared: 3, differences: [] }),
};

test('records what a check is, the same for the same check', async () => {
  const results = [await runCheck(check), await runCheck({ ...check })];
  for (const { definition } of results) expect(definition).toBe(hashDefinition(check));
  expect(hashDefinition(check)).toMatch(/^[0-9a-f]{64}$/);
});

test.each<[string, Partial<Check>]>([
  ['its name', { name: 'other rows match' }],
  ['whether it is required', { required: false }],
  ['what it leaves open', { doesNotProve: 'nothing' }],
  ['what it covers', { covers: ['database rows', 'database roles'] }],
  ['its aspect', { aspect: 'owner' }],
  ['what it has to find', { mustDiffer: true }],
  ['what it compares', { observe: async () => ({ compared: 3, differences: [], detail: 'looked away' }) }],
])('is another definition after a change of %s', (_, change) => {
  expect(hashDefinition({ ...check, ...change })).not.toBe(hashDefinition(check));
});

test('fails when the restore is at fault for what it can’t read, and is unproven after any other error', async () => {
  const throwing = (error: Error) =>
    runCheck({
      ...check,
      observe: async () => {
        throw error;
      },
    });
  const damaged = finding('psql: invalid page in block 0 of relation orders', { code: 'postgres-failed' });
  expect(await throwing(damaged)).toMatchObject({
    result: 'fail',
    mismatched: 1,
    reasons: [{ code: 'check-could-not-read', params: { error: damaged.message } }],
  });
  const full = finding('psql: could not write to file: No space left on device', { code: 'postgres-failed' });
  expect(await throwing(full)).toMatchObject({ result: 'unproven' });
  expect(await throwing(new Error('no answer'))).toMatchObject({
    result: 'unproven',
    reasons: [
      {
        code: 'check-crashed',
        params: { error: expect.stringMatching(/^test.unit.*:\d+: no answer$/) as string },
      },
    ],
  });
});

test.for([
  ['an automatic check that does not apply', { unproven: 'no uploads', isOpen: true }, false, false],
  ['the same in `mustDiffer`', { unproven: 'no uploads', isOpen: true }, true, true],
  ['a required check', { compared: 0, differences: [] }, false, true],
] as const)('with nothing to compare, %s is not a pass', async ([, seen, mustDiffer, required]) => {
  const result = await runCheck({ ...check, mustDiffer, observe: async () => seen });
  expect(result).toMatchObject({ result: 'unproven', notChecked: true, required });
});
