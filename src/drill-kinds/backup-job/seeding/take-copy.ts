// Copies a seeded application while all its containers are paused. A stop would change it: Swarm replaces the containers, and servers save
// what a backup job might otherwise miss.
import { mkdir } from 'node:fs/promises';
import { isCountable, runsSql } from '../../../databases/recognise.ts';
import { differencesBetween } from '../../../lab/swarm/differences.ts';
import { type Inventory, INVENTORY_KINDS, listLocalObjects } from '../../../lab/swarm/inventory.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import { type Session, START_LIMIT } from '../../../pipeline/deploy/session.ts';
import { findWorking } from '../../../pipeline/verify/application/services/working.ts';
import { saveSnapshot } from '../../../pipeline/verify/baseline/job/snapshot-file.ts';
import type { StackContainer } from '../../../pipeline/verify/baseline/stack/service-containers.ts';
import { monotonic, utcNow } from '../../../support/clock.ts';
import { type Answer, waitUntil } from '../../../support/poll.ts';
import { responds } from '../services.ts';
import { readComparable } from './compare-copy.ts';
import { listRunning, saveContainer } from './containers.ts';
import { type Context, snapshotIn, toState, writeCopy } from './copy.ts';
import type { SeededApp } from './first-start.ts';
import { saveMounts } from './mounts.ts';

/** The seeded application, and what it had earlier. */
export interface Origin {
  readonly app: SeededApp;
  /** In the backup storage, before the first start. */
  readonly storedFiles: number;
  /** Before the fixtures. */
  readonly objects: Inventory['objects'];
  /** When the fixtures began, on the nodes' clock. */
  readonly since: string;
}

const listObjects = async (session: Session): Promise<Inventory['objects']> =>
  orchestratorOf(session).hasNodes
    ? (await session.swarm.inventory()).objects
    : listLocalObjects(session.swarm.nodes);

export async function lookBeforeFixtures(session: Session): Promise<Pick<Origin, 'objects' | 'since'>> {
  const objects = await listObjects(session);
  const info = await session.swarm.nodes[0]?.engine.info();
  return { objects, since: info?.SystemTime ?? utcNow() };
}

/** The copy has the volumes, and Swarm replaces tasks by itself. */
const UNCOPIED_KINDS = INVENTORY_KINDS.filter((kind) => kind !== 'volumes' && kind !== 'tasks');

/** Returns why no copy can stand for the application; undefined if one may. */
export async function findObstacle(
  { session, storage }: Context,
  origin: Origin,
): Promise<string | undefined> {
  const unread = origin.app.data.servers.find(({ service }) => !runsSql(service) && !isCountable(service));
  if (unread) return `the drill can't read the data of ${unread.service.name} to check a copy`;
  const [objects, storedFiles] = await Promise.all([listObjects(session), storage.countFiles()]);
  if (storedFiles !== origin.storedFiles)
    return 'the application writes to the backup storage before the job runs';
  const [changed] = UNCOPIED_KINDS.flatMap((kind) =>
    differencesBetween(kind, origin.objects[kind] ?? {}, objects[kind] ?? {}),
  );
  return changed && `the fixtures change objects of Docker (${changed})`;
}

/** @returns the containers that were paused, as they were before */
export async function takeCopy(
  { drill, session, shared }: Context,
  origin: Origin,
): Promise<StackContainer[]> {
  const { app, since, storedFiles } = origin;
  const seconds = monotonic() - app.deployedAt;
  const seeded = await readComparable(session, app.data);
  await mkdir(shared.copy);
  const running = await listRunning(session);
  const into = { directory: shared.copy, since };
  const [mounts, containers] = await whilePaused([...running.values()], () =>
    Promise.all([
      Promise.all(session.swarm.nodes.map((node) => saveMounts(session, node, into))),
      Promise.all(running.entries().map((one) => saveContainer(one, into))),
    ]),
  );
  // A request may leave a session behind, which must not be in the copy.
  const [working] = await Promise.all([
    findWorking(session, app.startedAt),
    saveSnapshot(snapshotIn(shared, 'seeded'), seeded),
    saveSnapshot(snapshotIn(shared, 'unseeded'), app.unseeded ?? seeded),
  ]);
  await writeCopy(shared, {
    digest: drill.digest,
    mounts,
    containers: containers.flat(),
    started: app.started,
    services: working.map(toState),
    allRespond: working.every(responds),
    storedFiles,
    seconds,
  });
  return [...running.values()];
}

async function whilePaused<T>(containers: readonly StackContainer[], body: () => Promise<T>): Promise<T> {
  await using paused = new AsyncDisposableStack();
  for (const { node, inspection } of containers) {
    await node.engine.containers.pause(inspection.Id);
    paused.defer(() => node.engine.containers.unpause(inspection.Id));
  }
  return await body();
}

/** Docker reports a container that was paused as unhealthy until its next health check. */
export async function awaitHealthy(paused: readonly StackContainer[]): Promise<void> {
  const healthy = paused.filter(({ inspection }) => inspection.State.Health?.Status === 'healthy');
  const look = async (): Promise<Answer<true>> => {
    for (const { node, service, inspection } of healthy) {
      const { State } = await node.engine.containers.inspect(inspection.Id);
      if (!State.Running) return { giveUp: `${service.name} has stopped` };
      if (State.Health?.Status !== 'healthy') return { notYet: `${service.name} is not healthy yet` };
    }
    return { done: true };
  };
  await waitUntil('the healthchecks', look, { limit: START_LIMIT });
}
