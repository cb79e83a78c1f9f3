import { readFile } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { withLock } from '../../../src/support/lock.mjs';
import { needs } from '../../support/needs.ts';

test('lets one holder in at a time, and says that another one waits', async () => {
  const events: string[] = [];
  const hold = (name: string) =>
    withLock(
      '/a/lock',
      async () => {
        events.push(`${name} in`);
        await sleep(400);
        events.push(`${name} out`);
      },
      { waiting: () => events.push(`${name} waits`) },
    );
  const first = hold('a');
  await sleep(10);
  await Promise.all([first, hold('b')]);
  expect(events).toEqual(['a in', 'b waits', 'a out', 'b in', 'b out']);
});

test('lets those that wait in as they came', async () => {
  const order: number[] = [];
  const all: Promise<unknown>[] = [];
  await withLock('/a/queue', async () => {
    order.push(0);
    // The next one arrives only when this one has its place in the queue.
    for (const number of [1, 2, 3, 4, 5, 6, 7])
      await new Promise<void>((waiting) => {
        all.push(withLock('/a/queue', () => Promise.resolve(order.push(number)), { waiting }));
      });
  });
  await Promise.all(all);
  expect(order).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
});

// Every version of Node.js must find the same name: version 20 fills up a shorter one with zeros.
test('uses the whole length of a name in the abstract namespace', needs('Linux'), () =>
  withLock('/another/lock', async () => {
    const names = (await readFile('/proc/net/unix', 'latin1')).match(/@swarm-drill-[0-9a-f]{24}.*/g);
    expect(names).toContainEqual(expect.stringMatching(/^@[^@]{107}$/));
  }),
);
