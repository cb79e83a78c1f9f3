// The read-only check that the services run: it follows no link, and does not compare with empty volumes.
import { type Check, notChecked } from '../../../model/check.ts';
import { count } from '../../../support/count.ts';
import { readPast } from '../application/findings.ts';
import { listTrouble, lookAtService } from '../application/services/look-at-service.ts';
import { type Before, canStartOf } from '../application/services/seen.ts';
import { NO_DEADLINES, startDeadlines } from '../application/services/start-deadlines.ts';
import { servicesToStart } from '../../deploy/session.ts';
import { answeringServices, type CheckContext, remembering, type RestoredStacks } from './restored.ts';

/** On a real machine, nothing of the lab keeps a service from starting. */
const ALL_START = (): Before => 'works';

export const servicesAreUp = (restored: RestoredStacks): Check[] => [
  {
    kind: 'services-run',
    name: 'services run',
    required: true,
    doesNotProve: 'that the services work correctly: the expectations test that',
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
      if (all.length === 0) return notChecked('the restore has started no service');
      const differences = all.flatMap(listTrouble);
      return {
        compared: all.length,
        differences,
        detail: differences.join('; ') || count(all.length, 'service'),
      };
    },
  },
];

/** Waits until each service runs or has failed. The check `services-run` reports the reason. */
export async function areServicesUp(restored: RestoredStacks, context: CheckContext): Promise<boolean> {
  const { usual } = await readPast('/services', remembering(restored, context));
  const checks = servicesAreUp({ ...restored, canStart: (key) => canStartOf(usual, key) });
  const observed = await Promise.all(checks.map((check) => check.observe()));
  return observed.every((one) => 'differences' in one && one.differences.length === 0);
}
