// A finding is data: a code, a subject and parameters. The `wording.ts` of a check's folder turns them into a sentence and its advice.
import { z } from 'zod';
import type { Fact } from './fact.ts';

/** A sentence for people, in the parts that views show separately. */
export const Message = z.object({
  text: z.string(),
  cause: z.string().optional().describe('a possible cause'),
  advice: z.array(z.string()).optional().describe('what to do, line by line'),
});
export type Message = Fact<typeof Message>;

/** The value of a parameter. A string is published only if the sentence or its advice shows it. */
export type Value = string | number | boolean | null | undefined | readonly Value[] | Params;
export interface Params {
  readonly [name: string]: Value;
}

export interface Finding extends Message {
  /** Stays when the sentence is reworded: users alert on it. */
  readonly code: string;
  /** What it is about, such as a service or a volume. Default: the subject of its check. */
  readonly subject?: string | undefined;
  readonly params: Params;
}

/** A finding as a report has it. */
export const Reason = z.object({
  code: z.string().describe('stays when the text is reworded; finding-codes.yml lists all codes'),
  subject: z.string().optional().describe('what it is about, such as a service or a volume'),
  params: z
    .record(z.string(), z.unknown())
    .describe('the values in the text; … in place of one that the text hides'),
  is: z
    .enum(['fault', 'doubt', 'remark', 'not-checked'])
    .describe('a fault fails the check, a doubt leaves it unproven, and a remark decides nothing'),
  ...Message.shape,
});
export type Reason = Finding & { readonly is: z.infer<typeof Reason>['is'] };

/** One line, or several if the terminal is to break it. */
export type Advice = string | readonly string[];

/** What a wording makes of the parameters of one code. */
export type Sentence =
  | string
  | { readonly text: string; readonly cause?: string | undefined; readonly advice?: Advice | undefined };

export type Wording = Readonly<Record<string, (params: never) => Sentence>>;

/** The parameters of a code. One that is called `subject` becomes the subject of the finding. */
export type ParamsOf<Word> = Word extends (...params: infer Given) => Sentence ? Given : never;

export interface FindingMaker<Table extends Wording> {
  <Code extends keyof Table & string>(code: Code, ...params: ParamsOf<Table[Code]>): Finding;
  readonly wording: Table;
}

/** Returns the function with which the checks of a folder make their findings: `found('volume-empty', { subject })`. */
export function defineFindings<Table extends Wording>(wording: Table): FindingMaker<Table> {
  const make = (code: string, given: Params = {}): Finding => {
    const { subject, ...params } = given;
    const word = wording[code] as (params: Params) => Sentence;
    return { code, ...(typeof subject === 'string' && { subject }), params, ...toMessage(word(given)) };
  };
  return Object.assign(make, { wording }) as FindingMaker<Table>;
}

export function toMessage(sentence: Sentence): Message {
  if (typeof sentence === 'string') return { text: sentence };
  const { text, cause, advice } = sentence;
  const message = cause === undefined ? { text } : { text: withoutPeriod(text), cause };
  return advice === undefined ? message : withAdvice(message, advice);
}

const withoutPeriod = (text: string): string => text.replace(/\.$/, '');

/** If the message already has advice, this continues its last line. */
export function withAdvice<T extends Message>(message: T, advice: Advice): T {
  const { text, cause, advice: before = [] } = message;
  const [first = '', ...rest] = [advice].flat();
  const last = before.at(-1);
  if (last !== undefined)
    return { ...message, advice: [...before.slice(0, -1), `${withoutPeriod(last)}. ${first}`, ...rest] };
  const ending = cause === undefined ? { text: withoutPeriod(text) } : { cause: withoutPeriod(cause) };
  return { ...message, ...ending, advice: [first, ...rest] };
}

/** Journals, JUnit and notifications have the parts of a message in one text, with these between them. */
export const BEFORE_CAUSE = '. Possible cause: ';
export const BEFORE_ADVICE = '. What to do: ';

/** Returns the text with its cause. */
export const statementOf = ({ text, cause }: Message): string =>
  cause === undefined ? text : text + BEFORE_CAUSE + cause;

/** Returns the advice as one line. */
export const adviceOf = ({ advice }: Pick<Message, 'advice'>): string | undefined => advice?.join(' ');

export const wholeOf = (message: Message): string =>
  message.advice ? `${statementOf(message)}${BEFORE_ADVICE}${adviceOf(message)}` : statementOf(message);

/** Returns one message: all statements, then each advice once. */
export function joinMessages(messages: readonly Message[]): Message {
  const [only] = messages;
  if (only && messages.length === 1) return partsOf(only);
  const advices = new Map(messages.flatMap(({ advice }) => (advice ? [[advice.join(' '), advice]] : [])));
  return [...advices.values()].reduce<Message>(withAdvice, { text: messages.map(statementOf).join('; ') });
}

/** Leaves out all else that a finding has. */
export const partsOf = ({ text, cause, advice }: Message): Message => ({
  text,
  ...(cause !== undefined && { cause }),
  ...(advice && { advice }),
});

/** Returns the value with each of its strings changed. */
export function mapStrings<T>(value: T, change: (text: string) => string): T {
  if (typeof value === 'string') return change(value) as T;
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map((one: unknown) => mapStrings(one, change)) as T;
  return Object.fromEntries(Object.entries(value).map(([name, one]) => [name, mapStrings(one, change)])) as T;
}

/** Changes the words of a finding, and its subject and parameters with them. */
export function rewordReason({ code, is, ...words }: Reason, reword: (text: string) => string): Reason {
  return { code, is, ...mapStrings(words, reword) };
}

/** Sentences are redacted before they are made. So a string that the sentence does not show may be a secret, and becomes `…`. */
export function redactParams<T extends Finding>(finding: T): T {
  const whole = wholeOf(finding);
  const redact = (text: string): string => (whole.includes(text) ? text : '…');
  const { subject, params } = finding;
  return {
    ...finding,
    ...(subject !== undefined && { subject: redact(subject) }),
    params: mapStrings(params, redact),
  };
}
