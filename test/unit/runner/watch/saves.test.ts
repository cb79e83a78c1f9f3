import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { watchSaves } from '../../../../src/runner/watch/saves.ts';

async function watchProject() {
  const directory = await mkdtemp(join(tmpdir(), 'saves-'));
  onTestFinished(() => rm(directory, { recursive: true }));
  const drill = join(directory, 'shop.drill.yml');
  await writeFile(drill, 'first');
  const saves = await watchSaves(() => [drill, join(directory, '.env')]);
  // With a stopped clock the grace period for half-written files never ends, so a needless wait would hang.
  vi.useFakeTimers({ toFake: ['Date'] });
  onTestFinished(() => void vi.useRealTimers());
  return { drill, next: () => saves.next(new AbortController().signal) };
}

test('a save is reported without waiting for a file that never existed', { timeout: 10_000 }, async () => {
  const { drill, next } = await watchProject();
  await writeFile(drill, 'second version');
  await expect(next()).resolves.toBeLessThanOrEqual(Date.now());
});
