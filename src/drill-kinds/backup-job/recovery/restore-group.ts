// Restores some targets with the code of `swarm-drill restore --only`, on nodes that have other data.
import type { RestoreRecorder } from '../../../drill/job-plan.ts';
import { recoveryLimit } from '../../../drill/rto.ts';
import { emptyVolume } from '../../../lab/containers/empty-volume.ts';
import { isBindMount } from '../../../lab/containers/volume.ts';
import { deploymentOf } from '../../../pipeline/deploy/deployment.ts';
import { emptyMount } from '../../../pipeline/deploy/empty-mount.ts';
import type { ReadValue } from '../../../pipeline/deploy/externals.ts';
import { createBindSources } from '../../../pipeline/deploy/host-files.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import { servicesOf, type Session } from '../../../pipeline/deploy/session.ts';
import { restoreData, startOthers } from '../../../pipeline/restore/restore-stacks.ts';
import type { RestoredData } from '../../../pipeline/restore/restored-data.ts';
import { selectData } from '../../../pipeline/verify/baseline/job/data-set.ts';
import { readSnapshot, type Snapshot } from '../../../pipeline/verify/baseline/job/snapshot.ts';
import { locateCopies } from '../../../pipeline/verify/baseline/stack/locate-mount.ts';
import {
  isRunning,
  type StackContainer,
} from '../../../pipeline/verify/baseline/stack/service-containers.ts';
import { findAffected, findUntouched } from '../../../project/drill-file/affected-services.ts';
import { sessionOn } from '../../../restorer/found-backup.ts';
import { step, withoutFacts } from '../../../support/trace.ts';
import type { TargetGroup } from '../layout.ts';
import type { TakenBackup } from '../take-backup.ts';
import type { Commands } from './commands.ts';
import { deployAgain, existingDeployment } from './existing-deployment.ts';
import { nameLostData, readBeforeStart } from './restore-all.ts';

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
  const restored =
    group.names.length === 0
      ? NOTHING
      : await step(
          `restore ${group.names.join(', ')}`,
          () => replaceData(session, group, context),
          commands.restoreOnly(group.names),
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
  { backup, containers, recorder }: Context,
): Promise<Omit<RestoredGroup, 'group'>> {
  const stored = backup.found.stored.filter(({ target }) => group.targets.includes(target.name));
  const session = narrow(whole, { ...backup, found: { ...backup.found, stored } }, group, containers);
  await step('stop the services that use the data', () => deploymentOf(session).hold());
  await step('remove the damaged data', () => empty(session, group));
  const limit = recoveryLimit();
  const { onArtifact } = recorder;
  const data = await restoreData(
    session,
    { stored, externals: [], swarm: undefined },
    { onArtifact, checksAtRest: false, limit },
  ).catch((error: unknown) => {
    throw nameLostData(error, backup.found);
  });
  const targets = stored.map(({ target }) => target);
  const snapshot = await readBeforeStart(session, selectData(backup.data, group, true), {
    targets,
    recorder,
    only: group.servers,
  });
  await startOthers(session, limit);
  return { data, snapshot };
}

/** Returns the session with only the services that the restore stops. */
function narrow(
  session: Session,
  { read, found }: TakenBackup,
  { mounts }: TargetGroup,
  containers: readonly StackContainer[],
): Session {
  const { swarm, stacks } = session;
  // The targets of the backup refer to the same services as these stacks.
  const restore = { stacks, targets: found.stored.map(({ target }) => target) };
  const affected = findAffected({
    ...restore,
    filled: mounts.map(({ source, place }) => ({ source, services: [place.service.fullName] })),
    reusesContainers: orchestratorOf(session).reusesContainers,
  });
  const ran = new Set(containers.filter(isRunning).map(({ service }) => service.fullName));
  const leftOut = new Set([...session.leftOut, ...findUntouched(restore, affected, ran)]);
  const narrowed = { ...sessionOn(read, { swarm, found }), leftOut };
  return { ...narrowed, deployment: existingDeployment(narrowed, affected) };
}

async function empty(session: Session, { mounts }: TargetGroup): Promise<void> {
  const { swarm, stacks, ofProject = [], restoredFiles: restored = [] } = session;
  // The stopped containers of a Compose project must stay, and Docker won't remove their volumes. These are
  // emptied instead.
  for (const copy of await locateCopies(session, mounts))
    await (orchestratorOf(session).reusesContainers && !isBindMount(copy)
      ? emptyVolume(copy)
      : emptyMount(copy));
  // Copy the project's own files into the emptied directories again. Other directories stay as they are.
  const inside = ofProject.filter(({ path }) =>
    mounts.some(({ source }) => `${path}/`.startsWith(`${source}/`)),
  );
  for (const node of swarm.nodes)
    for (const stack of stacks) await createBindSources(node, stack, { ofProject: inside, restored });
}
