// Counts what a running database has, with its own client.
import { PassThrough } from 'node:stream';
import { countDatabase } from '../../../databases/query.ts';
import { parseCounts } from '../../../databases/store-client.ts';
import { DEFAULT_LIMIT } from '../../../drill/rto.ts';
import type { Counted } from '../../../model/contents.ts';
import { minutes } from '../../../support/clock.ts';
import { DrillError } from '../../../support/errors.ts';
import { retryWhile } from '../../../support/poll.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { databaseOf, runsSql } from '../../../databases/recognise.ts';
import type { Session } from '../../deploy/session.ts';
import { commandFor } from './command.ts';
import { isNotReady } from './explain.ts';
import { runInService } from './in-service.ts';
import { isSetUp, readLogin } from './server-state.ts';
import { cannotAsk, COUNT_YOURSELF } from '../../../support/own-question.ts';

const SILENCE = minutes(10);
const STARTING = 'still-starting';

/** For a service that `isCountable`. @throws DrillError `cannot-ask` with the reason of its client, `still-starting`; as `countDatabase` */
export async function countService(session: Session, service: ServiceFacts): Promise<Counted> {
  if (runsSql(service))
    return countDatabase({ kind: service.database, swarm: session.swarm, service: service.fullName });
  const { name, count } = databaseOf(service) ?? {};
  if (!count) return { amounts: {}, flaws: {} };
  if (!(await isSetUp(session, service)))
    throw new DrillError(`${name} is still starting`, { code: STARTING });
  const { argv, env } = commandFor(count.command, undefined);
  const command = {
    argv,
    env: { ...env, ...(await readLogin(session, service)) },
    program: `the client of ${name}`,
  };
  const printed = await runInService(session, service, command, {
    input: new PassThrough().end(),
    silence: scaled(SILENCE),
  }).catch((error: unknown) => {
    if (!(error instanceof DrillError)) throw error;
    // Nothing else of what it printed is kept.
    if (isNotReady(error, service)) throw new DrillError(error.message, { code: STARTING });
    const failed = new DrillError(error.message, { code: error.code });
    throw error.code === 'not-loaded' ? cannotAsk(`count the ${count.unit}`, failed, COUNT_YOURSELF) : failed;
  });
  const { kind, part, unit } = count;
  return {
    amounts: { [kind]: parseCounts(count, printed) },
    flaws: {},
    ...(part !== undefined && { words: { part, unit } }),
  };
}

/** As `countService`, for one that has just started. */
export const countWhenReady = (session: Session, service: ServiceFacts): Promise<Counted> =>
  retryWhile(
    `the server of ${service.name}`,
    () => countService(session, service),
    (error) => error instanceof DrillError && error.code === STARTING,
    // Not the RTO: a server that this client can't reach at all looks like one that is starting.
    { limit: DEFAULT_LIMIT },
  );
