// The read-only check that the services run: it follows no link, and does not compare with empty volumes.
import type { Check } from '../../../model/check.ts';
import { joinMessages } from '../../../model/finding.ts';
import { notChecked, observed } from '../../../model/observation.ts';
import { readPast } from '../application/findings.ts';
import { listTrouble, lookAtService } from '../application/services/look-at-service.ts';
import { type Before, canStartOf } from '../application/services/seen.ts';
import { NO_DEADLINES, startDeadlines } from '../application/services/start-deadlines.ts';
import { describeUp, found } from '../application/services/wording.ts';
import { SERVICES_ARE_UP } from '../application/wording/checks.ts';
import { servicesToStart } from '../../deploy/session.ts';
import { answeringServices, type CheckContext, remembering, type RestoredStacks } from './restored.ts';

/** On a real machine, nothing of the lab keeps a service from starting. */
const ALL_START = (): Before => 'works';

export const servicesAreUp = (restored: RestoredStacks): Check[] => [
  {
    kind: 'services-run',
    ...SERVICES_ARE_UP,
    required: true,
    covers: ['services', 'tasks'],
    async observe() {
      const { session, startedAt, drill, answers, canStart = ALL_START } = restored;
      const hasFailure = answers.some(({ reply }) => !reply.holds);
      const deadlines = hasFailure ? NO_DEADLINES : startDeadlines({ startedAt, rto: drill.rto }, canStart);
      const answered = answeringServices(restored);
      const looking = { session, startedAt, answered, deadlines, before: () => 'unknown' as const };
      const all = await Promise.all(
        servicesToStart(session).map((service) => lookAtService(service, looking)),
      );
      if (all.length === 0) return notChecked(found('no-service-started', { isRestore: true }));
      const differences = all.flatMap(listTrouble);
      const detail = differences.length > 0 ? joinMessages(differences) : describeUp(all.length);
      return observed({ compared: all.length, differences, detail });
    },
  },
];

/** Waits until each service runs or has failed. The check `services-run` reports the reason. */
export async function areServicesUp(restored: RestoredStacks, context: CheckContext): Promise<boolean> {
  const { usual } = await readPast('/services', remembering(restored, context));
  const checks = servicesAreUp({ ...restored, canStart: (key) => canStartOf(usual, key) });
  const all = await Promise.all(checks.map((check) => check.observe()));
  return all.every((one) => 'differences' in one && one.differences.length === 0);
}
