// Asks whether services work: their containers, ports, health checks and front pages. The checks judge the answers.
import { monotonic, seconds } from '../../../../support/clock.ts';
import { type Answer, waitUntil } from '../../../../support/poll.ts';
import { scaled } from '../../../../support/timeout-scale.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { listListeners } from '../../../deploy/listening.ts';
import { readLastWords, readLives } from '../../../deploy/lives.ts';
import type { Session } from '../../../deploy/session.ts';
import { askFronts, type Front, hasEnded, type OfPages } from './fronts.ts';
import { lookAtHealth } from './look-at-health.ts';
import { asDown, type Looking, lookAtService, type SeenService } from './look-at-service.ts';
import type { Seen } from './seen.ts';
import { describeEndedAgain } from './wording.ts';

export interface Visit extends SeenService {
  readonly health?: Seen | undefined;
  /** As `askFronts` returns them. */
  readonly fronts: (Front | string)[];
}

/** So many containers ask at a time. */
const AT_ONCE = 4;

/**
 * Waits until each service has settled, runs its health check, and requests its front pages.
 * A service that exits meanwhile may have been faster than its database, so it gets a second chance, and no third.
 */
export async function visitServices(
  services: readonly ServiceFacts[],
  looking: Looking,
  ofPages: OfPages,
): Promise<Visit[]> {
  const { session } = looking;
  const first = await visit(services, looking, ofPages);
  const ended = await listEnded(first, session);
  const second = await visit(
    ended.map(({ seen }) => seen[0].service),
    looking,
    ofPages,
  );
  const visits = first.map((one) => second[ended.indexOf(one)] ?? one);
  const endedAgain = await listEnded(second, session);
  return Promise.all(visits.map(async (one) => (endedAgain.includes(one) ? explainEnd(one, session) : one)));
}

async function visit(
  services: readonly ServiceFacts[],
  looking: Looking,
  ofPages: OfPages,
): Promise<Visit[]> {
  const visits = await Promise.all(
    services.map(async (service): Promise<Visit> => {
      const one = await lookAtService(service, looking);
      return { ...one, health: await lookAtHealth(one, looking), fronts: [] };
    }),
  );
  const waiting = [...visits];
  const askNext = async (): Promise<void> => {
    for (let one = waiting.shift(); one; one = waiting.shift())
      one.fronts.push(...(await askFronts(one, looking, ofPages)));
  };
  await Promise.all(Array.from({ length: AT_ONCE }, askNext));
  return visits;
}

async function listEnded(visits: readonly Visit[], session: Session): Promise<Visit[]> {
  const ended = await Promise.all(visits.map((one) => endsAfterVisit(one, session)));
  return visits.filter((_, index) => ended[index]);
}

/** Docker gives a container this long to exit. */
const TO_EXIT = seconds(10);

/** A service that is exiting closes its ports first. The engine reports its end later, on a busy machine by seconds. */
function endsAfterVisit(one: Visit, session: Session): Promise<boolean> {
  const answered = one.fronts.flatMap((front) => (typeof front === 'string' ? [] : front.address.port));
  const limit = scaled(TO_EXIT);
  const overAt = monotonic() + limit;
  const lookAgain = async (): Promise<Answer<boolean>> => {
    const open = one.container && answered.length > 0 ? await listListeners(one.container) : [];
    if (await hasEnded(one, session)) return { done: true };
    const closed = answered.find((port) => !open.some((listener) => listener.port === port));
    return closed === undefined || monotonic() >= overAt
      ? { done: false }
      : { notYet: `it has closed port ${closed}, and may be exiting` };
  };
  // This limit runs out only if the engine does not answer.
  return waitUntil(one.seen[0].service.name, lookAgain, { limit: seconds(limit + 60) });
}

async function explainEnd({ seen: [seen] }: Visit, { swarm }: Session): Promise<Visit> {
  const { lastEnded } = await readLives(swarm, seen.key);
  const otherwise = describeEndedAgain(seen.thing);
  const words = lastEnded && (await readLastWords(lastEnded, seen.service.name, otherwise));
  return { ...asDown(seen, words?.reason ?? otherwise), fronts: [] };
}
