// A database server that came back as files starts with the other services, and may be slower than all that the expectations ask.
import { patientLimit } from '../../../drill/rto.ts';
import { minutes, monotonic, type Seconds, seconds } from '../../../support/clock.ts';
import { DrillError, reasonOf } from '../../../support/errors.ts';
import { hasNoServer, isServerStarting } from '../../../support/own-question.ts';
import { retryWhile } from '../../../support/poll.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { listStarted } from '../../deploy/containers.ts';
import { readLives } from '../../deploy/lives.ts';
import { findCrash } from '../../deploy/running.ts';
import { isLacking } from '../../locate/origins/find-origins.ts';
import type { RestoredApplication } from './application.ts';

type Starting = Pick<RestoredApplication, 'session' | 'startedAt' | 'isByRunbook' | 'rto'>;

/** For a container with a server in it. Not longer: a service may have the image of a database, and never start one. */
const TO_APPEAR = minutes(1);
/** A server may end once, and stay at its next start. */
const TO_STOP_CRASHING = seconds(15);

class StillStarting extends Error {}

/**
 * Asks again for as long as the server may still be starting. It has the time of the whole recovery to replay its log.
 * @throws the last error of `ask`; DrillError `service-crashes` with the server's own words; that of an engine that does not answer
 */
export async function whenServerIsUp<T>(
  starting: Starting,
  service: ServiceFacts,
  ask: () => Promise<T>,
): Promise<T> {
  const { session, startedAt, rto } = starting;
  const limit = patientLimit(rto);
  const explain = async (error: unknown): Promise<never> => {
    const { running, isRestarting } = await readLives(session.swarm, service.fullName);
    // A container that ends during a question can give any error.
    const patience = !running || isRestarting ? scaled(TO_APPEAR) : patienceAfter(error, limit);
    if (patience === undefined || !(await canStart(starting, service))) throw error;
    const age = monotonic() - startedAt;
    const hasEnded = age >= scaled(TO_STOP_CRASHING) && !running;
    const crash = hasEnded ? await findCrash(session.swarm, [service]) : undefined;
    throw crash ?? (age >= patience ? error : new StillStarting(reasonOf(error)));
  };
  return retryWhile(
    `the database server of ${service.name}`,
    () => ask().catch(explain),
    (error) => error instanceof StillStarting,
    { limit: seconds(limit + TO_APPEAR) },
  );
}

/** Since the start of the services; undefined for an error that does not end by itself. */
function patienceAfter(error: unknown, limit: Seconds): Seconds | undefined {
  if (!(error instanceof DrillError)) return undefined;
  if (hasNoServer(error)) return scaled(TO_APPEAR);
  return isServerStarting(error) ? limit : undefined;
}

const canStart = async (
  { session, isByRunbook }: Starting,
  { fullName, replicas }: ServiceFacts,
): Promise<boolean> =>
  isByRunbook
    ? (await listStarted(session.swarm)).get(fullName) === true
    : replicas !== 0 && !isLacking(session.missingEntries, fullName);
