// When a drill has to stop, by readings of free space.
import { expect, test } from 'vitest';
import { Gauge } from '../../../../src/support/space/gauge.ts';
import type { Place } from '../../../../src/support/space/places.ts';
import { SpaceGuard } from '../../../../src/support/space/space-guard.ts';
import type { DrillError } from '../../../../src/support/errors.ts';

/** Returns the MB that are free when a writer of this many MB a second is told to stop. */
function leftBy(speed: number, free: number): number {
  const gauge = new Gauge(free, { least: 32, most: 1000 });
  let at = 0;
  while (gauge.margin(free - speed * at, at) >= 0) at += 0.01;
  return free - speed * at;
}

test.for([
  ['a slow writer may use most of a small disk', 20, 500, 50, 60],
  ['a fast one stops with time to spare', 2000, 500, 250, 280],
  ['the reserve of a large disk is limited', 100, 200_000, 1000, 1030],
] as const)('%s', ([, speed, free, least, most]) => {
  expect(leftBy(speed, free)).toBeGreaterThan(least);
  expect(leftBy(speed, free)).toBeLessThan(most);
});

async function watching(first: { bavail: number; ffree?: number }, hasNodes = true) {
  const space = { bsize: 1, blocks: 4e12, ffree: 0, ...first };
  const place: Place = { name: '/data', advice: 'Move it.', hasNodes, read: () => ({ ...space }) };
  const alarms: DrillError[] = [];
  const guard = new SpaceGuard((error) => alarms.push(error));
  await guard.watch([place]);
  return { space, alarms, guard, [Symbol.dispose]: () => guard[Symbol.dispose]() };
}

test('a large disk that is mostly used takes what fits, and refuses the rest', async () => {
  using one = await watching({ bavail: 900e6 });
  await one.guard.require({ bytes: 700e6 });
  await expect(one.guard.require({ bytes: 2e9 })).rejects.toMatchObject({
    blame: 'lab',
    message: expect.stringContaining('at least 2.1 GB in /data, which has 900 MB free') as string,
  });
  expect(one.alarms).toEqual([]);
});

test('the last inodes stop a drill as the last bytes do', async () => {
  using one = await watching({ bavail: 9e9, ffree: 5000 });
  one.space.ffree = 100;
  await one.guard.look();
  expect(one.alarms).toMatchObject([
    { code: 'disk-full', message: expect.stringContaining('100 inodes') as string },
  ]);
});

test.for([
  [true, 1],
  [false, 0],
] as const)(
  'a disk that was full from the start: with nodes on it (%s), %i alarm',
  async ([hasNodes, alarms]) => {
    using one = await watching({ bavail: 0 }, hasNodes);
    await one.guard.look();
    expect(one.alarms).toHaveLength(alarms);
  },
);
