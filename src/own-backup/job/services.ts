// Waits for the application of a backup job drill, before the fixtures are loaded and after the restore.
import { monotonic } from '../../support/clock.ts';
import { lookAtService } from '../application/services/look-at-service.ts';
import { servicesOf, servicesToStart, type Session } from '../deploy/session.ts';

/** Backup sidecars are not part of the application: after the disaster they have no repository, and may exit. */
export function withoutSidecars(session: Session): Session {
  const sidecars = servicesOf(session).filter(({ backsUp }) => backsUp !== undefined);
  return { ...session, leftOut: new Set([...session.leftOut, ...sidecars.map(({ fullName }) => fullName)]) };
}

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
