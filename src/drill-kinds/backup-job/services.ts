// Waits for the application of a backup job drill, before the fixtures are loaded and after the restore.
import { setTimeout as sleep } from 'node:timers/promises';
import type { Check } from '../../model/check.ts';
import { monotonic, seconds } from '../../support/clock.ts';
import {
  lookAtService,
  type SeenService,
} from '../../pipeline/verify/application/services/look-at-service.ts';
import type { Before } from '../../pipeline/verify/application/services/seen.ts';
import { startDeadlines } from '../../pipeline/verify/application/services/start-deadlines.ts';
import { isAnswer, type Working } from '../../pipeline/verify/application/services/working.ts';
import { answeringServices, type RestoredStacks } from '../../pipeline/verify/checks/restored.ts';
import { servicesToStart, type Session, withoutSidecars } from '../../pipeline/deploy/session.ts';

/** Waits until each service runs and listens on its published ports. @param canStart as for `startDeadlines` */
export function awaitApplication(whole: Session, canStart: (key: string) => Before): Promise<SeenService[]> {
  const session = withoutSidecars(whole);
  const services = servicesToStart(session);
  // Whether they keep running is checked later, outside of the RTA.
  const answered = new Set(services.map(({ fullName }) => fullName));
  const startedAt = monotonic();
  const deadlines = startDeadlines({ startedAt }, canStart);
  const looking = { session, startedAt, answered, deadlines, before: () => 'unknown' as const };
  return Promise.all(services.map((service) => lookAtService(service, looking)));
}

/**
 * A service that responds has finished most of its start-up work after this time. The drill can then read
 * the data while it still checks that the services keep running.
 */
export const STARTED_AFTER = seconds(4);

export const responds = ({ service, ports }: Working): boolean =>
  service.database !== undefined || [...ports.values()].some(isAnswer);

/**
 * Waits until the recovered services have had time to change their data at start-up.
 * @param steady the check that they keep running
 */
export async function awaitStarted(
  restored: RestoredStacks,
  working: readonly Working[],
  steady: Check | undefined,
): Promise<void> {
  const answered = answeringServices(restored);
  const allAnswer = working.every((one) => answered.has(one.service.fullName) || responds(one));
  const left = Math.max(0, restored.startedAt + STARTED_AFTER - monotonic());
  // The check reports its own error.
  await Promise.race([steady?.observe().catch(() => undefined), ...(allAnswer ? [sleep(left * 1000)] : [])]);
}
