// The check of `tasksRunning` for a project, whose containers no swarm knows.
import type { Check } from '../../../../model/check.ts';
import { seconds } from '../../../../support/clock.ts';
import { awaitContainers, explainMissing, isNotRunning } from '../../../deploy/running.ts';
import { servicesToStart, type Session } from '../../../deploy/session.ts';

/** A container may be starting again when the check begins. */
const LIMIT = seconds(30);

export const containersRunning = (session: Session): Check => ({
  name: 'containers running',
  required: true,
  doesNotProve: 'that the programs in them work: the application checks do',
  covers: ['tasks'],
  async observe() {
    const { swarm } = session;
    const services = servicesToStart(session);
    await awaitContainers(swarm, services, { limit: LIMIT }).catch((error: unknown) => {
      if (!isNotRunning(error)) throw error;
    });
    const reasons = await Promise.all(services.map((service) => explainMissing(swarm, service)));
    return { compared: services.length, differences: reasons.filter((reason) => reason !== undefined) };
  },
});
