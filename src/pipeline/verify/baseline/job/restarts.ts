// Finds a service that ran before a failure, and that nothing will start again.
import { adviceOf } from '../../../../model/finding.ts';
import { describePosition } from '../../../../project/compose/names.ts';
import { finding } from '../../../../support/errors.ts';
import type { Session } from '../../../deploy/session.ts';
import { inspectContainers, isRunning, type StackContainer } from '../stack/service-containers.ts';
import { found } from './wording.ts';

/** Call it when the engines answer: they start containers with a restart policy before that. @throws DrillError `not-restarted`, a finding */
export async function requireRestarted(session: Session, before: readonly StackContainer[]): Promise<void> {
  const now = await inspectContainers(session);
  const ended = before.filter(
    (one) =>
      isRunning(one) &&
      !one.service.mode.endsWith('job') &&
      !now.some((other) => other.service === one.service && isRunning(other)),
  );
  const faults = [];
  for (const { service, inspection } of ended.filter(
    (one, index) => ended.findIndex((other) => other.service === one.service) === index,
  )) {
    const isProject = service.inProject !== undefined;
    const isLeftAlone = isProject
      ? now.some(
          (one) =>
            one.inspection.Id === inspection.Id &&
            one.inspection.State.StartedAt === inspection.State.StartedAt,
        )
      : await isGivenUp(session, service.fullName);
    if (isLeftAlone)
      faults.push(
        found('not-restarted', { service: service.name, at: describePosition(service.position), isProject }),
      );
  }
  const [first] = faults;
  if (first)
    throw finding(faults.map(({ text }) => text).join('; '), {
      code: first.code,
      hint: adviceOf(first),
      findings: faults,
    });
}

async function isGivenUp({ swarm }: Session, service: string): Promise<boolean> {
  const { engine } = await swarm.manager();
  const { ID, Spec } = await engine.services.inspect(service);
  if (Spec.TaskTemplate.RestartPolicy?.Condition !== 'none') return false;
  // A restore or a new deployment has given it a task that is still to start.
  const tasks = await engine.tasks.list({ service: [ID], 'desired-state': ['running'] });
  return tasks.every(({ Status }) => Status.State === 'running');
}
