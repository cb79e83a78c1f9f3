// Starts services of a project with `docker compose up`, which waits for the conditions of `depends_on`.
import { setTimeout as sleep } from 'node:timers/promises';
import type { ContainerInspection } from '../../../lab/engine/api.ts';
import { minutes, monotonic, type Seconds } from '../../../support/clock.ts';
import { labFailure } from '../../../support/errors.ts';
import { lastLine } from '../../../support/program/command-reason.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import { currentSignal, operatorCommand, step, withSignal } from '../../../support/trace.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { ServiceFacts, StackFacts } from '../../../project/compose/facts.ts';
import { listOwn } from '../containers.ts';
import { type ContainerState, readState } from './container-state.ts';
import { nodeOfProjects, runCompose } from './run-compose.ts';
import type { ComposeUp, Session } from '../session.ts';

/** For a service that keeps crashing while others wait for it. */
const PATIENCE = minutes(1);
const BETWEEN_LOOKS_MS = 2000;

/**
 * A service that can't start is no error here: checks and expectations say why it does not run.
 * @param services the ones that they depend on start, too
 * @param limit for the conditions
 * @throws DrillError `compose-failed` if Compose has created no container for one of them
 */
export async function startServices(
  session: Session,
  stack: StackFacts,
  services: readonly ServiceFacts[],
  limit: Seconds,
): Promise<void> {
  const { swarm } = session;
  const end = monotonic() + limit;
  // Compose gives up all services when one fails. The others get another turn.
  for (let left = services; left.length > 0 && monotonic() < end;) {
    const names = left.map(({ name }) => name);
    const output = await step(
      `start ${names.join(', ')}`,
      () => upUntil(session, stack, left, end),
      operatorCommand(nodeOfProjects(swarm), `docker compose -p ${stack.name} up -d ${names.join(' ')}`),
    );
    if (output === undefined) return;
    const states = await readStates(swarm, stack);
    const isBroken = ({ name }: { readonly name: string }): boolean =>
      ['failed', 'crashing', 'unhealthy'].includes(states.get(name)?.is ?? '');
    const startable = left.filter(
      ({ name, inProject }) => states.get(name)?.is === 'waiting' && !inProject?.startsAfter.some(isBroken),
    );
    if (output !== STOPPED && startable.length > 0 && !stack.services.some(isBroken))
      throw notStarted(output);
    left = startable.length < left.length ? startable : [];
  }
}

/** Returns the container of a service, which does not start. @throws DrillError `compose-failed` */
export async function createContainer(
  session: Session,
  stack: StackFacts,
  service: ServiceFacts,
): Promise<ContainerInspection> {
  const { engine } = nodeOfProjects(session.swarm);
  const output = await composeUpOf(session)(stack, '--no-start', [service]);
  const [container] = await listOwn(engine, service.fullName);
  if (!container) throw notStarted(output ?? '');
  return engine.containers.inspect(container.Id);
}

const composeUpOf = ({ swarm, composeUp }: Session): ComposeUp =>
  composeUp ??
  ((stack, mode, services) =>
    runCompose(swarm, stack, [
      'up',
      mode,
      '--no-recreate',
      '--pull',
      'never',
      ...services.map(({ name }) => name),
    ]));

const notStarted = (output: string): Error =>
  labFailure(`docker compose up: ${lastLine(output) ?? 'it failed'}`, { code: 'compose-failed', output });

const readStates = async (swarm: Swarm, { services }: StackFacts): Promise<Map<string, ContainerState>> =>
  new Map(await Promise.all(services.map(async (one) => [one.name, await readState(swarm, one)] as const)));

const STOPPED = 'it was stopped';

/** Returns as `runCompose`, or `STOPPED`. @param end on the monotonic clock */
async function upUntil(
  session: Session,
  stack: StackFacts,
  services: readonly ServiceFacts[],
  end: number,
): Promise<string | undefined> {
  const over = new AbortController();
  const signal = AbortSignal.any([currentSignal(), over.signal]);
  const hopeless = untilHopeless(session.swarm, services, end, signal).then(() => STOPPED);
  try {
    return await Promise.race([
      withSignal(signal, () => composeUpOf(session)(stack, '--detach', services)),
      hopeless,
    ]);
  } finally {
    over.abort();
  }
}

/** Compose waits without end for a job that fails and is started again. */
async function untilHopeless(
  swarm: Swarm,
  services: readonly ServiceFacts[],
  end: number,
  signal: AbortSignal,
): Promise<void> {
  const awaited = new Map(
    services.flatMap(({ inProject }) => inProject?.startsAfter ?? []).map((one) => [one.name, one]),
  );
  let crashingSince: number | undefined;
  while (monotonic() < Math.min(end, (crashingSince ?? Infinity) + scaled(PATIENCE))) {
    await sleep(BETWEEN_LOOKS_MS, undefined, { signal });
    const states = await Promise.all([...awaited.values()].map((one) => readState(swarm, one)));
    crashingSince = states.some(({ is }) => is === 'crashing') ? (crashingSince ?? monotonic()) : undefined;
  }
}
