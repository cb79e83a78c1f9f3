// The replicas of a service: set to 0 during a backup, and restored exactly.
import { isDeepStrictEqual } from 'node:util';
import type { ServiceMode, ServiceSpec } from '../engine/api.ts';
import { seconds } from '../../support/clock.ts';
import { finding } from '../../support/errors.ts';
import { waitUntil } from '../../support/poll.ts';
import { commandLine } from '../../support/program/shell.ts';
import { step, operatorCommand } from '../../support/trace.ts';
import { withCleanup } from '../../support/with-cleanup.ts';
import { readProgress, type ServiceProgress } from '../swarm/service/task-progress.ts';
import { editService, type Objection, updateObjection } from '../swarm/service/edit-service.ts';
import { isJob } from '../swarm/service/steady.ts';
import type { Swarm } from '../swarm/swarm.ts';
import type { Volume } from './volume.ts';

/** How long a service may take to start, and to stop after its grace period. */
const SCALE_LIMIT = seconds(120);

/** A service before anything stopped it. */
export interface RecordedService {
  readonly id: string;
  readonly name: string;
  readonly mode: ServiceMode;
  /** How many containers run when it is restored. */
  readonly running: number;
}

/**
 * Records the services that have to be stopped, by name or id, and checks that this does no harm. Services that are idle are left out:
 * a job that has finished would run again.
 * @throws DrillError `not-pausable`, `no-service`
 */
export async function recordServices(
  swarm: Swarm,
  services: readonly string[],
): Promise<readonly RecordedService[]> {
  const all = await readProgress((await swarm.manager()).engine);
  const found: RecordedService[] = [];
  for (const service of services) {
    const progress = all.find(({ service: { ID, Spec } }) => ID === service || Spec.Name === service);
    if (!progress)
      throw finding(`service ${service}: does not exist`, {
        code: 'no-service',
        hint: "In the drill, use the service's full name, which begins with the name of its stack, e.g. shop_web.",
      });
    const { ID: id, Spec } = progress.service;
    const { Name: name, Mode: mode = {} } = Spec;
    // 0 replicas, a finished job, a task that ran once.
    if (progress.due.length === 0 && progress.desired <= progress.failed.length) continue;
    const objection = pauseObjection(progress);
    if (objection)
      throw finding(`service ${name} ${objection.reason}`, { code: 'not-pausable', hint: objection.hint });
    found.push({ id, name, mode, running: await countContainers(swarm, id) });
  }
  return found;
}

/** Returns why the service must not be scaled to 0 and back; undefined if it may be. */
function pauseObjection({ service, finished, failed }: ServiceProgress): Objection | undefined {
  const { Mode = {}, TaskTemplate } = service.Spec;
  const keepRunning =
    'if this is a backup, make it without stopping services (remove the backup option `whileStopped`, or the service label `docker-volume-backup.stop-during-backup`).';
  const wait = `In the drill's code, wait until the service has finished before the step that stops it. Or ${keepRunning}`;
  if (isJob(service))
    return {
      reason: "can't be stopped safely, because it is a running Swarm job, which would start over afterwards",
      hint: wait,
    };
  if (!Mode.Replicated)
    return {
      reason: `can't be stopped, because its mode is ${Object.keys(Mode).join()}, and only a replicated service can be scaled to 0`,
      hint: `In the drill's code, stop the service yourself first. Or ${keepRunning}`,
    };
  if (TaskTemplate.RestartPolicy?.Condition === 'none')
    return {
      reason:
        "can't be stopped safely, because it must run only once (restart policy `none`) and would run again afterwards",
      hint: wait,
    };
  const ended = finished.length + failed.length;
  if (ended > 0)
    return {
      reason: `can't be stopped safely, because ${ended} of its tasks exited for good, and scaling the service to 0 and back up would repeat their work`,
      hint: `In the drill's code, first reduce the replicas of the service by ${ended}. Or ${keepRunning}`,
    };
  return updateObjection(service);
}

/** Returns the names of those whose mode is not the recorded one. */
export async function findChangedServices(
  swarm: Swarm,
  found: readonly RecordedService[],
): Promise<string[]> {
  const { engine } = await swarm.manager();
  const now = await Promise.all(found.map(({ id }) => engine.services.inspect(id)));
  return found.filter(({ mode }, at) => !isDeepStrictEqual(now[at]?.Spec.Mode, mode)).map(({ name }) => name);
}

