// The check that names the mounts which no other check compares.
import { expect, test } from 'vitest';
import type { DataMount } from '../../../../../src/own-backup/typescript/compare/data-mounts.ts';
import { otherData } from '../../../../../src/own-backup/typescript/compare/other-data.ts';

const mount = (name: string): DataMount => ({ name, place: { service: {} } }) as DataMount;

test('names a disposable mount next to an unproven one, and advises only on the unproven one', async () => {
  const check = otherData(
    new Map([
      [mount('cache'), { reason: 'needs no backup', isAccepted: true }],
      [mount('index'), { reason: 'kept changing' }],
    ]),
  );
  expect(await check.observe()).toEqual({
    unproven: expect.stringMatching(
      /^some mounts could not be compared: "index" kept changing\. If this data needs no backup, add `mounts: \{ index: \{ empty: '<reason>' \} \}` .*\. Other mounts need no comparison: "cache" needs no backup$/,
    ) as string,
  });
});
