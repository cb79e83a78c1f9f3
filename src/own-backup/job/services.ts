// Waits for the application of a backup job drill, before the fixtures are loaded and after the restore.
import { monotonic } from '../../support/clock.ts';
import { lookAtService } from '../application/services/look-at-service.ts';
import { servicesToStart, type Session, withoutSidecars } from '../deploy/session.ts';

/** Waits until each service runs and listens on its published ports. @returns why the first one does not run; undefined if all do */
export async function awaitApplication(whole: Session): Promise<string | undefined> {
  const session = withoutSidecars(whole);
  const services = servicesToStart(session);
  // Whether they keep running is checked later, outside of the RTA.
  const answered = new Set(services.map(({ fullName }) => fullName));
  const looking = { session, startedAt: monotonic(), answered, before: () => 'unknown' as const };
  const all = await Promise.all(services.map((service) => lookAtService(service, looking)));
  return all.flatMap(({ seen: [{ trouble }] }) => trouble?.reason ?? [])[0];
}
