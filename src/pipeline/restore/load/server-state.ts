// What a drill reads in the running container of a data store: whether its server is the one that stays, and how to sign in.
import { findTask } from '../../../lab/containers/task.ts';
import type { Variables } from '../../../databases/described.ts';
import { loginIn } from '../../../databases/store-client.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { databaseOf, dataStoreOf } from '../../../databases/recognise.ts';
import type { Session } from '../../deploy/session.ts';
import { LOOK, readStarting } from '../../../databases/starting.ts';

/** Whether the first start of its image is over. What is restored before that fails, or is lost. */
export async function isSetUp({ swarm }: Session, service: ServiceFacts): Promise<boolean> {
  const store = dataStoreOf(service);
  if (!store?.isSetUp) return true;
  return store.isSetUp(readStarting(await swarm.execInTask(service.fullName, ['sh', '-c', LOOK])), service);
}

/** Returns the variables with which the programs of the service sign in. Never print them. */
export async function readLogin({ swarm }: Session, service: ServiceFacts): Promise<Variables> {
  const database = databaseOf(service);
  if (!database?.login) return {};
  return loginIn(await findTask({ swarm, service: service.fullName }), database, service);
}
