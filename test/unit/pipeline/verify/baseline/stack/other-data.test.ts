// The check that names the mounts which no other check compares.
import { expect, test } from 'vitest';
import type { DataMount } from '../../../../../../src/pipeline/verify/baseline/stack/data-mounts.ts';
import { otherData } from '../../../../../../src/pipeline/verify/baseline/stack/other-data.ts';

const mount = (name: string): DataMount => ({ name, place: { service: {} } }) as DataMount;

test('names a disposable mount next to an unproven one, and advises only on the unproven one', async () => {
  const check = otherData(
    new Map([
      [mount('cache'), { reason: 'needs no backup', isAccepted: true }],
      [mount('index'), { reason: 'kept changing' }],
    ]),
  );
  expect(await check.observe()).toMatchObject({
    unproven:
      'the mount "index" kept changing. What to do: If this data needs no backup, add `mounts: { index: { empty: \'<reason>\' } }` to the options of `stack()` in the code of the drill',
    excluded: [{ what: 'the mount "cache" needs no backup', count: 1 }],
  });
});
