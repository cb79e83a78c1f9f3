// Restores some targets with `swarm-drill restore --only --set-aside`, on nodes that have other data.
import type { RestoreRecorder } from '../../../drill/job-plan.ts';
import { recoveryLimit } from '../../../drill/rto.ts';
import { deploymentOf } from '../../../pipeline/deploy/deployment.ts';
import type { ReadValue } from '../../../pipeline/deploy/externals.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import { servicesOf, type Session } from '../../../pipeline/deploy/session.ts';
import type { ReadDrill } from '../../../pipeline/plan/read-drill.ts';
import type { RestoredData } from '../../../pipeline/restore/restored-data.ts';
import { selectData } from '../../../pipeline/verify/baseline/job/data-set.ts';
import { readSnapshot, type Snapshot } from '../../../pipeline/verify/baseline/job/snapshot.ts';
import {
  isRunning,
  type StackContainer,
} from '../../../pipeline/verify/baseline/stack/service-containers.ts';
import { sessionOn } from '../../../restorer/found-backup.ts';
import { restoreInLab, startWaiting } from '../../../restorer/lab/restore-in-lab.ts';
import { findSidecars } from '../../../restorer/plan/sidecars.ts';
import { step, withoutFacts } from '../../../support/trace.ts';
import type { TargetGroup } from '../layout.ts';
import type { TakenBackup } from '../take-backup.ts';
import type { Commands } from './commands.ts';
import { deployAgain } from './deploy-again.ts';
import { nameLostData, readBeforeStart } from './restore-all.ts';
import { vacateShares } from './vacate-shares.ts';

/** Targets that were restored on a swarm that has other data. */
export interface RestoredGroup {
  readonly group: TargetGroup;
  readonly data: RestoredData;
  /** Of these targets only, read before the application started. */
  readonly snapshot: Snapshot;
  /**
   * The files of the other targets, if all services were down. It has no databases, since their servers would
   * have to start.
   */
  readonly survivors?: Snapshot | undefined;
}

interface Context {
  readonly backup: TakenBackup;
  readonly externals: readonly ReadValue[];
  /** The containers just before the disaster. */
  readonly containers: readonly StackContainer[];
  /** The mounts and subdirectories that hold the backup. */
  readonly storage: readonly string[];
  readonly commands: Commands;
  readonly recorder: RestoreRecorder;
}

const NOTHING: Omit<RestoredGroup, 'group'> = {
  data: { entries: new Map(), differences: [] },
  snapshot: { copies: [], servers: new Map() },
};

/** Deploys the stacks again if they were removed, and restores the group, which may be empty. */
export async function restoreGroup(
  session: Session,
  group: TargetGroup,
  context: Context,
): Promise<Omit<RestoredGroup, 'group'>> {
  const { commands } = context;
  const isRedeployed = await deployAgain(session, context.externals, (...missing) =>
    commands.deploy(waitingFor(session, group, context.backup), ...missing),
  );
  const files = { ...selectData(context.backup.data, group, false), servers: [] };
  const survivors =
    isRedeployed && files.mounts.length > 0
      ? await context.recorder.pause('read the files that have survived', () => readSnapshot(session, files))
      : undefined;
  await vacateShares(session, group, commands);
  const restored =
    group.names.length === 0
      ? NOTHING
      : await step(
          `restore ${group.names.join(', ')}`,
          () => replaceData(session, group, context),
          commands.restoreOnly(group.names, await listStayingDown(session, context.backup)),
        );
  // The command that deploys a stack starts it, and so does the one that restores a part of a project.
  const hasCommand = !orchestratorOf(session).hasNodes && group.names.length === 0;
  if (isRedeployed)
    await step(
      'start the application',
      () => withoutFacts(() => deploymentOf(session).release(recoveryLimit())),
      hasCommand ? commands.deploy() : {},
    );
  return { ...restored, survivors };
}

/** Returns the full names of the services that the plan's command does not start. Only that of a project starts any. */
async function listStayingDown(session: Session, { read, found }: TakenBackup): Promise<string[]> {
  if (orchestratorOf(session).hasNodes) return [];
  return [...(await findSidecars(read, found)).keys(), ...session.leftOut];
}

/** Returns the full names of the services that must not start before the group is restored. A sidecar would back up empty data. */
function waitingFor(session: Session, group: TargetGroup, { found }: TakenBackup): string[] {
  const users = found.stored.flatMap(({ target }) =>
    group.targets.includes(target.name) ? target.services : [],
  );
  const sidecars = servicesOf(session).flatMap(({ fullName, backsUp }) => (backsUp ? fullName : []));
  return users.length > 0 ? [...users, ...sidecars] : [];
}

async function replaceData(
  whole: Session,
  group: TargetGroup,
  { backup, containers, recorder, storage }: Context,
): Promise<Omit<RestoredGroup, 'group'>> {
  const { read, found } = backup;
  const session = sessionOn(read, { swarm: whole.swarm, found });
  const limit = recoveryLimit();
  let snapshot = NOTHING.snapshot;
  const { data, waiting } = await restoreInLab(withStorage(read, storage), session, found, {
    only: new Set(group.targets),
    limit,
    onArtifact: recorder.onArtifact,
    checksAtRest: false,
    async beforeStart(restored) {
      const targets = read.targets.filter(({ name }) => group.targets.includes(name));
      const selected = selectData(backup.data, group, true);
      snapshot = await readBeforeStart(restored, selected, { targets, recorder, only: group.servers });
    },
  }).catch((error: unknown) => {
    throw nameLostData(error, found);
  });
  const ran = containers.filter(isRunning).map(({ service }) => service.fullName);
  await startWaiting(
    session,
    waiting.filter((name) => ran.includes(name)),
    limit,
  );
  return { data, snapshot };
}

/** The drill of the stored backup has these targets. Without them, a server that mounts the storage would count it as its data. */
const withStorage = (read: ReadDrill, storage: readonly string[]): ReadDrill => ({
  ...read,
  targets: [
    ...read.targets,
    ...storage.map((name) => ({ kind: 'empty' as const, name, reason: 'it holds the backup', services: [] })),
  ],
});
