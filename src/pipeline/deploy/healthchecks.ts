// Waits for the healthchecks of a Compose project. Swarm does that before a task counts as running, but Compose does not.
import { patientLimit } from '../../drill/rto.ts';
import { type Answer, isWaitTimeout, waitUntil } from '../../support/poll.ts';
import { readLives } from './lives.ts';
import { servicesToStart, type Session, START_LIMIT, withoutSidecars } from './session.ts';

/** Waits until each healthcheck has a result. An unhealthy service or a timeout is no error: a healthcheck may need fixtures, or the internet. */
export async function awaitHealthchecks(session: Session): Promise<void> {
  // A backup sidecar may stay unhealthy until its first backup.
  const services = servicesToStart(withoutSidecars(session)).filter(({ inProject }) => inProject);
  const look = async (): Promise<Answer<true>> => {
    for (const { name, fullName } of services) {
      const { running } = await readLives(session.swarm, fullName);
      if (running?.inspection.State.Health?.Status === 'starting')
        return { notYet: `${name} is not healthy yet` };
    }
    return { done: true };
  };
  await waitUntil('the healthchecks', look, {
    limit: patientLimit(undefined, START_LIMIT),
    isExact: true,
  }).catch((error: unknown) => {
    if (!isWaitTimeout(error)) throw error;
  });
}
