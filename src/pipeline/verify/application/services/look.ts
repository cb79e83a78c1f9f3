// Looks at the services and their pages: once with the restored data and, if that leaves a doubt, once on empty volumes.
import { EMPTY_SERVICES_STEP } from '../../../../model/empty-volumes-step.ts';
import { monotonic, seconds } from '../../../../support/clock.ts';
import { type Answer, waitUntil } from '../../../../support/poll.ts';
import { noteInFull } from '../../../../support/redaction/in-full.ts';
import { scaled } from '../../../../support/timeout-scale.ts';
import { step } from '../../../../support/trace.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { nameOf } from '../../../../project/compose/names.ts';
import { listStarted } from '../../../deploy/containers.ts';
import { listListeners } from '../../../deploy/listening.ts';
import { readLastError, readLastWords, readLives } from '../../../deploy/lives.ts';
import { servicesToStart, type Session } from '../../../deploy/session.ts';
import { isLacking } from '../../../locate/origins/find-origins.ts';
import type { RestoredApplication } from '../application.ts';
import type { Usual } from '../findings.ts';
import { type Asking, askPages } from './ask-pages.ts';
import { lookAtHealth } from './look-at-health.ts';
import { asDown, awaitSettled, type Looking, lookAtService, type SeenService } from './look-at-service.ts';
import { type Before, beforeOf, canStartOf, type Seen, troubleOf } from './seen.ts';
import { NO_DEADLINES, type StartDeadlines, startDeadlines } from './start-deadlines.ts';
import { type Address, describeEndedAgain, describeFailingPage, found } from './wording.ts';

export interface Looked {
  /** Services, their ports and their healthchecks. */
  readonly services: readonly Seen[];
  readonly fronts: readonly Front[];
  /** Keys of the ports that are open, and speak no HTTP. */
  readonly silent: readonly string[];
}

/** The page `/` of a port. */
export interface Front extends Seen {
  readonly address: Address;
  /** Status by path, of those behind it. */
  readonly pages: Readonly<Record<string, number | null>>;
  /** The last error in the service's log, if one of them failed. */
  readonly error: string | undefined;
}

export const SILENT = 'speaks no HTTP';
export const isFailure = (status: number | null): boolean => status !== null && status >= 500;

/** So many containers ask at a time. */
const AT_ONCE = 4;

/** @param known what earlier drills have noted of services, and of pages */
export async function lookWithData(
  application: RestoredApplication,
  known: { readonly services: Usual; readonly pages: Usual },
): Promise<Looked> {
  const { session, startedAt, answered, isByRunbook } = application;
  const services = servicesToStart(session);
  const absent = isByRunbook ? await listNotStarted(session, services) : [];
  const lacking = services.filter(({ fullName }) => isLacking(session.missingEntries, fullName));
  const lacksData = (key: string): boolean => lacking.some(({ fullName }) => fullName === key.split(':')[0]);
  const before = (key: string): Before => (lacksData(key) ? 'fails' : beforeOf(known.services, key));
  const deadlinesBy = (usual: Usual): StartDeadlines =>
    startDeadlines(application, (key) => (lacksData(key) ? 'fails' : canStartOf(usual, key)));
  const looked = await look(
    services.filter((service) => !absent.includes(service)),
    { session, startedAt, answered, before, deadlines: deadlinesBy(known.services) },
    { withPages: true, deadlines: deadlinesBy(known.pages), before: (key) => frontBefore(known.pages, key) },
  );
  const notStarted = absent.map((service): Seen => {
    const thing = nameOf(service, session.stacks);
    const trouble = troubleOf((evidence) =>
      found('service-not-started-by-runbook', { subject: thing, ...evidence }),
    );
    return { key: service.fullName, thing, service, trouble: { ...trouble, isFinal: true } };
  });
  return { ...looked, services: [...looked.services, ...notStarted] };
}

const frontBefore = (known: Usual, key: string): Before | 'silent' =>
  known[key] === SILENT ? 'silent' : beforeOf(known, key);

/** Requests only the page `/`, because a link may change data. @param known what earlier drills have noted of pages */
export async function lookAtFronts(
  services: readonly SeenService[],
  looking: Looking,
  { known, deadlines }: { readonly known: Usual; readonly deadlines: StartDeadlines },
): Promise<Looked> {
  const ofPages = { withPages: false, deadlines, before: (key: string) => frontBefore(known, key) };
  const asked = await Promise.all(services.map((one) => askFronts(one, looking, ofPages)));
  return { services: services.flatMap(({ seen }) => seen), ...splitSilent(asked.flat()) };
}

const splitSilent = (asked: readonly (Front | string)[]): Pick<Looked, 'fronts' | 'silent'> => ({
  fronts: asked.filter((one) => typeof one !== 'string'),
  silent: asked.filter((one) => typeof one === 'string'),
});