/** Returns the services whose tasks mount the volume. */
export async function findServicesUsing({ swarm, name }: Volume): Promise<ServiceSpec[]> {
  const { engine } = await swarm.manager();
  const services = await engine.services.list();
  return services
    .map(({ Spec }) => Spec)
    .filter(({ TaskTemplate }) =>
      TaskTemplate.ContainerSpec?.Mounts?.some(({ Type, Source }) => Type === 'volume' && Source === name),
    );
}

/** Sets their replicas to 0, and waits until no container is left. */
export const scaleToZero = (swarm: Swarm, found: readonly RecordedService[]): Promise<void> =>
  scale(swarm, 'stop', found, () => 0, stop);

/** Restores their replicas, and waits until as many containers run as did. @throws DrillError `not-resumed` */
const restoreReplicas = (swarm: Swarm, found: readonly RecordedService[]): Promise<void> =>
  scale(swarm, 'restore the replicas of', found, ({ mode }) => mode.Replicated?.Replicas ?? 1, start);

/** Runs `body`, then restores the replicas of the services, also those that something else changed. */
export const withServicesResumed = <T>(
  swarm: Swarm,
  found: readonly RecordedService[],
  body: () => Promise<T>,
): Promise<T> =>
  withCleanup(body, () => restoreReplicas(swarm, found), {
    code: 'not-resumed',
    limit: seconds(2 * SCALE_LIMIT),
  });

/** When one fails, waits for the others: an update that is still on its way must not undo the restoring of all of them. */
async function scale(
  swarm: Swarm,
  what: string,
  found: readonly RecordedService[],
  replicas: (one: RecordedService) => number,
  act: (swarm: Swarm, one: RecordedService) => Promise<void>,
): Promise<void> {
  if (found.length === 0) return;
  const scaled = found.map((one) => `${one.name}=${replicas(one)}`);
  // Not the manager that answers: the replicas are restored also while none does, and are waited for.
  const [manager = { name: 'a manager' }] = swarm.managers;
  await step(
    `${what} ${found.map(({ name }) => name).join(', ')}`,
    async () => {
      const ended = await Promise.allSettled(found.map((one) => act(swarm, one)));
      for (const one of ended) if (one.status === 'rejected') throw one.reason;
    },
    operatorCommand(manager, commandLine(['docker', 'service', 'scale', ...scaled])),
  );
}

async function stop(swarm: Swarm, { id, name }: RecordedService): Promise<void> {
  const { TaskTemplate } = await setMode(swarm, id, { Replicated: { Replicas: 0 } });
  const grace = (TaskTemplate.ContainerSpec?.StopGracePeriod ?? 0) / 1e9;
  await waitUntil(
    `${name} to stop`,
    async () => {
      const left = await countContainers(swarm, id);
      return left === 0 ? { done: true } : { notYet: `${left} of its containers are running` };
    },
    { limit: seconds(SCALE_LIMIT + grace), blame: 'finding' },
  );
}

async function start(swarm: Swarm, { id, name, mode, running }: RecordedService): Promise<void> {
  await setMode(swarm, id, mode);
  await waitUntil(
    `${name} to run with its replicas restored`,
    async () => {
      const now = await countContainers(swarm, id);
      if (now >= running) return { done: true };
      const missing = await swarm.explainMissing(name);
      return { notYet: missing ?? `${now} of ${running} containers are running` };
    },
    { limit: SCALE_LIMIT, code: 'not-resumed', blame: 'finding' },
  );
}

/** A change that changes nothing is not sent. */
const setMode = (swarm: Swarm, id: string, Mode: ServiceMode): Promise<ServiceSpec> =>
  editService(swarm, id, (spec) => (isDeepStrictEqual(spec.Mode, Mode) ? spec : { ...spec, Mode }));

async function countContainers(swarm: Swarm, service: string): Promise<number> {
  const label = [`com.docker.swarm.service.id=${service}`];
  const lists = await Promise.all(
    swarm.nodes.map((node) => node.engine.containers.list({ filters: { label, status: ['running'] } })),
  );
  return lists.flat().length;
}
