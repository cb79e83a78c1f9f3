// Asks restored stacks what the drill expects. Nobody has to wait for a service that can't answer.
import { recoveryDeadline, recoveryLimit } from '../../../drill/rto.ts';
import { minutes, type Seconds, seconds } from '../../../support/clock.ts';
import { servicesOf, servicesToStart, type Session } from '../../deploy/session.ts';
import { isLacking } from '../../locate/origins/find-origins.ts';
import { findAbsent } from './absent.ts';
import { type Answered, askAll, type Patience, sinceStart } from './ask.ts';
import type { Question } from './question.ts';
import { REPLIES } from './wording/replies.ts';

interface AskOptions {
  /** As the drill file has it. */
  readonly rto: Seconds | undefined;
  /** When they were let start, on the monotonic clock. */
  readonly startedAt: number;
  /** Whether a runbook has started them: it may have left some out. */
  readonly isByRunbook: boolean;
}

const WITH_DATA: Patience = { patience: seconds(20), silence: minutes(5), crashes: minutes(2) };

/** Returns how long restored services may take to answer. */
export const patienceWithData = (
  session: Session,
  { startedAt, rto }: Omit<AskOptions, 'isByRunbook'>,
): Patience => ({
  ...sinceStart(WITH_DATA, startedAt),
  deadline: recoveryDeadline(startedAt, rto),
  servers: servicesToStart(session).filter(({ database }) => database !== undefined),
});

/** @throws DrillError as `findAbsent` and `askAll` */
export async function askRestored(
  session: Session,
  questions: readonly Question[],
  { isByRunbook, ...started }: AskOptions,
): Promise<Answered[]> {
  const { swarm } = session;
  const lacking = questions.filter(({ services }) =>
    services.some(({ fullName }) => isLacking(session.missingEntries, fullName)),
  );
  const names = servicesOf(session).map(({ fullName }) => fullName);
  const absent = isByRunbook ? await findAbsent(swarm, questions, names) : [];
  const known = [...lacking, ...absent.map(({ question }) => question)];
  const others = questions.filter((one) => !known.includes(one));
  const answered = await askAll(
    swarm,
    others,
    recoveryLimit(started.rto),
    patienceWithData(session, started),
  );
  const reply = { holds: false, found: REPLIES.skipped, missing: 'service' } as const;
  return [...absent, ...answered, ...lacking.map((question) => ({ question, reply, seconds: 0 }))];
}
