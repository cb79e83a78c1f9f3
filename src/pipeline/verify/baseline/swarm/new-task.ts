// Whether a restored swarm can still start tasks: those that ran on need neither a manager nor a secret of it.
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import { observed, unproven } from '../../../../model/observation.ts';
import { seconds, type Seconds } from '../../../../support/clock.ts';
import { waitUntil, writtenOr } from '../../../../support/poll.ts';
import type { Objects } from '../../../../lab/swarm/inventory.ts';
import { updateByForce } from '../../../../lab/swarm/service/edit-service.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { compareDigests, excludeUnread, readMountedFiles } from '../mounted.ts';
import { findMissingTasks, firstStarts } from '../../../../lab/swarm/service/convergence.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

/**
 * Replaces the task of a service (`docker service update --force`), and compares the secrets and configs that the new container has
 * with the baseline.
 * @param baseline as `baselines.mountedFiles` returned it
 * @param limit how long the new task may take to run. Default 60 s
 */
export const newTaskHasItsFiles = (
  swarm: Swarm,
  service: string,
  baseline: Objects,
  limit?: Seconds,
): Check => ({
  name: 'new task has its files',
  ruleFiles: NAMED_RULES.mountedFiles,
  required: true,
  doesNotProve: DOES_NOT_PROVE.newTask,
  covers: ['secret values', 'configs', 'tasks'],
  async observe() {
    const before = await swarm.taskContainer(service);
    await updateByForce(swarm, service);
    const starts = firstStarts();
    const reason = await waitUntil(
      `a new task of ${service}`,
      async () => {
        const missing = await findMissingTasks((await swarm.manager()).engine, swarm.nodes);
        starts.see(missing.get(service)?.starting ?? []);
        const { id } = await swarm.taskContainer(service);
        return id === before.id ? { notYet: 'the old one runs' } : { done: undefined };
      },
      { ...writtenOr(limit, seconds(60)), isStillStarting: starts.isAnyOngoing },
    ).catch((error: Error) => error.message);
    if (reason !== undefined)
      return observed({
        compared: 1,
        differences: [found('new-task-not-running', { subject: service, error: reason })],
      });
    const ofService = (files: Objects): Objects =>
      Object.fromEntries(Object.entries(files).filter(([file]) => file.endsWith(` in ${service}`)));
    const now = await readMountedFiles(swarm);
    const { compared, differences, unread } = compareDigests(ofService(baseline), ofService(now));
    if (compared === 0 && unread.length > 0 && differences.length === 0)
      return unproven(found('baseline-lacks-mounted-files', { files: unread }));
    return observed({ compared, differences, excluded: excludeUnread(unread) });
  },
});
