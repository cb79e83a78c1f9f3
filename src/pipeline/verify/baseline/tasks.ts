// Whether the tasks of all services run: raft says so, and the nodes are asked.
import { seconds } from '../../../support/clock.ts';
import { reasonOf } from '../../../support/errors.ts';
import { findMissingTasks } from '../../../lab/swarm/service/convergence.ts';
import { readProgress } from '../../../lab/swarm/service/task-progress.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { NAMED_RULES } from '../../../model/check-kinds.ts';
import type { Check } from '../../../model/check.ts';
import { observed } from '../../../model/observation.ts';
import { describeTasks, DOES_NOT_PROVE, found } from './wording.ts';

/** Tasks of a restored swarm may still be starting when the check begins. */
const CONVERGENCE_LIMIT = seconds(30);

/**
 * Waits 30 s for the services, or until the RTO is over for a task that is still starting. Then compares each task that should run with the containers on the nodes. `docker service ls` counts
 * tasks in raft without asking the nodes: after a restore, its "3/3" describes the swarm of the backup. Tasks that Swarm runs only until
 * they succeed (jobs, and services with another restart policy than `any`) must run or have succeeded.
 */
export const tasksRunning = (swarm: Swarm): Check => ({
  name: 'tasks running',
  ruleFiles: NAMED_RULES.tasks,
  required: true,
  doesNotProve: DOES_NOT_PROVE.tasks,
  covers: ['tasks'],
  async observe() {
    const late = await swarm.waitForTasks({ limit: CONVERGENCE_LIMIT }).then(() => undefined, reasonOf);
    const { engine } = await swarm.manager();
    const progress = await readProgress(engine);
    const due = progress.flatMap((one) => one.due).length;
    const finished = progress.flatMap((one) => one.finished).length;
    const failed = progress.flatMap((one) => one.failed).length;
    const counted = { compared: due + finished + failed, differences: [] };
    if (late === undefined)
      return observed({ ...counted, ...(finished > 0 && { detail: describeTasks(due, finished) }) });
    const missing = [...(await findMissingTasks(engine, swarm.nodes))].flatMap(([subject, tasks]) =>
      tasks ? found('service-lacks-tasks', { subject, difference: tasks.reason }) : [],
    );
    const differences = missing.length > 0 ? missing : [found('tasks-not-converged', { error: late })];
    return observed({ ...counted, differences });
  },
});
