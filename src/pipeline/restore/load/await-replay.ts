// Waits for a server that a command of the user's has left to replay its log. It answers queries meanwhile, and reads the log from the
// copy of the backup: without that copy, it would take the missing part for the end.
import { databaseOf } from '../../../databases/recognise.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import type { Seconds } from '../../../support/clock.ts';
import { type Answer, waitUntil } from '../../../support/poll.ts';
import { findCrash, inRecovery } from '../../deploy/running.ts';
import type { Session } from '../../deploy/session.ts';

/** @throws DrillError a finding if the server crashes, or is still replaying after `limit` */
export async function awaitReplay({ swarm }: Session, service: ServiceFacts, limit: Seconds): Promise<void> {
  const isReplaying = databaseOf(service)?.sql?.isReplaying;
  if (!isReplaying) return;
  const look = async (): Promise<Answer<Error | undefined>> => {
    if (!(await isReplaying({ swarm, service: service.fullName }).catch(() => true)))
      return { done: undefined };
    const crash = await findCrash(swarm, [service]);
    return crash ? { done: crash } : { notYet: 'it is still replaying its log' };
  };
  const crash = await waitUntil(`the database server of ${service.name}`, look, inRecovery(limit));
  if (crash) throw crash;
}
