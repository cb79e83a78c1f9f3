// Looks at what works in the application of a backup job drill: its containers, ports, health checks and front pages.
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { DrillError } from '../../../../support/errors.ts';
import { type Listener, listListeners } from '../../../deploy/listening.ts';
import { type Container, readLives } from '../../../deploy/lives.ts';
import { servicesToStart, type Session, withoutSidecars } from '../../../deploy/session.ts';
import { type Asking, askPages } from '../services/ask-pages.ts';
import { portsOf } from '../../expect/proposal.ts';
import { runHealthcheck } from '../services/healthcheck.ts';

/** A running service before the failure. */
export interface Working {
  readonly service: ServiceFacts;
  readonly isHealthy: boolean;
  /** Of its open ports: the status of `/`, or null if the port does not answer in HTTP. */
  readonly ports: ReadonlyMap<number, number | null>;
}

export interface Running {
  readonly service: ServiceFacts;
  readonly container: Container;
  readonly listeners: readonly Listener[];
}

/** From here on, Linux hands out ports at random, so a service has another one after each start. */
const FIRST_EPHEMERAL_PORT = 32_768;

export const isAnswer = (status: number | null | undefined): status is number =>
  typeof status === 'number' && status < 500;

/** Returns undefined if the service has no running container. */
export async function findRunning({ swarm }: Session, service: ServiceFacts): Promise<Running | undefined> {
  const { running: container } = await readLives(swarm, service.fullName);
  if (!container) return undefined;
  const listeners = (await listListeners(container)).filter(
    ({ port, isLocal }) => !isLocal && (port < FIRST_EPHEMERAL_PORT || portsOf(service).includes(port)),
  );
  return { service, container, listeners };
}

/** Returns the status of `/` by port. @param ports those to request */
export async function askFronts(
  { service, container, listeners }: Running,
  ports: readonly number[],
  asking: Pick<Asking, 'startedAt' | 'before'>,
): Promise<Map<number, number | null>> {
  const asked = await askPages(
    {
      seen: [{ key: service.fullName, thing: service.name, service, trouble: undefined }],
      container,
      listeners: listeners.filter(({ port }) => ports.includes(port)),
    },
    { ...asking, withPages: false, deadline: () => undefined },
  ).catch(async (error: unknown) => {
    // A container that ends takes its network with it.
    const { State } = await container.node.engine.containers
      .inspect(container.inspection.Id)
      .catch(() => ({ State: undefined }));
    const hasEnded =
      !State?.Running || State.Restarting || State.StartedAt !== container.inspection.State.StartedAt;
    if (error instanceof DrillError && hasEnded) return [];
    throw error;
  });
  return new Map(asked.map(({ port, status }) => [port, status]));
}

/**
 * Returns the services that run, with what works in each.
 * @param startedAt when they were started, on the monotonic clock: a page may fail for a while after that
 * @param earlier the result of the first look. What worked then is kept, and only the rest is tried again
 */
export async function findWorking(
  session: Session,
  startedAt: number,
  earlier: readonly Working[] = [],
): Promise<Working[]> {
  const lookAt = async (service: ServiceFacts): Promise<Working[]> => {
    const known = earlier.find((one) => one.service === service);
    const running = await findRunning(session, service);
    // One without a port or a health check may have done its work.
    if (!running) return known && (known.isHealthy || known.ports.size > 0) ? [known] : [];
    const answered = [...(known?.ports ?? [])].filter(([, status]) => isAnswer(status) && status < 400);
    const open = running.listeners
      .map(({ port }) => port)
      .filter((port) => !answered.some(([one]) => one === port));
    const before: Asking['before'] = (port) =>
      !known ? 'unknown' : known.ports.get(port) === null ? 'silent' : 'fails';
    const [statuses, health] = await Promise.all([
      askFronts(running, open, { startedAt, before }),
      known?.isHealthy ? { passes: true } : runHealthcheck(running.container),
    ]);
    const ports = new Map(known?.ports);
    for (const port of open)
      if (isAnswer(statuses.get(port)) || !ports.has(port)) ports.set(port, statuses.get(port) ?? null);
    return [{ service, isHealthy: health?.passes === true, ports }];
  };
  const services = servicesToStart(withoutSidecars(session)).filter(({ mode }) => !mode.endsWith('job'));
  return (await Promise.all(services.map(lookAt))).flat();
}
