// Waits until services run. One that keeps crashing says why in its own log, and ends the wait early.
import { DATABASES, SQL_SERVERS } from '../../databases/all.ts';
import { DEFAULT_LIMIT } from '../../drill/rto.ts';
import { monotonic, type Seconds, seconds } from '../../support/clock.ts';
import { DrillError, finding, labFailure, reworded } from '../../support/errors.ts';
import { type Answer, waitUntil, type WaitOptions } from '../../support/poll.ts';
import { scaled } from '../../support/timeout-scale.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { ServiceFacts } from '../../project/compose/facts.ts';
import { inUsersWords } from '../../project/compose/names.ts';
import { step } from '../../support/trace.ts';
import { whyEnded } from './containers.ts';
import { readLastWords, readLives } from './lives.ts';
import { explainState, readState } from './project/container-state.ts';
import { LOOK, mayBeFirstServer, readStarting } from '../../databases/starting.ts';

export type RunningService = Pick<ServiceFacts, 'name' | 'fullName' | 'inProject'>;

/** Longer than an error of the swarm must last to count. */
const BETWEEN_LOOKS = seconds(35);

/**
 * @param options.limit for all services; it is not scaled
 * @param options.patience for a service that keeps ending with the same last line
 * @throws DrillError `service-crashes`, a finding that quotes the last line that the service printed; as `swarm.converged`
 */
export async function awaitRunning(
  swarm: Swarm,
  services: readonly RunningService[],
  { limit, patience }: { readonly limit: Seconds; readonly patience: Seconds },
): Promise<void> {
  const end = monotonic() + limit;
  let last: { readonly reason: string; readonly since: number } | undefined;
  for (;;) {
    const began = monotonic();
    try {
      const round = seconds(Math.max(1, Math.min(end - began, scaled(BETWEEN_LOOKS))));
      return await awaitContainers(swarm, services, { limit: round, isExact: true });
    } catch (error) {
      if (!(error instanceof DrillError) || !error.code.startsWith('wait-')) throw error;
      const crash = await findCrash(swarm, services);
      const isOver = error.code === 'wait-given-up' || monotonic() >= end;
      const reason = crash && withoutTimes(crash.message);
      if (reason !== last?.reason) last = reason === undefined ? undefined : { reason, since: began };
      if (crash && last && (isOver || monotonic() - last.since >= scaled(patience))) throw crash;
      if (isOver) throw reworded(error, inUsersWords(error.message, services));
    }
  }
}

/** @throws DrillError `wait-timeout`; `wait-given-up` for a service that nothing will start */
export async function awaitContainers(
  swarm: Swarm,
  services: readonly RunningService[],
  options: WaitOptions,
): Promise<void> {
  if (!services.some(({ inProject }) => inProject))
    return swarm.waitForTasks(
      options,
      services.map(({ fullName }) => fullName),
    );
  const look = async (): Promise<Answer<true>> => {
    const states = await Promise.all(services.map((service) => explainState(swarm, service)));
    const missing = states.filter((state) => 'reason' in state);
    // `docker compose up` has ended.
    const hopeless = missing.find(({ is }) => is !== 'crashing');
    if (hopeless) return { giveUp: hopeless.reason };
    return missing[0] ? { notYet: missing[0].reason } : { done: true };
  };
  await step('wait for the services', () => waitUntil('the services', look, { ...options, refused: true }));
}

/** Returns why the service lacks a container that runs; undefined if it has all, or they have done their work. */
export async function explainMissing(swarm: Swarm, service: RunningService): Promise<string | undefined> {
  if (!service.inProject) return swarm.explainMissing(service.fullName);
  const state = await explainState(swarm, service);
  return 'reason' in state ? state.reason : undefined;
}

/** Whether `awaitRunning` ended since a service does not run: any other error says nothing about it, such as that of a node. */
export const isNotRunning = (error: unknown): error is DrillError =>
  error instanceof DrillError && error.blame !== 'lab' && /^(?:wait-|service-crashes$)/.test(error.code);

/** Removes dates, times and process numbers, so that two lines of a log that say the same are equal. */
export const withoutTimes = (line: string): string => line.replaceAll(/\d[\d:.,/T-]{3,}\d|\[\d+\]/g, '');

/** One end may be that of a service which was faster than its database. */
const ENDS_OF_A_LOOP = 2;

