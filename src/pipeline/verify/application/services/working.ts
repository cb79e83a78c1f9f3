// Records what works in the application of a backup job drill before the failure: containers, ports, health checks and front pages.
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { listListeners } from '../../../deploy/listening.ts';
import { readLives } from '../../../deploy/lives.ts';
import { servicesToStart, type Session, withoutSidecars } from '../../../deploy/session.ts';
import { portsOf } from '../../expect/proposal.ts';
import { askFronts } from './fronts.ts';
import { runHealthcheck } from './healthcheck.ts';
import type { SeenService } from './look-at-service.ts';
import { CLIENT_ERROR, SERVER_ERROR } from './probes.ts';
import type { Before } from './seen.ts';
import { NO_DEADLINES } from './start-deadlines.ts';

/** A running service before the failure. */
export interface Working {
  readonly service: ServiceFacts;
  readonly isHealthy: boolean;
  /** Of its open ports: the status of `/`, or null if the port does not answer in HTTP. */
  readonly ports: ReadonlyMap<number, number | null>;
}

/** From here on, Linux hands out ports at random, so a service has another one after each start. */
const FIRST_EPHEMERAL_PORT = 32_768;

export const isAnswer = (status: number | null | undefined): status is number =>
  typeof status === 'number' && status < SERVER_ERROR;

/** Returns the service as it is now, without waiting, and without its ephemeral ports. */
export async function findRunning({ swarm }: Session, service: ServiceFacts): Promise<SeenService> {
  const { running: container } = await readLives(swarm, service.fullName);
  const listeners = (container ? await listListeners(container) : []).filter(
    ({ port, isLocal }) => !isLocal && (port < FIRST_EPHEMERAL_PORT || portsOf(service).includes(port)),
  );
  return {
    seen: [{ key: service.fullName, thing: service.name, service, trouble: undefined }],
    container,
    listeners,
  };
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
    if (!running.container) return known && (known.isHealthy || known.ports.size > 0) ? [known] : [];
    const listeners = running.listeners.filter(
      ({ port }) => (known?.ports.get(port) ?? Infinity) >= CLIENT_ERROR,
    );
    const before = (port: number): Before | 'silent' =>
      !known ? 'unknown' : known.ports.get(port) === null ? 'silent' : 'fails';
    const [fronts, health] = await Promise.all([
      askFronts(
        { ...running, listeners },
        { session, startedAt, deadlines: NO_DEADLINES },
        { withPages: false, deadlines: NO_DEADLINES, before: (_, port) => before(port) },
      ),
      known?.isHealthy ? { passes: true } : runHealthcheck(running.container),
    ]);
    const ports = new Map(known?.ports);
    for (const { port } of listeners) {
      const status = fronts
        .filter((one) => typeof one !== 'string')
        .find(({ address }) => address.port === port)?.status;
      if (isAnswer(status) || !ports.has(port)) ports.set(port, status ?? null);
    }
    return [{ service, isHealthy: health?.passes === true, ports }];
  };
  const services = servicesToStart(withoutSidecars(session)).filter(({ mode }) => !mode.endsWith('job'));
  return (await Promise.all(services.map(lookAt))).flat();
}
