// Writes a proposed drill file line by line, with a mark where only the user knows the value.
import { yamlLine } from '../../support/yaml.ts';
import type { Entry } from './restore-entries.ts';

export interface Todo {
  readonly line: number;
  /** The field: `restore.db`. */
  readonly where: string;
  readonly what: string;
}

export class DrillText {
  readonly todos: Todo[] = [];
  readonly #lines: string[];

  constructor(title: string) {
    this.#lines = [`# ${title}`];
  }

  add({ name, value, todo }: Entry, parent?: string): void {
    const line = yamlLine(name === undefined ? [value] : { [name]: value });
    this.#lines.push(
      `${parent === undefined ? '' : '  '}${line}${todo === undefined ? '' : ` # TODO: ${todo}`}`,
    );
    const where = [parent, name].filter((one) => one !== undefined).join('.');
    if (todo !== undefined) this.todos.push({ line: this.#lines.length, where, what: todo });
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
