// Waits until a service has settled: its restarts have stopped, and something listens on the ports that it publishes.
import { describeOverdue, isAhead } from '../../../../drill/rto.ts';
import type { Finding } from '../../../../model/finding.ts';
import { minutes, monotonic, type Seconds, seconds } from '../../../../support/clock.ts';
import { isWaitTimeout, waitUntil } from '../../../../support/poll.ts';
import { scaled } from '../../../../support/timeout-scale.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { inUsersWords, nameOf } from '../../../../project/compose/names.ts';
import { type Listener, listListeners } from '../../../deploy/listening.ts';
import {
  type Container,
  type Lives,
  readLastError,
  readLastWords,
  readLives,
} from '../../../deploy/lives.ts';
import {
  awaitRunning,
  ENDS_AGAIN,
  explainMissing,
  findCrash,
  isNotRunning,
} from '../../../deploy/running.ts';
import { asWallTime, type Started } from '../application.ts';
import { probesOf, type Probing } from './probes.ts';
import { type Before, type Seen, troubleOf } from './seen.ts';
import type { StartDeadlines } from './start-deadlines.ts';
import { describeEnded, found } from './wording.ts';

export interface SeenService {
  /** The service, and then each of its ports, if it runs. */
  readonly seen: readonly [Seen, ...Seen[]];
  /** Undefined if it does not run, or has done its work. */
  readonly container: Container | undefined;
  readonly listeners: readonly Listener[];
}

export interface Looking extends Started, Probing {
  /** Returns what is known of a service or a port, by its key. */
  readonly before: (key: string) => Before;
  /** Full names of the services that have answered already. */
  readonly answered: ReadonlySet<string>;
  /** They extend the times below for a service that is merely slow. */
  readonly deadlines: StartDeadlines;
}

/** Until then, what fails at its start may look as if it ran, unless it has answered. */
export const STEADY_AFTER = seconds(6);

/** For a container to run at all. Without internet access, a service that needs mail or single sign-on may never run. */
const TO_START = {
  unknown: { limit: minutes(1), patience: seconds(10) },
  works: { limit: minutes(5), patience: seconds(30) },
  fails: undefined,
};
/**
 * Since the start, for restarts to stop, for a healthcheck, and for the first port of a service. One that has worked gets longest, because
 * its failure blames the backup. Nobody wants to wait each night for one that is known to fail.
 */
export const TO_SETTLE: Readonly<Record<Before, Seconds>> = {
  unknown: seconds(45),
  works: minutes(3),
  fails: STEADY_AFTER,
};
/** For a port of which nothing is known, beside one that is open: many files publish 443, and nothing uses it. */
const FOR_ANOTHER_PORT = seconds(15);

/** @throws what says nothing about the service */
export async function lookAtService(service: ServiceFacts, looking: Looking): Promise<SeenService> {
  const { swarm, stacks } = looking.session;
  const { deadlines } = looking;
  const { fullName: key } = service;
  const thing = nameOf(service, stacks);
  const down = (reason: string): SeenService => asDown({ key, thing, service }, reason);
  const missing = await whyMissing(service, looking);
  if (missing !== undefined) {
    deadlines.noteCrash(key);
    return down(missing);
  }
  const { lives, listeners, isUp } = await awaitSettled(service, looking);
  if (!isUp) return down(await whyEnded(swarm, service, lives));
  const { running: container } = lives;
  // Exit code 0 ends a job. Any other service with a port has not done its work by exiting, even before the last one started.
  const logging =
    container ?? (service.mode.endsWith('-job') ? undefined : (await readLives(swarm, key)).lastEnded);
  const ports = (logging ? probesOf(service, looking).ports : []).map(async (port): Promise<Seen> => {
    const isOpen = listens(listeners, port);
    const error = logging && !isOpen ? await readLastError(logging) : undefined;
    const deadline = deadlines.of(`${key}:${port}`);
    const passedDeadline = isAhead(deadline) ? undefined : deadline?.name;
    const closed = troubleOf(
      (evidence) => found('port-not-listening', { subject: thing, port, passedDeadline, error, ...evidence }),
      error,
    );
    return {
      key: `${key}:${port}`,
      thing: `${thing}:${port}`,
      service,
      trouble: isOpen ? undefined : closed,
    };
  });
  return {
    seen: [{ key, thing, service, trouble: undefined }, ...(await Promise.all(ports))],
    container,
    listeners,
  };
}

