// The end of a run: logs first, then clean-up, then a count of what is left. A step that fails never hides the drill's own result.
import { mkdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { seconds, utcNow } from '../support/clock.ts';
import { countEach } from '../support/count.ts';
import { reasonOf } from '../support/errors.ts';
import { harmlessLog } from '../support/redaction/sentence.ts';
import type { Scope } from '../support/scope.ts';
import { step } from '../support/trace.ts';
import { findKnownCauses } from './known-causes.ts';
import type { RunContext } from './runtime.ts';

/** The name of the log of the lab's engine. No node has this name. */
const LAB_ENGINE = 'lab-engine';

/** The timeout of each clean-up step. */
const STEP_TIMEOUT = seconds(60);

/** @param spareScope removes the second swarm, which `--keep` does not keep */
export async function tearDown(run: RunContext, spareScope: Scope): Promise<void> {
  const { drill, runtime, options, journal, scope } = run;
  journal.write({ event: 'phase', phase: 'teardown', at: utcNow() });
  const errors: string[] = [];
  const tolerate = <T>(what: Promise<T>): Promise<T | undefined> =>
    what.catch((error: unknown) => void errors.push(reasonOf(error)));
  const countLeftovers = (name: string) =>
    tolerate(step(name, () => runtime.leftovers(drill.name), { harness: true }));
  await tolerate(step('collect logs', () => collectLogs(run), { harness: true }));
  errors.push(...(await spareScope.close(STEP_TIMEOUT)).map(reasonOf));
  const before = await countLeftovers('count the Docker objects before the cleanup');
  if (options.keep && !run.guard.isOutOfSpace) {
    const shellCommand = (await tolerate(runtime.shellCommand(drill.name))) ?? 'see swarm-drill doctor';
    const counts = countEach(before);
    journal.write({
      event: 'cleanup',
      cleanup: {
        before: counts,
        after: counts,
        leaked: [],
        errors,
        shellCommand,
        ...(run.site && { openCommand: runtime.openCommand(drill.name) }),
        removeCommand: runtime.removeCommand,
        keptUntil: runtime.keptUntil,
      },
    });
    return;
  }
  errors.push(
    ...(await step('remove the Docker objects of this drill', () => scope.close(STEP_TIMEOUT))).map(reasonOf),
  );
  const after = await countLeftovers('count the Docker objects after the cleanup');
  if (!after) {
    // Without a count, objects may have leaked. That is a failure of the lab.
    const reason = `what is left can't be counted: ${errors.at(-1)}`;
    journal.write({ event: 'failed', phase: 'teardown', blame: 'harness', reason, detail: reason });
  }
  const leaked = Object.values(after ?? {}).flat();
  journal.write({
    event: 'cleanup',
    cleanup: { before: countEach(before), after: countEach(after), leaked, errors },
  });
}

/**
 * Saves the logs of the nodes and of the lab's engine in the report's directory. Call it before the disaster
 * too, which destroys the logs of lost nodes.
 */
export async function collectLogs(run: RunContext): Promise<void> {
  const { runtime, journal, site, logged, named } = run;
  const { dir } = run.options;
  await mkdir(join(dir, 'logs'), { recursive: true });
  const engineLog = await runtime.engineLog();
  const logs = [
    ...((await site?.logs()) ?? []),
    ...(engineLog === undefined ? [] : [{ name: LAB_ENGINE, text: engineLog }]),
  ];
  const hasUserData = run.drill.plan.kind === 'stored-backup' || run.drill.plan.kind === 'backup-job';
  const origin = Date.now() - journal.now() * 1000;
  const toDrillTime = (utc: number): number => Number(((utc - origin) / 1000).toFixed(3));
  for (const { name, text } of logs) {
    const file = `logs/${name}.log`;
    // Services that run on the user's data may log that data.
    const shown = hasUserData ? harmlessLog(text) : text;
    await writeFile(join(dir, file), shown);
    for (const cause of findKnownCauses(name, text, toDrillTime)) {
      // Logs are collected before and after the disaster, so the same cause may be found twice.
      const key = `${name} ${cause.name} ${cause.to.toFixed(1)}`;
      if (!named.has(key)) journal.write({ event: 'cause', cause });
      named.add(key);
    }
    if (logged.has(name)) continue;
    logged.add(name);
    journal.write({ event: 'log', node: name, file, bytes: Buffer.byteLength(shown) });
  }
}
