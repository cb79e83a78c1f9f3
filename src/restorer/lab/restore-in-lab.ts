// Runs `swarm-drill restore --replace-production` on the nodes of a lab, up to the start of the services. The drill has its own checks.
import { tmpdir } from 'node:os';
import { toDrillFile } from '../../drill/file-name.ts';
import { describeStackChanges } from '../../pipeline/deploy/deploy.ts';
import { deploymentOf } from '../../pipeline/deploy/deployment.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { prepareProjects } from '../../pipeline/deploy/project/project-deployment.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { startOthers } from '../../pipeline/restore/restore-stacks.ts';
import type { RestoredData } from '../../pipeline/restore/restored-data.ts';
import type { Seconds } from '../../support/clock.ts';
import { DrillError, labFailure } from '../../support/errors.ts';
import { createPrivateFolder } from '../../support/private-folder.ts';
import { step } from '../../support/trace.ts';
import type { FillingOptions } from '../change/fill.ts';
import type { FoundBackup } from '../found-backup.ts';
import { type RestoreRequest, requestOf } from '../plan/request.ts';
import { makePlan, type RestorePlan } from '../plan/plan.ts';
import { startedServices } from '../plan/services.ts';
import {
  recordDone,
  type RestoredTargets,
  type RestoreProgress,
  restoreTargets,
} from '../restore-targets.ts';
import { filesInLab } from './lab-files.ts';
import { openLabMachines } from './lab-machines.ts';

export interface LabRestore extends Omit<FillingOptions, 'hasDigests'> {
  /** The names of the targets, as for `--only … --set-aside`. Default: all, on empty nodes. */
  readonly only?: ReadonlySet<string>;
  /** Runs after the restore, before the application starts. Its session can start the database servers. */
  readonly beforeStart?: ((session: Session) => Promise<void>) | undefined;
}

export interface RestoredInLab {
  readonly data: RestoredData;
  /** Full names of the services that the restore has stopped or held back, and leaves to the operator. */
  readonly waiting: readonly string[];
}

/** @param lab the session of the drill @throws DrillError as the restore does; a refusal makes the drill inconclusive */
export async function restoreInLab(
  read: ReadDrill,
  lab: Session,
  found: FoundBackup,
  { only, beforeStart, ...options }: LabRestore,
): Promise<RestoredInLab> {
  const [plan, changes] = await Promise.all([
    step('plan the restore', () => planInLab(read, lab, found, only)),
    only ? [] : prepareFiles(lab, found),
  ]);
  const { request, session, deployment, data, remarks } = await runSteps(plan, options);
  // In a project, the restore leaves some servers to the operator: one that has lost its container, or that looks like a sidecar.
  await beforeStart?.(orchestratorOf(lab).hasNodes ? { ...lab, deployment } : lab);
  await startOthers(session, options.limit);
  const started = startedServices(request).map(({ fullName }) => fullName);
  return {
    data: { ...data, differences: [...changes, ...data.differences, ...remarks] },
    waiting: [...plan.survey.scope.stopped].filter(
      (name) => !started.includes(name) && !lab.leftOut.has(name),
    ),
  };
}

async function planInLab(
  read: ReadDrill,
  lab: Session,
  found: FoundBackup,
  only: RestoreRequest['only'],
): Promise<RestorePlan> {
  const selected = only
    ? { ...found, stored: found.stored.filter(({ target }) => only.has(target.name)) }
    : found;
  const [plain, machines] = await Promise.all([
    requestOf(toDrillFile(read.file).name, read, selected),
    openLabMachines(lab),
  ]);
  const request: RestoreRequest = {
    ...plain,
    files: filesInLab(lab),
    acceptsTestValues: true,
    purpose: 'replacement',
    setsAside: only !== undefined,
    only,
  };
  return requireAgreed(await makePlan(request, machines, { history: [], state: undefined, silent: [] }));
}

function requireAgreed(plan: RestorePlan): RestorePlan {
  const refusal = plan.sections.flatMap(({ rows }) => rows).find(({ state }) => state === 'stop');
  if (refusal)
    throw (
      refusal.cause ??
      new DrillError(`\`swarm-drill restore\` would refuse: ${refusal.subject}: ${refusal.detail}`, {
        code: 'restore-refused',
        blame: 'usage',
        hint: refusal.fix,
      })
    );
  const homeless = plan.placement.homeless
    .filter(({ fullName }) =>
      plan.request.found.stored.some(({ target }) => target.services.includes(fullName)),
    )
    .map(({ name }) => name);
  if (homeless.length > 0)
    throw labFailure(`no node of the lab can run ${homeless.join(', ')}`, { code: 'no-node' });
  return plan;
}

/** @returns what the lab changes in the user's files, one sentence each */
const prepareFiles = (lab: Session, { externals }: FoundBackup): Promise<string[]> | string[] =>
  orchestratorOf(lab).hasNodes ? describeStackChanges(lab) : prepareProjects(lab, externals);

/** After a failure, the containers stay, so that the drill can collect their logs. */
async function runSteps(plan: RestorePlan, options: FillingOptions): Promise<RestoredTargets> {
  // The rollback script is for the lab, and must not be found later.
  await using reports = await createPrivateFolder({ at: tmpdir() });
  const progress: RestoreProgress = { helpers: [] };
  try {
    const restored = await restoreTargets(plan, progress, { ...options, reports: reports.path });
    // This also removes the marks of the restore from the directories, before the drill compares them.
    await Promise.all(progress.helpers.map(recordDone));
    return restored;
  } finally {
    await Promise.allSettled(progress.helpers.map((helper) => helper.stop()));
  }
}

/** Does what an operator does once the data is trusted. @param services full names */
export async function startWaiting(lab: Session, services: readonly string[], limit: Seconds): Promise<void> {
  if (services.length > 0)
    await step('start the services that wait', () => deploymentOf(lab).release(limit, services));
}