/** A container that has exited with 0, and that nothing is meant to restart, is a job that has done its work. */
async function listNotStarted(
  { swarm }: Session,
  services: readonly ServiceFacts[],
): Promise<ServiceFacts[]> {
  const started = await listStarted(swarm);
  const stopped = services.filter(({ fullName }) => started.get(fullName) === false);
  const lives = await Promise.all(stopped.map(({ fullName }) => readLives(swarm, fullName)));
  return stopped.filter((_, index) => {
    const { State, HostConfig } = lives[index]?.lastEnded?.inspection ?? {};
    return State?.ExitCode !== 0 || /^(?:always|unless-stopped)$/.test(HostConfig?.RestartPolicy?.Name ?? '');
  });
}

/** Waits until running services have opened their ports, which most do after their migrations. It does not wait for one that crashes. */
export async function awaitStartUp(application: RestoredApplication, known: Usual): Promise<void> {
  const { session } = application;
  const deadlines = startDeadlines(application, (key) => canStartOf(known, key));
  await Promise.all(
    servicesToStart(session)
      .filter(({ fullName }) => !isLacking(session.missingEntries, fullName))
      .map((service) =>
        awaitSettled(service, {
          ...application,
          deadlines,
          before: (key) => (key === service.fullName ? 'fails' : beforeOf(known, key)),
        }),
      ),
  );
}

/** Returns undefined if the drill has no empty volumes for this, or they don't start. @param services those that are in doubt */
export async function lookWithoutData(
  { startEmpty }: RestoredApplication,
  services: readonly ServiceFacts[],
): Promise<Looked | undefined> {
  if (!startEmpty) return undefined;
  return step(EMPTY_SERVICES_STEP, async () => {
    const looking = {
      ...(await startEmpty()),
      answered: new Set<string>(),
      before: () => 'unknown' as const,
      deadlines: NO_DEADLINES,
    };
    return look(services, looking, { ...looking, withPages: false });
  });
}

type OfPages = Pick<Asking, 'withPages'> &
  Pick<Looking, 'deadlines'> & { readonly before: (key: string) => Before | 'silent' };

/** A service that exits while it is checked may have been faster than its database, so it gets a second chance, and no third. */
async function look(services: readonly ServiceFacts[], looking: Looking, ofPages: OfPages): Promise<Looked> {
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
  const all = await Promise.all(
    visits.map(async (one) => (endedAgain.includes(one) ? explainEnd(one, session) : one)),
  );
  return {
    services: all.flatMap(({ seen, health }) => [...seen, ...(health ? [health] : [])]),
    ...splitSilent(all.flatMap(({ fronts }) => fronts)),
  };
}

interface Visit extends SeenService {
  readonly health?: Seen | undefined;
  /** As `askFronts` returns them. */
  readonly fronts: (Front | string)[];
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

/** @returns the key of a port that speaks no HTTP, and never did */
async function askFronts(
  one: SeenService,
  { session, startedAt, deadlines: ofServices }: Looking,
  { before, withPages, deadlines }: OfPages,
): Promise<(Front | string)[]> {
  const [{ key: name, thing: called, service }] = one.seen;
  const asking = {
    startedAt,
    withPages,
    before: (port: number) => before(`${name}:${port}`),
    // A gateway may be waiting for a service that has crashed.
    deadline: (port: number) => ofServices.of(name) && deadlines.of(`${name}:${port}`),
  };
  const asked = await askPages(one, asking).catch(async (error: unknown) => {
    // A container that ends takes its network with it.
    if (await hasEnded(one, session)) return undefined;
    throw error;
  });
  if (!asked) return [];
  const hasFailure = asked.some(({ status, pages }) => [status, ...Object.values(pages)].some(isFailure));
  const error = hasFailure && one.container ? await readLastError(one.container) : undefined;
  return asked.map(({ port, status, pages }) => {
    const [key, thing] = [`${name}:${port}`, `${called}:${port}`];
    if (status === null && before(key) !== 'works') return key;
    for (const [path, ofPage] of Object.entries(pages))
      if (isFailure(ofPage)) noteInFull(describeFailingPage(thing + path, ofPage));
    const address = { subject: called, port };
    const failure = troubleOf((evidence) =>
      status === null
        ? found('front-page-not-answering', { ...address, error, ...evidence })
        : found('front-page-failing', { ...address, status, error, ...evidence }),
    );
    const trouble = status === null || isFailure(status) ? failure : undefined;
    return { key, thing, service, trouble, address, pages, error };
  });
}

/** Whether the container that was seen running has ended since. */
async function hasEnded({ seen: [{ key }], container }: SeenService, { swarm }: Session): Promise<boolean> {
  if (!container) return false;
  const { running } = await readLives(swarm, key);
  return running?.inspection.State.StartedAt !== container.inspection.State.StartedAt;
}