export function asDown({ key, thing, service }: Omit<Seen, 'trouble'>, reason: string): SeenService {
  const error = inUsersWords(reason, [service]);
  const trouble = troubleOf((evidence) =>
    found('service-not-running', { subject: thing, error, ...evidence }),
  );
  return { seen: [{ key, thing, service, trouble }], container: undefined, listeners: [] };
}

/** Returns why the service is not up. One open port is enough: many files publish a port that nothing uses. */
export const listTrouble = ({ seen: [service, ...ports] }: SeenService): Finding[] =>
  [service, ...(ports.every(({ trouble }) => trouble) ? ports : [])].flatMap(
    ({ trouble }) => trouble?.toFinding({}) ?? [],
  );

const listens = (listeners: readonly Listener[], port: number): boolean =>
  listeners.some((one) => one.port === port && !one.isLocal);

/** Returns undefined for a service that gets a container in time. */
async function whyMissing(
  service: ServiceFacts,
  { session: { swarm }, before, deadlines }: Looking,
): Promise<string | undefined> {
  const { fullName } = service;
  const missing = await explainMissing(swarm, service);
  if (missing === undefined) return undefined;
  const known = TO_START[before(fullName)];
  if (!known) {
    const crash = await findCrash(swarm, [service]);
    if (crash || !isAhead(deadlines.of(fullName))) return crash?.message ?? missing;
  }
  const usual = known ?? TO_START.unknown;
  // In rounds: each ends with an error for a service that crashes, even if its last line keeps changing.
  for (let limit = scaled(usual.limit); ;) {
    try {
      await awaitRunning(swarm, [service], { limit, patience: usual.patience });
      return undefined;
    } catch (error) {
      if (!isNotRunning(error)) throw error;
      const { message } = error;
      if (!isWaitTimeout(error)) return message;
      const deadline = deadlines.of(fullName);
      const left = (deadline?.at ?? 0) - monotonic();
      if (left <= 0) return message + describeOverdue(deadline);
      limit = seconds(Math.min(limit, left));
    }
  }
}

async function whyEnded(swarm: Swarm, service: ServiceFacts, { lastEnded }: Lives): Promise<string> {
  const crash = await findCrash(swarm, [service]);
  if (crash) return crash.message;
  if (!lastEnded) return (await explainMissing(swarm, service)) ?? describeEnded(service.name);
  const { reason } = await readLastWords(lastEnded, service.name, ENDS_AGAIN);
  return reason;
}

/** Returns how it is when all is well, or when the patience with it is over. */
export function awaitSettled(service: ServiceFacts, looking: Looking) {
  const { session, startedAt, before, answered, deadlines } = looking;
  const { ports: wanted } = probesOf(service, looking);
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
      const isOver = age >= scaled(TO_SETTLE[before(fullName)]) && !mayStay;
      if (!isOver) return { notYet: 'it has exited and is still being restarted' };
      if (lives.lastEnded) deadlines.noteCrash(fullName);
      return { done: state };
    }
    if (age < STEADY_AFTER && !answered.has(fullName)) return { notYet: 'it has just started' };
    const ports = lives.running ? wanted : [];
    const hasOne = ports.some((port) => listens(listeners, port));
    const isUnhealthy = lives.running?.inspection.State.Health?.Status === 'unhealthy';
    const isAwaited = (key: string): boolean => {
      const known = before(key);
      if (age < scaled(known === 'unknown' && hasOne ? FOR_ANOTHER_PORT : TO_SETTLE[known])) return true;
      return !isUnhealthy && (!hasOne || known === 'works') && isAhead(deadlines.of(key));
    };
    const awaited = ports.find((port) => !listens(listeners, port) && isAwaited(`${fullName}:${port}`));
    return awaited === undefined ? { done: state } : { notYet: `nothing listens on port ${awaited}` };
  };
  // This limit runs out only if the engine does not answer.
  const ends = wanted.map((port) => deadlines.of(`${fullName}:${port}`)?.at ?? 0);
  const longest = Math.max(scaled(TO_SETTLE.works), ...ends.map((at) => at - monotonic()));
  return waitUntil(service.name, look, { limit: seconds(longest + 60) });
}

/** The swarm knows no container that a runbook has started with `docker compose`. */
const hasFailed = async (swarm: Swarm, service: ServiceFacts, { running }: Lives): Promise<boolean> =>
  !service.inProject &&
  (!running || running.inspection.State.Health?.Status === 'unhealthy') &&
  (await findCrash(swarm, [service])) !== undefined;
