// Asks restored stacks what the drill expects. Nobody has to wait for a service that can't answer.
import type { Seconds } from '../../support/clock.ts';
import { servicesOf, type Session } from '../deploy/session.ts';
import { isLacking } from '../origins/find-origins.ts';
import { findAbsent } from './absent.ts';
import { type Answered, askAll, sinceStart, WITH_DATA } from './ask.ts';
import type { Question } from './question.ts';

interface AskOptions {
  /** How long the services may take to start. */
  readonly limit: Seconds;
  /** When they were let start, on the monotonic clock. */
  readonly startedAt: number;
  /** Whether a runbook has started them: it may have left some out. */
  readonly isByRunbook: boolean;
}

/** @throws DrillError as `findAbsent` and `askAll` */
export async function askRestored(
  session: Session,
  questions: readonly Question[],
  { limit, startedAt, isByRunbook }: AskOptions,
): Promise<Answered[]> {
  const { swarm } = session;
  const lacking = questions.filter(({ services }) =>
    services.some(({ fullName }) => isLacking(session.missingEntries, fullName)),
  );
  const names = servicesOf(session).map(({ fullName }) => fullName);
  const absent = isByRunbook ? await findAbsent(swarm, questions, names) : [];
  const known = [...lacking, ...absent.map(({ question }) => question)];
  const others = questions.filter((one) => !known.includes(one));
  const answered = await askAll(swarm, others, limit, sinceStart(WITH_DATA, startedAt));
  const reply = { holds: false, found: 'the expectation was skipped', missing: 'service' } as const;
  return [...absent, ...answered, ...lacking.map((question) => ({ question, reply, seconds: 0 }))];
}
