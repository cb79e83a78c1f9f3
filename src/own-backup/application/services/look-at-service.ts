// Waits until a service has settled: its restarts have stopped, and something listens on the ports that it publishes.
import { minutes, monotonic, type Seconds, seconds } from '../../../support/clock.ts';
import { waitUntil } from '../../../support/poll.ts';
import type { Swarm } from '../../../swarm/swarm.ts';
import type { ServiceFacts } from '../../compose/facts.ts';
import { inUsersWords, nameOf } from '../../compose/names.ts';
import { type Listener, listListeners } from '../../deploy/listening.ts';
import {
  type Container,
  type Lives,
  quoteLastError,
  readLastError,
  readLastWords,
  readLives,
} from '../../deploy/lives.ts';
import { awaitRunning, ENDS_AGAIN, explainMissing, findCrash, isNotRunning } from '../../deploy/running.ts';
import { portsOf } from '../../expect/proposal.ts';
import { asWallTime, type Started } from '../application.ts';
import type { Before, Seen } from './seen.ts';

export interface SeenService {
  /** The service, and then each of its ports, if it runs. */
  readonly seen: readonly [Seen, ...Seen[]];
  /** Undefined if it does not run, or has done its work. */
  readonly container: Container | undefined;
  readonly listeners: readonly Listener[];
}

export interface Looking extends Started {
  /** Returns what is known of a service or a port, by its key. */
  readonly before: (key: string) => Before;
  /** Full names of the services that have answered already. */
  readonly answered: ReadonlySet<string>;
}

/** Until then, what fails at its start may look as if it ran, unless it has answered. */
const STEADY_AFTER = seconds(6);

/** For a container to run at all. Without internet access, a service that needs mail or single sign-on may never run. */
const TO_START = {
  unknown: { limit: minutes(1), patience: seconds(10) },
  works: { limit: minutes(5), patience: seconds(30) },
  fails: undefined,
};
/** Since the start, for restarts to stop, and for the first port of a service. */
const TO_SETTLE: Readonly<Record<Before, Seconds>> = {
  unknown: seconds(45),
  works: minutes(3),
  fails: STEADY_AFTER,
};
/** For a port of which nothing is known, beside one that is open: many files publish 443, and nothing uses it. */
const FOR_ANOTHER_PORT = seconds(15);

/** @throws what says nothing about the service */
export async function lookAtService(service: ServiceFacts, looking: Looking): Promise<SeenService> {
  const { swarm, stacks } = looking.session;
  const { fullName: key } = service;
  const thing = nameOf(service, stacks);
  const down = (reason: string): SeenService => ({
    seen: [{ key, thing, service, trouble: { reason: inUsersWords(reason, [service]) } }],
    container: undefined,
    listeners: [],
  });
  const missing = await whyMissing(swarm, service, TO_START[looking.before(key)]);
  if (missing !== undefined) return down(missing);
  const { lives, listeners, isUp } = await awaitSettled(service, looking);
  if (!isUp) return down(await whyEnded(swarm, service, lives));
  const { running: container } = lives;
  const ports = (container ? portsOf(service) : []).map(async (port): Promise<Seen> => {
    const isOpen = listens(listeners, port);
    const error = container && !isOpen ? await readLastError(container) : undefined;
    const reason = `nothing listens on ${thing}:${port}${quoteLastError(error)}`;
    return {
      key: `${key}:${port}`,
      thing: `${thing}:${port}`,
      service,
      trouble: isOpen ? undefined : { reason },
    };
  });
  return {
    seen: [{ key, thing, service, trouble: undefined }, ...(await Promise.all(ports))],
    container,
    listeners,
  };
}

const listens = (listeners: readonly Listener[], port: number): boolean =>
  listeners.some((one) => one.port === port && !one.isLocal);

/** Returns undefined for a service that gets a container in time. */
async function whyMissing(
  swarm: Swarm,
  service: ServiceFacts,
  patience: (typeof TO_START)[Before],
): Promise<string | undefined> {
  const missing = await explainMissing(swarm, service);
  if (missing === undefined) return undefined;
  if (!patience) return (await findCrash(swarm, [service]))?.message ?? missing;
  try {
    await awaitRunning(swarm, [service], patience);
    return undefined;
  } catch (error) {
    if (isNotRunning(error)) return error.message;
    throw error;
  }
}

async function whyEnded(swarm: Swarm, service: ServiceFacts, { lastEnded }: Lives): Promise<string> {
  const crash = await findCrash(swarm, [service]);
  if (crash) return crash.message;
  if (!lastEnded) return (await explainMissing(swarm, service)) ?? `${service.name} has ended`;
  const { reason } = await readLastWords(lastEnded, service.name, ENDS_AGAIN);
  return reason;
}

/** Returns how it is when all is well, or when the patience with it is over. */
export function awaitSettled(service: ServiceFacts, { session, startedAt, before, answered }: Looking) {
  const { swarm } = session;
  const { fullName } = service;
  let firstStart: string | undefined;
  const look = async () => {
    const lives = await readLives(swarm, fullName, asWallTime(startedAt));
    const listeners = lives.running ? await listListeners(lives.running) : [];
    // Without a container, it is a job that has done its work.
    const isUp =
      !lives.isRestarting &&
      (await explainMissing(swarm, service)) === undefined &&
      !(await hasFailed(swarm, service, lives));
    const state = { lives, listeners, isUp };
    const age = monotonic() - startedAt;
    if (!isUp) {
      const start = lives.running?.inspection.State.StartedAt;
      firstStart ??= start;
      // The restarts of one that runs may have stopped just now.
      const mayStay = lives.isRestarting && start !== undefined && start === firstStart;
      const isOver = age >= TO_SETTLE[before(fullName)] && !mayStay;
      return isOver ? { done: state } : { notYet: 'it has exited and is still being restarted' };
    }
    if (age < STEADY_AFTER && !answered.has(fullName)) return { notYet: 'it has just started' };
    const ports = lives.running ? portsOf(service) : [];
    const hasOne = ports.some((port) => listens(listeners, port));
    const awaited = ports.find((port) => {
      const known = before(`${fullName}:${port}`);
      return (
        !listens(listeners, port) &&
        age < (known === 'unknown' && hasOne ? FOR_ANOTHER_PORT : TO_SETTLE[known])
      );
    });
    return awaited === undefined ? { done: state } : { notYet: `nothing listens on port ${awaited}` };
  };
  return waitUntil(service.name, look, { limit: seconds(TO_SETTLE.works + 60) });
}

/** The swarm knows no container that a runbook has started with `docker compose`. */
const hasFailed = async (swarm: Swarm, service: ServiceFacts, { running }: Lives): Promise<boolean> =>
  !service.inProject &&
  (!running || running.inspection.State.Health?.Status === 'unhealthy') &&
  (await findCrash(swarm, [service])) !== undefined;
