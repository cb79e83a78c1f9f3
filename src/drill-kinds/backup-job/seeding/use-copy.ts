// Starts the application on new nodes from the copy of a seeded one, and checks that it is the same.
import { setTimeout as sleep } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { servicesOf, type Session } from '../../../pipeline/deploy/session.ts';
import { STEADY_AFTER } from '../../../pipeline/verify/application/services/look-at-service.ts';
import { findRunning, findWorking } from '../../../pipeline/verify/application/services/working.ts';
import { loadSnapshot } from '../../../pipeline/verify/baseline/job/snapshot-file.ts';
import { monotonic, seconds } from '../../../support/clock.ts';
import { DrillError } from '../../../support/errors.ts';
import { type Answer, waitUntil } from '../../../support/poll.ts';
import { currentSignal, step } from '../../../support/trace.ts';
import { STARTED_AFTER } from '../services.ts';
import { findDifference, readComparable } from './compare-copy.ts';
import { listRunning, restoreContainer } from './containers.ts';
import { type Context, type Copy, readCopy, type ServiceState, snapshotIn, toState } from './copy.ts';
import { deployHeld, listData, type SeededApp, startServices } from './first-start.ts';
import { restoreMounts } from './mounts.ts';

const differs = (reason: string): DrillError => new DrillError(reason, { code: 'copy-differs' });

/** @throws DrillError with the first difference */
export async function startFromCopy(context: Context): Promise<SeededApp> {
  const { drill, session, storage, shared } = context;
  const copy = await readCopy(shared);
  const start = await step('start the stack from the seeded copy', () => startCopied(context, copy));
  const data = await listData(drill, session);
  const unseeded = await loadSnapshot(snapshotIn(shared, 'unseeded'));
  const check = async (): Promise<void> => {
    // As after a recovery, the services get time to change their data.
    const left = start.startedAt + (copy.allRespond ? STARTED_AFTER : STEADY_AFTER) - monotonic();
    await sleep(Math.max(0, left) * 1000, undefined, { signal: currentSignal() });
    const [now, seeded, storedFiles] = await Promise.all([
      readComparable(session, data),
      loadSnapshot(snapshotIn(shared, 'seeded')),
      storage.countFiles(),
    ]);
    const difference = await findDifference(
      { unseeded, seeded, copy: now },
      data,
      drill.read.drill.rewrites ?? [],
    );
    if (difference !== undefined) throw differs(difference);
    if (storedFiles !== copy.storedFiles) throw differs('it has written to the backup storage');
    await awaitSameAnswers(session, copy, start.startedAt);
  };
  await step('compare the copy with the seeded application', check, { harness: true });
  return { ...start, data, unseeded: drill.seed && unseeded, started: copy.started };
}

async function startCopied(
  { drill, session, shared }: Context,
  copy: Copy,
): Promise<Pick<SeededApp, 'externals' | 'deployedAt' | 'startedAt'>> {
  const externals = await deployHeld(drill, session);
  const deployedAt = monotonic();
  await Promise.all(copy.mounts.map((one) => restoreMounts(session, one, shared.copy)));
  const { startedAt } = await startServices(
    session,
    (key) => (copy.started.includes(key) ? 'unknown' : 'fails'),
    'it does not start',
  );
  const running = await listRunning(session);
  const restore = async (one: Copy['containers'][number]): Promise<void> => {
    const container = running.get(one.key);
    if (!container) throw differs(`the container ${one.key} does not run`);
    await restoreContainer(container, one, shared.copy);
  };
  await Promise.all(copy.containers.map(restore));
  await awaitPorts(session, copy);
  return { externals, deployedAt, startedAt };
}

/** A service without a healthcheck or a published port may still be starting. It gets as long as the seeded one has had. */
async function awaitPorts(session: Session, copy: Copy): Promise<void> {
  const look = async (): Promise<Answer<true>> => {
    for (const service of servicesOf(session)) {
      const ports = copy.services.find(({ fullName }) => fullName === service.fullName)?.ports ?? [];
      const listeners = ports.length > 0 ? (await findRunning(session, service)).listeners : [];
      const [closed] = ports.find(([port]) => !listeners.some((one) => one.port === port)) ?? [];
      if (closed !== undefined) return { notYet: `${service.name} does not listen on port ${closed}` };
    }
    return { done: true };
  };
  await waitUntil('the ports', look, { limit: seconds(copy.seconds) });
}

/** After the failure, the drill requires only what has worked before it. So exactly the same has to work here. */
async function awaitSameAnswers(session: Session, copy: Copy, startedAt: number): Promise<void> {
  const look = async (): Promise<Answer<true>> => {
    const now = (await findWorking(session, startedAt)).map(toState);
    for (const { name, fullName } of servicesOf(session)) {
      const [was, is] = [copy.services, now].map((all) => all.find((one) => one.fullName === fullName));
      if (!isDeepStrictEqual(was, is))
        return { notYet: `${name}: expected ${describe(was)}, got ${describe(is)}` };
    }
    return { done: true };
  };
  await waitUntil('the same answers', look, { limit: seconds(copy.seconds) });
}

function describe(state: ServiceState | undefined): string {
  if (!state) return 'no container';
  const ports = state.ports.map(([port, status]) =>
    status ? `status ${status} on port ${port}` : `port ${port}`,
  );
  return [...(state.isHealthy ? ['a passing healthcheck'] : []), ...ports].join(' and ') || 'no open port';
}
