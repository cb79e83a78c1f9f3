// The one rule of `init`: it chooses only if the evidence leaves one candidate. Otherwise it asks, or writes the question as a TODO.
import type { Candidate, Candidates } from '../../pipeline/locate/search/candidates.ts';
import { formatRoughly } from '../../support/size.ts';

export interface Question {
  /** The field of the drill that it fills: `restore.db`. No two questions have the same. */
  readonly about: string;
  readonly what: string;
  /** The likely ones first. People may type something else. */
  readonly candidates: readonly Candidate[];
  /** Whether anything speaks for the first candidate. Only then may a terminal preselect it. */
  readonly hasEvidence?: boolean;
  /** Answers that change the line, and are no value for it. `inFile` is how a TODO names one, if `what` does not. */
  readonly otherwise?: readonly (Candidate & { readonly inFile?: string })[];
  readonly topic?: Topic | undefined;
  /** Lines that are shown above it. */
  readonly details?: readonly string[];
}

/** What many projects of one machine have in common. One answer settles all questions of a topic. */
export interface Topic {
  readonly key: string;
  readonly what: string;
  readonly answers: readonly Candidate[];
}

/** Asks a person. @returns undefined to leave the question as a TODO */
export type Ask = (question: Question) => Promise<string | undefined>;

export interface Choice {
  /** The placeholder while the question is open. */
  readonly value: string;
  readonly todo?: Question | undefined;
}

/** Undefined for a question that was left as a TODO. */
export type Answers = Map<string, string | undefined>;

interface Scope {
  /** By the key of their topic. */
  readonly ofMachine?: Answers;
  readonly own?: Answers;
  /** Tells the questions of several projects in one drill apart. */
  readonly prefix?: string;
}

export class Choices {
  readonly #ask: Ask | undefined;
  readonly #scope: Required<Scope>;

  /** @param ask undefined if nobody can be asked */
  constructor(ask?: Ask, { ofMachine = new Map(), own = new Map(), prefix = '' }: Scope = {}) {
    this.#ask = ask;
    this.#scope = { ofMachine, own, prefix };
  }

  /** Returns the same answers, for one of the projects in a drill. */
  within(project: string): Choices {
    return new Choices(this.#ask, { ...this.#scope, prefix: `${project}: ` });
  }

  /** @param placeholder `TODO-path`: no drill starts with it */
  choose(
    { placeholder, ...question }: Omit<Question, 'candidates'> & { readonly placeholder: string },
    { fitting, others = [], isPartial }: Candidates = { fitting: [] },
  ): Choice {
    const value =
      this.answerTo(question.about, question.topic) ??
      (fitting.length === 1 && !isPartial ? fitting[0]?.value : undefined);
    if (value !== undefined) return { value };
    const candidates = [
      ...fitting,
      ...others.filter((one) => !fitting.some((own) => own.value === one.value)),
    ];
    const about = this.#scope.prefix + question.about;
    return { value: placeholder, todo: { ...question, about, candidates, hasEvidence: fitting.length > 0 } };
  }

  answerTo(about: string, topic?: Topic): string | undefined {
    const { own, ofMachine, prefix } = this.#scope;
    return own.get(prefix + about) ?? (topic && ofMachine.get(topic.key));
  }

  /** Whether nobody has answered it, or has left it for later. */
  isUnasked({ about, topic }: Question): boolean {
    return !this.#scope.own.has(about) && !(topic && this.#scope.ofMachine.has(topic.key));
  }

  /** Asks the first open question of a proposal, and proposes again: an answer may settle other questions, or raise new ones. */
  async settle<T extends { readonly questions: readonly Question[] }>(propose: () => Promise<T>): Promise<T> {
    for (;;) {
      const proposal = await propose();
      const question = proposal.questions.find((one) => this.isUnasked(one));
      if (!question || !this.#ask) return proposal;
      this.#scope.own.set(question.about, await this.#ask(question));
    }
  }
}

/** Returns `12 MB, 451 files, 2026-12-20`; empty if nothing is known. */
export const detailsOf = ({ bytes, note, changedAt }: Candidate): string =>
  [
    bytes !== undefined && formatRoughly(bytes),
    note,
    changedAt && new Date(changedAt).toISOString().slice(0, 10),
  ]
    .filter(Boolean)
    .join(', ');

const MOST_IN_A_LINE = 8;

/** Returns the text of a TODO. */
export function describeQuestion({ what: asked, candidates, otherwise = [] }: Question): string {
  const what = [asked, ...otherwise.flatMap(({ inFile }) => inFile ?? [])].join('; or ');
  const listed = candidates
    .slice(0, MOST_IN_A_LINE)
    .map((one) => (detailsOf(one) ? `${one.value} (${detailsOf(one)})` : one.value));
  const more = candidates.length > listed.length ? `, and ${candidates.length - listed.length} more` : '';
  return listed.length === 0 ? what : `${what}. Candidates: ${listed.join(', ')}${more}`;
}
