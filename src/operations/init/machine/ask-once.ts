// Asks once for the whole machine what several projects have in common.
import { count } from '../../../support/count.ts';
import type { Answers, Ask, Question, Topic } from '../choices.ts';

export interface OpenQuestion {
  /** Of the drill. */
  readonly name: string;
  readonly question: Question;
}

export interface SharedQuestion {
  readonly topic: Topic;
  readonly cases: readonly OpenQuestion[];
}

/** Returns the topics that have more than one question, in the order of their first. */
export const findShared = (open: readonly OpenQuestion[]): SharedQuestion[] =>
  [...Map.groupBy(open, ({ question }) => question.topic?.key).values()].flatMap((cases) => {
    const topic = cases[0]?.question.topic;
    return topic && cases.length > 1 ? { topic, cases } : [];
  });

const EACH = 'ask for each';

/** Records the answer in `answers`, unless each case is to be asked by itself. */
export async function askOnce({ topic, cases }: SharedQuestion, ask: Ask, answers: Answers): Promise<void> {
  const answer = await ask({
    about: `${count(cases.length, 'line')} of ${count(new Set(cases.map(({ name }) => name)).size, 'drill')}`,
    what: topic.what,
    details: cases.map(({ name, question }) => `${name}: ${question.about}`),
    candidates: [],
    otherwise: [...topic.answers, { value: EACH }],
  });
  if (answer !== EACH) answers.set(topic.key, answer);
}
