// Looks at the services and their pages: once with the restored data and, if that leaves a doubt, once on empty volumes.
import { EMPTY_SERVICES_STEP } from '../../../../model/empty-volumes-step.ts';
import { step } from '../../../../support/trace.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { nameOf } from '../../../../project/compose/names.ts';
import { listStarted } from '../../../deploy/containers.ts';
import { readLives } from '../../../deploy/lives.ts';
import { servicesToStart, type Session } from '../../../deploy/session.ts';
import { isLacking } from '../../../locate/origins/find-origins.ts';
import type { RestoredApplication } from '../application.ts';
import type { Usual } from '../findings.ts';
import { askFronts, type Front, type OfPages } from './fronts.ts';
import { awaitSettled, type Looking, type SeenService } from './look-at-service.ts';
import { type Before, beforeOf, canStartOf, type Seen, troubleOf } from './seen.ts';
import { NO_DEADLINES, type StartDeadlines, startDeadlines } from './start-deadlines.ts';
import { visitServices } from './visit.ts';
import { found } from './wording.ts';

export interface Looked {
  /** Services, their ports and their healthchecks. */
  readonly services: readonly Seen[];
  readonly fronts: readonly Front[];
  /** Keys of the ports that are open, and speak no HTTP. */
  readonly silent: readonly string[];
}

export const SILENT = 'speaks no HTTP';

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

async function look(services: readonly ServiceFacts[], looking: Looking, ofPages: OfPages): Promise<Looked> {
  const visits = await visitServices(services, looking, ofPages);
  return {
    services: visits.flatMap(({ seen, health }) => [...seen, ...(health ? [health] : [])]),
    ...splitSilent(visits.flatMap(({ fronts }) => fronts)),
  };
}
