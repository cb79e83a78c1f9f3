// The check of `tasksRunning` for a project, whose containers no swarm knows.
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import { observed } from '../../../../model/observation.ts';
import { seconds } from '../../../../support/clock.ts';
import { awaitContainers, explainMissing, isNotRunning } from '../../../deploy/running.ts';
import { servicesToStart, type Session } from '../../../deploy/session.ts';
import { DOES_NOT_PROVE, found } from './wording/deployment.ts';

/** A container may be starting again when the check begins. */
const LIMIT = seconds(30);

export const containersRunning = (session: Session): Check => ({
  name: 'containers running',
  ruleFiles: NAMED_RULES.containers,
  required: true,
  doesNotProve: DOES_NOT_PROVE.containers,
  covers: ['tasks'],
  async observe() {
    const { swarm } = session;
    const services = servicesToStart(session);
    await awaitContainers(swarm, services, { limit: LIMIT }).catch((error: unknown) => {
      if (!isNotRunning(error)) throw error;
    });
    const faults = services.map(async (service) => {
      const difference = await explainMissing(swarm, service);
      return difference === undefined
        ? []
        : [found('service-lacks-containers', { subject: service.name, difference })];
    });
    return observed({ compared: services.length, differences: (await Promise.all(faults)).flat() });
  },
});