/** Returns the own error of the first service that ends with an error, ends again and again, or is unhealthy; undefined if none does. */
export async function findCrash(
  swarm: Swarm,
  services: readonly RunningService[],
): Promise<DrillError | undefined> {
  // The engine of a project may be in no swarm.
  const isProject = services.some(({ inProject }) => inProject);
  for (const { name, fullName } of await withAwaited(swarm, services)) {
    const ofSwarm = isProject ? undefined : await swarm.explainMissing(fullName);
    const missing = ofSwarm ?? (await whyEnded(swarm, fullName));
    const lives = await readLives(swarm, fullName);
    const isLooping = lives.ends >= ENDS_OF_A_LOOP && (lives.isRestarting || missing !== undefined);
    const [ended] = /non-zero exit \(\d+\)|unhealthy/.exec(missing ?? '') ?? (isLooping ? [ENDS_AGAIN] : []);
    if (ended === undefined || !lives.lastEnded) continue;
    const { reason, output } = await readLastWords(lives.lastEnded, name, ended);
    const refusing = DATABASES.find(({ kernels }) => kernels?.refusal.test(output));
    if (refusing)
      return labFailure(`${refusing.name} refuses the kernel of the engine's machine (service ${name})`, {
        code: 'service-crashes',
        output,
        hint: refusing.kernels?.advice,
      });
    const health =
      missing?.includes('unhealthy') && !reason.startsWith('unhealthy') ? ', and its health check fails' : '';
    return finding(`${reason}${health}`, { code: 'service-crashes', output });
  }
  return undefined;
}

export const ENDS_AGAIN = 'the container keeps exiting';

/** Adds the services for which one of a project is still waiting. */
async function withAwaited(swarm: Swarm, services: readonly RunningService[]): Promise<RunningService[]> {
  const awaited = services.map(async (service) =>
    service.inProject && (await readState(swarm, service)).is === 'waiting'
      ? service.inProject.startsAfter
      : [],
  );
  return [...services, ...(await Promise.all(awaited)).flat()];
}

/** For a server that starts during a recovery: a timeout is a finding. @param limit follows from the RTO, and is not scaled */
export const inRecovery = (limit: Seconds): WaitOptions => ({ limit, isExact: true, blame: 'finding' });

/** For a server that starts before the backup: a timeout says nothing about that. */
export const ON_EMPTY_VOLUMES: WaitOptions = { limit: DEFAULT_LIMIT };

/**
 * Waits until database servers accept connections of others. Their images set up a new database with a first server that only they can
 * reach, and end it: what is written to the service meanwhile fails, or is lost.
 * @throws DrillError `service-crashes`, a finding; `wait-timeout` as the options say
 */
export async function awaitServers(
  swarm: Swarm,
  services: readonly RunningService[],
  options: WaitOptions,
): Promise<void> {
  await Promise.all(services.map((service) => awaitServer(swarm, service, options)));
}

async function awaitServer(swarm: Swarm, service: RunningService, options: WaitOptions): Promise<void> {
  let since: number | undefined;
  let nextLook = monotonic() + BETWEEN_LOOKS;
  const look = async (): Promise<Answer<DrillError | undefined>> => {
    const printed = await swarm.execInTask(service.fullName, ['sh', '-c', ASK]).catch(() => undefined);
    since = printed === undefined ? undefined : (since ?? monotonic());
    if (printed !== undefined && since !== undefined) {
      const isFirst = mayBeFirstServer(readStarting(printed)) && monotonic() - since < scaled(LONGEST_SET_UP);
      return isFirst ? { notYet: 'it is still initializing' } : { done: undefined };
    }
    // A server that refuses its files runs for a moment first. One that still runs may be replaying its log, and be unhealthy meanwhile.
    if (monotonic() >= nextLook) {
      nextLook = monotonic() + 1;
      const { running } = await readLives(swarm, service.fullName);
      const crash = running ? undefined : await findCrash(swarm, [service]);
      if (crash) return { done: crash };
    }
    return { notYet: 'it accepts no connections yet' };
  };
  const crash = await waitUntil(`the database server of ${service.name}`, look, options);
  if (crash) throw crash;
}

/** A server that looks like a first one for longer is the one that stays. */
const LONGEST_SET_UP = seconds(60);

/**
 * Succeeds if a server for SQL is ready at any port that is open (state 0A), also if it wants a password. Docker's name
 * server has one at 127.0.0.11.
 */
const ASK = `cat /proc/net/tcp* | {
  while read -r _ address _ state _; do
    case "$state $address" in "0A 0B00007F:"*) continue ;; "0A "*) ;; *) continue ;; esac
    port=$((0x\${address##*:}))
    { ${SQL_SERVERS.map(({ ping }) => ping).join(' || ')}; } </dev/null >/dev/null 2>&1 && exit
  done
  exit 1
} && { ${LOOK}; }`;
