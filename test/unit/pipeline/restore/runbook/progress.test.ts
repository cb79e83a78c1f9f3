// When a runbook hangs: a long restore does not, and a service that keeps crashing is no progress.
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { Progress } from '../../../../../src/pipeline/restore/runbook/progress.ts';
import type { TraceEvent } from '../../../../../src/pipeline/restore/runbook/events.ts';
import { minutes, seconds } from '../../../../../src/support/clock.ts';
import type { Node } from '../../../../../src/lab/swarm/node/node.ts';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** @param processes that move data: their names, at each look @returns after how many minutes it hangs; undefined if it does not within an hour */
async function follow(
  processes: (look: number) => string,
  { limit = minutes(600), lines = ['pg_restore'], events = (_look: number): number[] => [] } = {},
): Promise<number | undefined> {
  let look = 0;
  const engine = { withLimit: () => engine, services: { list: async () => [{ Version: { Index: 5 } }] } };
  const exec = async () => (processes(look) === '' ? '' : `/proc/${processes(look)}/io:rchar: ${look * 1e7}`);
  const progress = new Progress({ engine, exec } as unknown as Node, lines);
  for (; look < 720; look += 1) {
    vi.advanceTimersByTime(5000);
    await progress.look(seconds(5));
    for (const line of events(look)) progress.see({ source: 'restore.sh', line } as TraceEvent);
    if (progress.hangs({ patience: minutes(10), limit })) return Math.round((look + 1) / 12);
  }
  return undefined;
}

test('a command that moves data may take long, but not longer than the RTO', async () => {
  expect(await follow(() => '7')).toBeUndefined();
  expect(await follow(() => '7', { limit: minutes(30) })).toBe(30);
});

test('new processes that read their programs again and again are no progress', async () => {
  expect(await follow((look) => String(100 + Math.floor(look / 6)))).toBe(10);
});

test('commands that end are progress, unless they only wait for something', async () => {
  const lines = ['docker exec db true', 'sleep 5'];
  expect(await follow(() => '', { lines, events: (look) => [look + 1] })).toBeUndefined();
  expect(await follow(() => '', { lines, events: () => [1, 2] })).toBe(10);
});
