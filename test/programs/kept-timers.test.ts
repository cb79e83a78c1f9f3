// The process that would remove a kept lab after a day ends when `clean` has removed the lab.
import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { endTimers, removeKeptLater } from '../../src/runner/kept-timers.ts';
import { ownerIsAlive, ownerOfTag } from '../../src/support/owner.ts';

test('only the timer of the lab that was removed ends', async () => {
  const cache = await mkdtemp(join(tmpdir(), 'swarm-drill-test-'));
  vi.stubEnv('SWARM_DRILL_CACHE', cache);
  const engine = 'unix:///nowhere/docker.sock';
  onTestFinished(async () => {
    await endTimers({ lab: undefined, all: true, engine });
    vi.unstubAllEnvs();
    await rm(cache, { recursive: true });
  });
  await removeKeptLater([{ kind: 'engine', host: engine }], 'monday');
  const [tag = ''] = await readdir(join(cache, 'timers'));
  const timer = ownerOfTag(tag);

  await endTimers({ lab: 'tuesday', all: false, engine });
  await endTimers({ lab: 'monday', all: false, engine: 'unix:///elsewhere/docker.sock' });
  expect(ownerIsAlive(timer)).toBe(true);
  await endTimers({ lab: 'monday', all: false, engine });
  await expect.poll(() => ownerIsAlive(timer)).toBe(false);
  expect(await readdir(join(cache, 'timers'))).toEqual([]);
});
