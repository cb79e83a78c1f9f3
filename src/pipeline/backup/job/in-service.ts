// Runs a step of a backup job in a service: in its running containers, or else in new ones.
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { labFailure } from '../../../support/errors.ts';
import { asSettings, type TypedCommand } from '../../../support/program/typed-command.ts';
import type { Session } from '../../deploy/session.ts';
import { type CronStep, runCronEntry } from './cron/run-entry.ts';
import { runOneShot } from './one-shot.ts';
import type { JobOutput } from './output.ts';
import { awaitTasks, requireStartedWithPackages, runInTask } from './tasks.ts';

/** @param command undefined for the service's own @throws DrillError `backup-job-failed`, a finding */
export async function runInService(
  session: Session,
  service: ServiceFacts,
  command: TypedCommand | undefined,
  output: JobOutput,
): Promise<void> {
  const tasks = isOneShot(service) ? [] : await awaitTasks(session, service);
  if (!command || tasks.length === 0) return runOneShot(session, service, command, output);
  // In turn: pruning needs an exclusive lock on the repository.
  for (const task of tasks) await runInTask(task, command.argv, { env: asSettings(command.env) }, output);
}

/** @throws DrillError as `runCronEntry` */
export async function runByCron(
  session: Session,
  service: ServiceFacts,
  step: CronStep,
  output: JobOutput,
): Promise<void> {
  const tasks = await awaitTasks(session, service);
  if (tasks.length === 0)
    throw labFailure(`the service ${service.name} does not run, so its crontab can't be read`, {
      code: 'backup-job-not-run',
      hint: 'Read its log in the report. If it installs packages when it starts, install them in its image instead: the lab has no internet access.',
    });
  for (const task of tasks) {
    await requireStartedWithPackages(task, service);
    await runCronEntry(session, task, step, output);
  }
}

export const isOneShot = ({ replicas, mode }: ServiceFacts): boolean =>
  replicas === 0 || mode.endsWith('job');
