// Runs a service that has no running container once, as `docker compose run` or a scheduler of the swarm would.
import type { ServiceSpec, TaskInspection } from '../../../lab/engine/api.ts';
import { ignoreNotFound } from '../../../lab/engine/errors.ts';
import { waitUntil } from '../../../support/poll.ts';
import { asSettings, type TypedCommand } from '../../../support/program/typed-command.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { nodeOfProjects, startCompose, writeComposeFile } from '../../deploy/project/run-compose.ts';
import type { Session } from '../../deploy/session.ts';
import type { JobOutput } from './output.ts';
import { LONGEST_WAIT } from './tasks.ts';

/** @param command replaces the service's entrypoint and command @throws DrillError `backup-job-failed`, a finding */
export async function runOneShot(
  { swarm, stacks }: Session,
  service: ServiceFacts,
  command: TypedCommand | undefined,
  output: JobOutput,
): Promise<void> {
  const project = stacks.find(({ name }) => name === service.inProject?.project);
  if (!project) return runInSwarm(swarm, service, command, output);
  const override = command ? { entrypoint: command.argv, command: [], environment: command.env } : {};
  await writeComposeFile(swarm, project, { services: { [service.name]: override } }, 'job.yml');
  const words = [
    '--file',
    'compose.yml',
    '--file',
    'job.yml',
    'run',
    '--rm',
    '--no-deps',
    '-T',
    service.name,
  ];
  output.requireSuccess(
    await output.follow(nodeOfProjects(swarm).name, await startCompose(swarm, project, words)),
  );
}

const FAILED = ['failed', 'rejected', 'shutdown', 'orphaned'];

async function runInSwarm(
  swarm: Swarm,
  service: ServiceFacts,
  command: TypedCommand | undefined,
  output: JobOutput,
): Promise<void> {
  const { engine } = await swarm.manager();
  const { Spec } = await engine.services.inspect(service.fullName);
  const id = await engine.services.create(oneShotOf(Spec, service, command));
  const failed = await waitUntil<TaskInspection | undefined>(
    `${service.name} to exit`,
    async () => {
      const tasks = await engine.tasks.list({ service: [id] });
      const open = tasks.filter(({ Status }) => Status.State !== 'complete');
      if (tasks.length > 0 && open.length === 0) return { done: undefined };
      const broken = open.find(({ Status }) => FAILED.includes(Status.State));
      const shown = broken ?? open[0];
      if (shown) await readLog(swarm, shown, output);
      return broken
        ? { done: broken }
        : { notYet: `its task is ${shown?.Status.State ?? 'not created yet'}` };
    },
    { limit: LONGEST_WAIT, isExact: true },
  );
  for (const task of failed ? [] : await engine.tasks.list({ service: [id] })) {
    await readLog(swarm, task, output);
    output.requireSuccess(0);
  }
  await engine.services.remove(id);
  if (!failed) return;
  const [, exitCode] = /non-zero exit \((\d+)\)/.exec(failed.Status.Err ?? '') ?? [];
  throw output.failure(exitCode === undefined ? 'failed' : Number(exitCode));
}

async function readLog({ nodes }: Swarm, { Status }: TaskInspection, output: JobOutput): Promise<void> {
  const container = Status.ContainerStatus?.ContainerID;
  for (const { name, engine } of nodes) {
    const log = container && (await ignoreNotFound(engine.containers.logs(container, { tail: 100 })));
    if (log) return output.set(name, log);
  }
  output.set(undefined, Status.Err ?? '');
}

/** A copy of the service has its networks, secrets and placement, which a plain container can't get. */
function oneShotOf(
  { TaskTemplate }: ServiceSpec,
  { mode }: ServiceFacts,
  command: TypedCommand | undefined,
): ServiceSpec {
  const { ContainerSpec = {} } = TaskTemplate;
  return {
    Name: 'swarm-drill-backup-job',
    Mode: mode.startsWith('global') ? { Global: {} } : { Replicated: { Replicas: 1 } },
    EndpointSpec: { Mode: 'dnsrr' },
    TaskTemplate: {
      ...TaskTemplate,
      RestartPolicy: { Condition: 'none' },
      LogDriver: { Name: 'json-file' },
      ContainerSpec: {
        ...ContainerSpec,
        ...(command && {
          Command: command.argv,
          Args: [],
          Env: [...(ContainerSpec.Env ?? []), ...asSettings(command.env)],
          Healthcheck: { Test: ['NONE'] },
        }),
      },
    },
  };
}
