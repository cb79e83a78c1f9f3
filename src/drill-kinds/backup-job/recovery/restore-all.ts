// Restores the job's backup with the code of the nightly drill, and reads the result before the application
// can change it.
import { isCountable, runsSql } from '../../../databases/recognise.ts';
import type { RestoreRecorder } from '../../../drill/job-plan.ts';
import { patientLimit } from '../../../drill/rto.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { listStarted } from '../../../pipeline/deploy/containers.ts';
import { readLives } from '../../../pipeline/deploy/lives.ts';
import { awaitRunning, awaitServers, inRecovery, isNotRunning } from '../../../pipeline/deploy/running.ts';
import { servicesToStart, type Session } from '../../../pipeline/deploy/session.ts';
import { startServers } from '../../../pipeline/restore/fill-servers.ts';
import type { DataSet } from '../../../pipeline/verify/baseline/job/data-set.ts';
import { readSnapshot, type Snapshot } from '../../../pipeline/verify/baseline/job/snapshot.ts';
import { readLogins } from '../../../pipeline/verify/baseline/stack/logins.ts';
import type { RestoredStacks } from '../../../pipeline/verify/checks/restored.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import type { Target } from '../../../project/drill-file/targets.ts';
import type { FoundBackup } from '../../../restorer/found-backup.ts';
import { prepareSwarm, restoreBackup } from '../../../restorer/restore-backup.ts';
import { restorerOf } from '../../../restorer/restorer.ts';
import { seconds } from '../../../support/clock.ts';
import { DrillError, reworded } from '../../../support/errors.ts';
import { reportFact } from '../../../support/trace.ts';
import type { TakenBackup } from '../take-backup.ts';

export interface RestoredWhole {
  readonly stacks: RestoredStacks;
  readonly snapshot: Snapshot;
}

export async function restoreAll(
  swarm: Swarm,
  backup: TakenBackup,
  recorder: RestoreRecorder,
): Promise<RestoredWhole> {
  const { read, found, data } = backup;
  const { onArtifact, pause } = recorder;
  const restorer = restorerOf(read);
  let snapshot: Snapshot | undefined;
  let queried: string[] = [];
  const beforeStart = async (session: Session): Promise<void> => {
    queried = serversOf(session).map(({ fullName }) => fullName);
    snapshot = await readBeforeStart(session, data, { targets: read.targets, recorder, only: queried });
  };
  await pause('prepare the empty nodes', () => prepareSwarm(read, restorer, { swarm, found }));
  const hooks = { onArtifact, checksAtRest: false, beforeStart };
  const stacks = await restoreBackup(read, restorer, { swarm, found, ...hooks }).catch((error: unknown) => {
    throw nameLostData(error, found);
  });
  reportFact({ event: 'adapted', differences: stacks.data.differences });
  const { session } = stacks;
  // A runbook starts the application itself, and may give the services new passwords.
  if (stacks.runbook) await awaitStartedServers(session, data);
  snapshot ??= await pause(READING, async () =>
    readSnapshot(session, { ...data, logins: await readLogins(session) }),
  );
  return { stacks: { ...stacks, queried }, snapshot };
}

const READING = 'read the restored data';

const serversOf = (session: Session): ServiceFacts[] =>
  servicesToStart(session).filter((one) => one.database !== undefined || isCountable(one));

/**
 * Reads the restored data. First starts the servers that no dump was loaded into, because these don't run yet.
 * @param options.only the full names of the servers to read
 */
export async function readBeforeStart(
  session: Session,
  data: DataSet,
  {
    targets,
    recorder,
    only,
  }: {
    readonly targets: readonly Target[];
    readonly recorder: RestoreRecorder;
    readonly only: readonly string[];
  },
): Promise<Snapshot> {
  const loaded = targets.flatMap((one) => (one.kind === 'dump' && !one.file ? one.services : []));
  const stopped = serversOf(session).filter(
    ({ fullName }) => only.includes(fullName) && !loaded.includes(fullName),
  );
  const read = (part: Partial<DataSet>): Promise<Snapshot> =>
    recorder.pause(READING, () => readSnapshot(session, { ...data, ...part }));
  const databases = stopped.filter(({ database }) => database !== undefined);
  await startServers(session, databases, patientLimit());
  if (databases.length === stopped.length) return read({});
  // The files of other stores, such as etcd, are compared, and their servers rewrite them when they start.
  const { copies } = await read({ servers: [] });
  await startServers(
    session,
    stopped.filter((one) => !databases.includes(one)),
    patientLimit(),
  );
  return { ...(await read({ mounts: [] })), copies };
}

/** Waits for the SQL servers that a runbook has started. The comparison reports one that does not run. */
async function awaitStartedServers({ swarm }: Session, data: DataSet): Promise<void> {
  const started = await listStarted(swarm);
  const servers = data.servers
    .map(({ service }) => service)
    .filter((one) => runsSql(one) && started.get(one.fullName) === true);
  const limit = patientLimit();
  try {
    await awaitRunning(swarm, servers, { limit, patience: seconds(10) });
    const lives = await Promise.all(servers.map(({ fullName }) => readLives(swarm, fullName)));
    // The runbook may have left a service scaled to 0.
    await awaitServers(
      swarm,
      servers.filter((_, index) => lives[index]?.running),
      inRecovery(limit),
    );
  } catch (error) {
    if (!isNotRunning(error)) throw error;
  }
}

/**
 * Adds the restore target to an error about an empty or damaged file. Its path in the backup may not show
 * whose data it held.
 */
export function nameLostData(error: unknown, { stored }: FoundBackup): unknown {
  if (!(error instanceof DrillError) || error.blame !== 'finding') return error;
  const lost = stored.find(({ item }) =>
    [': ', ' '].some((next) => error.message.startsWith(item.path + next)),
  );
  return lost ? reworded(error, `the data of ${lost.target.name} was not restored: ${error.message}`) : error;
}
