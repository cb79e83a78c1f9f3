// Removes labs that `--keep` has kept, because they may hold production data. A detached process runs `clean`
// at the expiry time in the report. If the machine restarts before that, the next run removes the lab.
import { spawn } from 'node:child_process';
import { mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { nameOfLab } from '../lab/embedded-homes.ts';
import type { LabFacts } from '../lab/lab.ts';
import { KEPT_MS } from '../lab/labels.ts';
import { cacheDirectory } from '../support/cache-directory.mjs';
import { isVisible, ownerIsAlive, ownerOf, tagOf } from '../support/owner.ts';
import { parseLoosely } from '../support/parse-loosely.ts';

interface Timer {
  /** As `clean --lab` names it. */
  readonly lab: string;
  /** Undefined for an embedded lab. */
  readonly engine: string | undefined;
  readonly owner: string;
}

const timers = (): string => join(cacheDirectory(), 'timers');

/** @param run its id */
export async function removeKeptLater(
  labs: readonly Pick<LabFacts, 'kind' | 'host' | 'address'>[],
  run: string,
): Promise<void> {
  const seconds = KEPT_MS / 1000 + 60;
  await mkdir(timers(), { recursive: true });
  for (const { kind, host, address = host } of labs) {
    const engine = kind === 'embedded' ? undefined : address;
    const clean = [process.argv[1] ?? '', 'clean', ...(engine === undefined ? [] : ['--engine', engine])];
    const args = [
      '-c',
      'sleep "$0"; exec "$@"',
      String(seconds),
      process.execPath,
      ...process.execArgv,
      ...clean,
    ];
    const started = spawn('sh', args, { cwd: '/', detached: true, stdio: 'ignore' });
    started.unref();
    if (started.pid === undefined) continue;
    const timer: Timer = {
      lab: engine === undefined ? nameOfLab(host) : run,
      engine,
      owner: ownerOf(started.pid),
    };
    await writeFile(join(timers(), tagOf(started.pid)), JSON.stringify(timer));
  }
}

/** Cancels the timers of the labs that `clean` has just removed. @param removed.engine the engine that it cleaned */
export async function endTimers(removed: {
  readonly lab: string | undefined;
  readonly all: boolean;
  readonly engine: string | undefined;
}): Promise<void> {
  for (const name of await readdir(timers()).catch(() => [])) {
    const file = join(timers(), name);
    const {
      lab,
      engine,
      owner = '',
    } = (parseLoosely(await readFile(file, 'utf8').catch(() => '')) ?? {}) as Partial<Timer>;
    if (!isVisible(owner)) continue;
    const isAlive = ownerIsAlive(owner);
    const isRemoved =
      (removed.all || lab === removed.lab) && (engine === undefined || engine === removed.engine);
    // Kill the whole process group, including its `sleep`.
    if (isAlive && isRemoved) process.kill(-Number(owner.split(':')[1]));
    if (!isAlive || isRemoved) await rm(file, { force: true });
  }
}
