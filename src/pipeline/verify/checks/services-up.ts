// The read-only checks that the services run and answer: they follow no link, and do not compare with empty volumes.
import type { Check } from '../../../model/check.ts';
import { joinMessages } from '../../../model/finding.ts';
import { notChecked, observed } from '../../../model/observation.ts';
import { readPast } from '../application/findings.ts';
import { judgeAnswers } from '../application/services/judge-services.ts';
import {
  listTrouble,
  type Looking,
  lookAtService,
  type SeenService,
} from '../application/services/look-at-service.ts';
import { lookAtFronts } from '../application/services/look.ts';
import { type Before, canStartOf } from '../application/services/seen.ts';
import {
  NO_DEADLINES,
  type StartDeadlines,
  startDeadlines,
} from '../application/services/start-deadlines.ts';
import { describeUp, found } from '../application/services/wording.ts';
import { describeStored } from '../application/stored.ts';
import { APPLICATION_ANSWERS, SERVICES_ARE_UP } from '../application/wording/checks.ts';
import { portsOf } from '../expect/proposal.ts';
import { servicesToStart } from '../../deploy/session.ts';
import { answeringServices, type CheckContext, remembering, type RestoredStacks } from './restored.ts';

/** On a real machine, nothing of the lab keeps a service from starting. */
const ALL_START = (): Before => 'works';

/** If an expectation is not met, the result is known, and waiting for a slow service can't change it. */
const deadlinesOf = (
  { startedAt, drill, answers }: RestoredStacks,
  canStart: (key: string) => Before,
): StartDeadlines =>
  answers.some(({ reply }) => !reply.holds)
    ? NO_DEADLINES
    : startDeadlines({ startedAt, rto: drill.rto }, canStart);

async function lookAtAll(restored: RestoredStacks): Promise<{ looking: Looking; all: SeenService[] }> {
  const { session, startedAt, canStart = ALL_START } = restored;
  const deadlines = deadlinesOf(restored, canStart);
  const answered = answeringServices(restored);
  const looking = { session, startedAt, answered, deadlines, before: () => 'unknown' as const };
  const all = await Promise.all(servicesToStart(session).map((service) => lookAtService(service, looking)));
  return { looking, all };
}

export const servicesAreUp = (restored: RestoredStacks): Check[] => [
  {
    kind: 'services-run',
    ...SERVICES_ARE_UP,
    required: true,
    covers: ['services', 'tasks'],
    async observe() {
      const { all } = await lookAtAll(restored);
      if (all.length === 0) return notChecked(found('no-service-started', { isRestore: true }));
      const differences = all.flatMap(listTrouble);
      const detail = differences.length > 0 ? joinMessages(differences) : describeUp(all.length);
      return observed({ compared: all.length, differences, detail });
    },
  },
];

/** A front page that fails is a fault if it worked in an earlier drill, and otherwise a doubt. */
export const frontPagesAnswer = (restored: RestoredStacks, context: CheckContext): Check[] => [
  {
    kind: 'application-answers',
    ...APPLICATION_ANSWERS,
    required: true,
    covers: [],
    async observe() {
      const past = await readPast('/pages', remembering(restored, context));
      const { looking, all } = await lookAtAll(restored);
      const looked = await lookAtFronts(all.map(withOwnListeners), looking, {
        known: past.usual,
        deadlines: deadlinesOf(restored, (key) => canStartOf(past.usual, key)),
      });
      const application = describeStored(restored.session, restored.found.stored, { isByRunbook: false });
      return past.conclude(
        await judgeAnswers(looked, { application, past, lookAtEmpty: async () => undefined }),
      );
    },
  },
];

/** In the network of a real machine, most ports belong to other programs. */
function withOwnListeners(one: SeenService): SeenService {
  if (one.container?.inspection.HostConfig.NetworkMode !== 'host') return one;
  const own = portsOf(one.seen[0].service);
  return { ...one, listeners: one.listeners.filter(({ port }) => own.includes(port)) };
}

/** Waits until each service runs or has failed. The check `services-run` reports the reason. */
export async function areServicesUp(restored: RestoredStacks, context: CheckContext): Promise<boolean> {
  const { usual } = await readPast('/services', remembering(restored, context));
  const checks = servicesAreUp({ ...restored, canStart: (key) => canStartOf(usual, key) });
  const all = await Promise.all(checks.map((check) => check.observe()));
  return all.every((one) => 'differences' in one && one.differences.length === 0);
}
