// Writes a proposed drill file line by line, with a mark where only the user knows the value.
import { yamlLine } from '../../support/yaml.ts';
import { isFields } from '../../project/compose/raw.ts';
import { isOptionalField, PLACEHOLDER } from '../../project/drill-file/placeholders.ts';
import { type Choice, type Choices, describeQuestion, type Question, type Topic } from './choices.ts';

/** A line of the drill file: a field, or an entry of one. */
export interface Entry {
  /** Undefined in a list. */
  readonly name?: string;
  readonly value: unknown;
  /** What only the user knows. The value has a placeholder then, which a drill refuses. */
  readonly todo?: string | Question | readonly (string | Question | undefined)[] | undefined;
  /** A line above it. */
  readonly comment?: string | undefined;
  /** Of an entry of `restore`: how many objects its backup lists. */
  readonly number?: number | undefined;
}

export interface Todo {
  readonly line: number;
  /** The field: `restore.db`. */
  readonly where: string;
  readonly what: string;
  /** Set if the drill runs without it. */
  readonly isOptional?: true;
  readonly topic?: Topic;
}

/** Returns `restore["./old media"]` for `restore../old media`, which can't be read. */
export const readableField = (field: string): string =>
  field.replace(/\b(restore|allow|copies)\.(\.{0,2}\/.*)$/, '$1["$2"]');

/** Names in a backup may have line ends, which would end a comment, and the codes of a terminal. */
export const inOneLine = (text: string): string => text.replaceAll(/[\p{Cc}\u2028\u2029]/gu, '?');

export class DrillText {
  readonly todos: Todo[] = [];
  /** Those that are open, in the order of their lines. */
  readonly questions: Question[] = [];
  readonly #lines: string[];
  readonly #choices: Choices;

  constructor(title: string, choices: Choices) {
    this.#lines = [`# ${inOneLine(title)}`];
    this.#choices = choices;
  }

  add(entry: Entry, parent?: string): void {
    const indent = parent === undefined ? '' : '  ';
    const where = [parent, entry.name].filter((one) => one !== undefined).join('.');
    const { name, value, todo, comment } = this.#withAnswers(entry, where);
    const open = [todo].flat().filter((one) => one !== undefined);
    this.questions.push(...open.filter((one) => typeof one !== 'string'));
    const what = inOneLine(
      [...new Set(open.map((one) => (typeof one === 'string' ? one : describeQuestion(one))))].join('; '),
    );
    if (comment !== undefined) this.#lines.push(`${indent}# ${inOneLine(comment)}`);
    const line = yamlLine(name === undefined ? [value] : { [name]: value });
    this.#lines.push(`${indent}${line}${what && ` # TODO: ${what}`}`);
    const [topic] = open.flatMap((one) => (typeof one === 'string' ? [] : (one.topic ?? [])));
    const more = { ...(isOptionalField(parent) && { isOptional: true as const }), ...(topic && { topic }) };
    if (what) this.todos.push({ line: this.#lines.length, where: readableField(where), what, ...more });
  }

  /** Where `todo` is only a text, each placeholder of the line is a question without candidates. */
  #withAnswers(entry: Entry, where: string): Entry {
    const { name, todo: what } = entry;
    if (typeof what !== 'string') return entry;
    const asked: Choice[] = [];
    const fill = (text: string, field: string): string =>
      text.replaceAll(PLACEHOLDER, (placeholder) => {
        const about = text === placeholder ? field : `${field} (${placeholder} in ${text})`;
        const choice = this.#choices.choose({ about, what, placeholder });
        asked.push(choice);
        return choice.value;
      });
    const fillAll = (value: unknown, field: string): unknown => {
      if (Array.isArray(value)) return value.map((one, index) => fillAll(one, `${field}.${index + 1}`));
      if (!isFields(value)) return typeof value === 'string' ? fill(value, field) : value;
      return Object.fromEntries(
        Object.entries(value).map(([key, one]) => [fill(key, field), fillAll(one, `${field}.${key}`)]),
      );
    };
    const filled = {
      ...entry,
      ...(name !== undefined && { name: fill(name, `the name of ${where}`) }),
      value: fillAll(entry.value, where),
    };
    return asked.length === 0 ? entry : { ...filled, todo: asked.map(({ todo }) => todo) };
  }

  /** Adds a line as a comment. */
  addAlternative({ name = '', value }: Entry, when: string): void {
    this.#lines.push(`# ${yamlLine({ [name]: value })} # ${when}`);
  }

  addAll(parent: string, entries: readonly Entry[]): void {
    if (entries.length > 0) this.#lines.push(`${parent}:`);
    for (const entry of entries) this.add(entry, parent);
  }

  toString(): string {
    return `${this.#lines.join('\n')}\n`;
  }
}
