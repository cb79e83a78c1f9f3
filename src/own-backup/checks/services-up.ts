// The read-only check that the services run: it follows no link, and does not compare with empty volumes.
import { type Check, notChecked } from '../../model/check.ts';
import { count } from '../../support/count.ts';
import { lookAtService } from '../application/services/look-at-service.ts';
import { servicesToStart } from '../deploy/session.ts';
import { answeringServices, type RestoredStacks } from './restored.ts';

export const servicesAreUp = (restored: RestoredStacks): Check[] => [
  {
    kind: 'services-run',
    name: 'services run',
    required: true,
    doesNotProve: 'that the services work correctly: the expectations test that',
    covers: ['services', 'tasks'],
    async observe() {
      const { session, startedAt } = restored;
      const answered = answeringServices(restored);
      const looking = { session, startedAt, answered, before: () => 'unknown' as const };
      const all = await Promise.all(
        servicesToStart(session).map((service) => lookAtService(service, looking)),
      );
      if (all.length === 0) return notChecked('the restore has started no service');
      // Many files publish a port that nothing uses.
      const differences = all
        .flatMap(({ seen: [service, ...ports] }) =>
          ports.every(({ trouble }) => trouble) ? [service, ...ports] : [service],
        )
        .flatMap(({ trouble }) => trouble?.reason ?? []);
      return {
        compared: all.length,
        differences,
        detail: differences.join('; ') || count(all.length, 'service'),
      };
    },
  },
];

/** Waits until each service runs or has failed. The check `services-run` reports the reason. */
export async function areServicesUp(restored: RestoredStacks): Promise<boolean> {
  const observed = await Promise.all(servicesAreUp(restored).map((check) => check.observe()));
  return observed.every((one) => 'differences' in one && one.differences.length === 0);
}
