// Which expectations ask something that the runbook has not started, or that has ended: nobody has to wait for it.
import { usage } from '../../../support/errors.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { listStarted } from '../../deploy/containers.ts';
import { findCrash } from '../../deploy/running.ts';
import type { Answered } from './ask.ts';
import type { Question } from './question.ts';
import { REPLIES } from './wording/replies.ts';

/**
 * @param known full names of all services of the drill
 * @throws DrillError `usage` if a service runs under the name of another stack: `docker compose` names its projects after their folder
 */
export async function findAbsent(
  swarm: Swarm,
  questions: readonly Question[],
  known: readonly string[],
): Promise<Answered[]> {
  const started = await listStarted(swarm);
  for (const { name, fullName, inProject } of questions.flatMap(({ services }) => services)) {
    const other = [...started.keys()].find((one) => one.endsWith(`_${name}`) && !known.includes(one));
    if (started.has(fullName) || other === undefined) continue;
    const stack = other.slice(0, -name.length - 1);
    throw usage(
      `the runbook starts the service ${name} under the name ${other}, but the drill expects the name ${fullName}`,
      inProject
        ? `The runbook calls the Compose project "${stack}". Use that name in the drill file too: \`compose: { ${stack}: <compose file> }\`.`
        : `The runbook calls the stack "${stack}". Use that name in the drill file too: \`stack: { ${stack}: <compose file> }\`.`,
    );
  }
  const answers = questions.map(async (question): Promise<Answered[]> => {
    const absent = question.services.find(({ fullName }) => started.get(fullName) !== true);
    if (!absent) return [];
    const found = started.has(absent.fullName)
      ? ((await findCrash(swarm, [absent]))?.message ?? REPLIES.ended(absent.name))
      : REPLIES.notStarted(absent.name);
    return [{ question, reply: { holds: false, found, missing: 'service' }, seconds: 0 }];
  });
  return (await Promise.all(answers)).flat();
}
