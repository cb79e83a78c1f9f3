// Asks the questions until each is answered as expected, or clearly will not be: while a service starts, its answers may be wrong.
import { type Deadline, describeOverdue, isAhead } from '../../../drill/rto.ts';
import { monotonic, type Seconds, seconds } from '../../../support/clock.ts';
import { DrillError, reasonOf } from '../../../support/errors.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import { step } from '../../../support/trace.ts';
import { isWaitTimeout, waitUntil } from '../../../support/poll.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import { quoteLastError, readLastError, readLives } from '../../deploy/lives.ts';
import { whyEnded } from '../../deploy/containers.ts';
import {
  awaitRunning,
  findCrash,
  isNotRunning,
  type RunningService,
  withoutTimes,
} from '../../deploy/running.ts';
import { inUsersWords } from '../../../project/compose/names.ts';
import type { Question, Reply } from './question.ts';
import { isUnasked } from '../../../support/own-question.ts';
import { REPLIES } from './wording/replies.ts';

/** How long it may last until it counts. */
export interface Patience {
  /** The same wrong answer: an application may still be migrating its data. */
  readonly patience: Seconds;
  /** No answer at all: large applications take minutes to start. */
  readonly silence: Seconds;
  /** A program or page that fails: the service may still be setting itself up. Default: as `silence`. */
  readonly failure?: Seconds;
  /** Crashes with the same error: the service may need another one that is still starting. */
  readonly crashes: Seconds;
  /** Until then, silence may last longer than `silence`, as long as nothing has failed. */
  readonly deadline?: Deadline | undefined;
  /** Databases for which a silent service may be waiting. */
  readonly servers?: readonly RunningService[];
}

/** Enough for an answer that a service gives a moment later. */
const SHORTEST = 1;

/** Returns the patience that is left with services that have run for a while: a watched drill asks them many times. */
export function sinceStart(patience: Patience, startedAt: number): Patience {
  const age = monotonic() - startedAt;
  const left = (limit: Seconds): Seconds => seconds(Math.max(SHORTEST, scaled(limit) - age));
  return {
    patience: left(patience.patience),
    silence: left(patience.silence),
    failure: left(patience.failure ?? patience.silence),
    crashes: left(patience.crashes),
  };
}

const FAILURES: ReadonlySet<string> = new Set(['command-failed', 'page-failed']);

const REFUSAL = /denied|authentication|no password|does not exist|unknown command|NOAUTH|WRONGPASS/i;

/** A question with its reply, and the seconds until that was clear. */
export type Answered = Awaited<ReturnType<typeof askAll>>[number];

/** Asks all at once. @throws DrillError `usage` for a question that can't be asked; errors that say nothing about the stack */
export function askAll(swarm: Swarm, questions: readonly Question[], limit: Seconds, patience: Patience) {
  const { deadline, servers = [] } = patience;
  let hasFailure = false;
  const isStillStarting = async ({ services }: Question): Promise<boolean> => {
    if (hasFailure || !isAhead(deadline)) return false;
    const all = [...services, ...servers];
    const ends = await Promise.all(services.map(({ fullName }) => whyEnded(swarm, fullName)));
    return ends.every((end) => end === undefined) && (await findCrash(swarm, all)) === undefined;
  };
  return Promise.all(
    questions.map(async (question) => {
      const began = monotonic();
      const reply = await step(`try the expectation: ${question.claim}`, () =>
        askUntilClear(swarm, question, limit, { ...patience, isStillStarting }),
      );
      hasFailure ||= !reply.holds;
      return { question, reply, seconds: monotonic() - began };
    }),
  );
}

interface Waiting extends Patience {
  /** Is asked when the silence has lasted long enough to count. */
  readonly isStillStarting: (question: Question) => Promise<boolean>;
}

async function askUntilClear(
  swarm: Swarm,
  question: Question,
  limit: Seconds,
  { patience, silence, failure = silence, crashes, deadline, isStillStarting }: Waiting,
): Promise<Reply> {
  const { services } = question;
  const noAnswer = (error: unknown, missing: NonNullable<Reply['missing']>): Reply => ({
    holds: false,
    found: inUsersWords(reasonOf(error), services),
    missing,
    ...(isUnasked(error) && { unasked: error.hint }),
  });
  let wrong: { readonly found: string; readonly since: number } | undefined;
  let crash: typeof wrong;
  let last: Reply | undefined;
  const limits = { patience, failure, silence };
  const ask = async () => {
    let lasting = 'patience' as keyof typeof limits;
    let isSilent = false;
    const reply = await question.ask().catch((error: unknown) => {
      if (error instanceof DrillError && error.blame === 'usage') return error;
      const code = error instanceof DrillError ? error.code : '';
      // A refusal by the server is an answer.
      isSilent = code !== 'query-failed';
      if (isSilent) lasting = FAILURES.has(code) || isUnasked(error) ? 'failure' : 'silence';
      // A server that refuses the account will go on doing so.
      if (isUnasked(error) && REFUSAL.test(error.message)) lasting = 'patience';
      return noAnswer(error, 'answer');
    });
    if (reply instanceof DrillError || reply.holds) return { done: reply };
    last = reply;
    const now = monotonic();
    // Between two crashes a service runs for a moment, so that the reason for no answer keeps changing.
    const error = isSilent ? (await findCrash(swarm, services))?.message : undefined;
    if (!isSilent) crash = undefined;
    else if (error !== undefined && withoutTimes(error) !== withoutTimes(crash?.found ?? ''))
      crash = { found: error, since: now };
    if (crash && now - crash.since >= crashes)
      return { done: { holds: false, found: crash.found, missing: 'service' } as const };
    const found = isSilent ? REPLIES.noAnswer : reply.found;
    if (wrong?.found !== found) wrong = { found, since: now };
    if (now - wrong.since >= limits[lasting]) {
      if (lasting !== 'silence') return { done: reply };
      if (crash || !(await isStillStarting(question)))
        return { done: { ...reply, found: reply.found + describeOverdue(deadline) } };
    }
    const result = isSilent ? reply.found : `the last result was ${reply.found}`;
    return { notYet: crash?.found ?? result };
  };
  let missing: Reply['missing'] = 'service';
  try {
    // First, since a service that can't start says why; a question would only find that nothing answers.
    if (services.length > 0) await awaitRunning(swarm, services, { limit, patience: crashes });
    missing = 'answer';
    const reply = await waitUntil('the expected result', ask, { limit, isExact: true });
    if (reply instanceof DrillError) throw reply;
    return reply.isServerError ? await withOwnError(swarm, question, reply) : reply;
  } catch (error) {
    if (!isNotRunning(error)) throw error;
    if (last?.unasked !== undefined) return last;
    if (!last) {
      const reply = noAnswer(error, missing);
      return isWaitTimeout(error) ? { ...reply, found: reply.found + describeOverdue(deadline) } : reply;
    }
    const found = crash
      ? REPLIES.crashedWhileRetrying(limit, crash.found)
      : REPLIES.retried(limit, last.found) + describeOverdue(deadline);
    return { holds: false, found: inUsersWords(found, services), missing };
  }
}

async function withOwnError(swarm: Swarm, { services: [service] }: Question, reply: Reply): Promise<Reply> {
  const { running } = service ? await readLives(swarm, service.fullName) : {};
  const error = running && (await readLastError(running));
  return { ...reply, found: reply.found + quoteLastError(error) };
}
