// After the recovery of a failure that some nodes have survived: waits until the swarm has settled.
import { recoveryLimit } from '../../../drill/rto.ts';
import { releaseServices } from '../../../pipeline/deploy/deploy.ts';
import { deploymentOf } from '../../../pipeline/deploy/deployment.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import type { Session } from '../../../pipeline/deploy/session.ts';
import { requireRestarted } from '../../../pipeline/verify/baseline/job/restarts.ts';
import { found } from '../../../pipeline/verify/baseline/job/wording.ts';
import { inspectContainers, isRunning } from '../../../pipeline/verify/baseline/stack/service-containers.ts';
import { adviceOf } from '../../../model/finding.ts';
import { minutes } from '../../../support/clock.ts';
import { DrillError, finding, reasonOf } from '../../../support/errors.ts';
import { waitUntil } from '../../../support/poll.ts';
import { reportFact, step, withoutFacts } from '../../../support/trace.ts';
import type { Recovery } from './recovery.ts';

/** @throws DrillError a finding, if a node or a service will not come back */
export async function finishRecovery(recovery: Recovery): Promise<void> {
  if (recovery.whole) return;
  const { session } = recovery;
  await requireAllNodes(session);
  // `restoreAll` reports how the lab has changed the compose files. Other recoveries have to do it here.
  reportFact({ event: 'adapted', differences: await deploymentOf(session).describeChanges() });
  await recovery.prepareNodes();
  const { swarm } = session;
  if (!orchestratorOf(session).hasNodes)
    return step('look at the containers', () => requireRestarted(session, recovery.containers));
  const settle = async (): Promise<void> => {
    await swarm.ready(minutes(2));
    // A new node lacks the labels with which the lab lets services start.
    await withoutFacts(() => releaseServices(session));
    await awaitOldTasks(session);
    await requireRestarted(session, recovery.containers);
  };
  await step('wait for the swarm', settle);
}

/**
 * Without a leader, Docker either reports that or just times out.
 * @throws a finding if the quorum is still lost, and otherwise the same error
 */
export async function explainFailedRecovery({ session }: Recovery, error: unknown): Promise<never> {
  const lacksLeader =
    (error instanceof DrillError && error.code === 'no-manager') ||
    reasonOf(error).includes('does not have a leader');
  if (!lacksLeader) throw error;
  const managers = session.nodes.nodes.filter(({ role }) => role === 'manager');
  const names = await listRunning(session);
  const { length: running } = managers.filter(({ name }) => names.includes(name));
  if (running === 0 || running > managers.length / 2) throw error;
  const fault = found('quorum-not-restored', { running, managers: managers.length });
  throw finding(fault.text, { code: fault.code, hint: adviceOf(fault), findings: [fault], cause: error });
}

async function listRunning({ swarm }: Session): Promise<string[]> {
  const states = await Promise.all(swarm.nodes.map((node) => node.containerState()));
  return swarm.nodes.filter((_, index) => states[index] === 'running').map(({ name }) => name);
}

async function requireAllNodes(session: Session): Promise<void> {
  const running = await listRunning(session);
  const missing = session.nodes.nodes.map(({ name }) => name).filter((name) => !running.includes(name));
  if (missing.length === 0) return;
  const fault = found('nodes-not-recovered', { nodes: missing });
  throw finding(fault.text, { code: fault.code, hint: adviceOf(fault), findings: [fault] });
}

/** A node that was cut off still runs tasks that the swarm has replaced. They would answer requests, and then stop. */
async function awaitOldTasks(session: Session): Promise<void> {
  const look = async () => {
    const running = (await inspectContainers(session)).filter(isRunning);
    const wanted = await (await session.swarm.manager()).engine.tasks.list({ 'desired-state': ['running'] });
    const old = running.find(
      ({ service, inspection }) =>
        !service.mode.endsWith('job') &&
        !wanted.some(({ ID }) => ID === inspection.Config.Labels?.['com.docker.swarm.task.id']),
    );
    return old ? { notYet: `an old task of ${old.service.name} still runs` } : { done: true };
  };
  await waitUntil('the old tasks to end', look, { limit: recoveryLimit(), isExact: true });
}
