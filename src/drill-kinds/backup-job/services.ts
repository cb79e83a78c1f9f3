// Waits for the application of a backup job drill, before the fixtures are loaded and after the restore.
import { monotonic } from '../../support/clock.ts';
import {
  lookAtService,
  type SeenService,
} from '../../pipeline/verify/application/services/look-at-service.ts';
import type { Before } from '../../pipeline/verify/application/services/seen.ts';
import { startDeadlines } from '../../pipeline/verify/application/services/start-deadlines.ts';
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
