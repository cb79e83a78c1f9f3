// The check that names the mounts which no other check compares.
import { expect, test } from 'vitest';
import type { Check } from '../../../../../../src/model/check.ts';
import type { DataMount } from '../../../../../../src/pipeline/verify/baseline/stack/data-mounts.ts';
import {
  otherData,
  withDisposableHint,
} from '../../../../../../src/pipeline/verify/baseline/stack/other-data.ts';

const mount = (name: string): DataMount => ({ name, place: { service: {} } }) as DataMount;

test('names a disposable mount next to an unproven one, and advises only on the unproven one', async () => {
  const check = otherData(
    new Map([
      [mount('cache'), { reason: 'needs no backup', isAccepted: true }],
      [mount('index'), { reason: 'kept changing' }],
    ]),
  );
  expect(await check.observe()).toEqual({
    unproven:
      'the mount "index" kept changing. What to do: If this data needs no backup, add `mounts: { index: { empty: \'<reason>\' } }` to the options of `stack()` in the code of the drill',
    excluded: [{ what: 'the mount "cache" needs no backup', count: 1 }],
  });
});

test.for([
  [0, true],
  [1, false],
] as const)(
  'suggests declaring a mount empty only if nothing was restored: %i files',
  async ([restored, isSuggested]) => {
    const seen = {
      compared: 1,
      differences: ['a differs'],
      data: { name: 'cache', unit: 'files', restored },
    };
    const check = withDisposableHint([mount('cache')], { observe: async () => seen } as unknown as Check);
    expect(JSON.stringify(await check.observe()).includes('needs no backup')).toBe(isSuggested);
  },
);
