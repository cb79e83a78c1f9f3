// What the words of a script stand for at one place in it: its variables, arguments and working directory.
import { posix } from 'node:path';
import type { Assignment, CommandArgument, CommandExpansionPart, SyntaxNode, Word } from 'unbash';
import { expandWord, type Unexpanded } from './expand.ts';
import { nameOf } from './script.ts';

/** Stands for what only a run would tell. */
export const UNKNOWN = '$?';
/** In characters: each line may double a variable. */
const LONGEST_VALUE = 10_000;

export const isArgument = (name: string): boolean => /^[1-9]\d*$/.test(name);

export class Scope {
  folder: string;
  readonly values: Map<string, string>;
  /** Set once a command may have given any variable a value: `export $(cat .env)`, or `read`. */
  hasUnseen = false;
  readonly #knowsArguments: boolean;
  /** The branches that the place is in, each with the values from before it set a variable. */
  readonly #open: { readonly branch: SyntaxNode; readonly before: Map<string, string | undefined> }[] = [];

  /** @param options.knowsArguments whether `values` has all arguments, so that `"$@"` is known */
  constructor(
    folder: string,
    values: Readonly<Record<string, string>>,
    { knowsArguments }: { readonly knowsArguments: boolean },
  ) {
    this.folder = folder;
    this.values = new Map(Object.entries(values));
    this.#knowsArguments = knowsArguments;
  }

  get arguments(): string[] {
    return [...this.values].flatMap(([name, value]) => (isArgument(name) ? value : []));
  }

  set arguments(all: readonly string[]) {
    for (const name of this.values.keys()) if (isArgument(name)) this.values.delete(name);
    for (const [index, value] of all.entries()) this.values.set(String(index + 1), value);
  }

  isUnset(name: string): boolean {
    return this.#lookUp(name) === undefined && (isArgument(name) || !this.hasUnseen);
  }

  get branches(): SyntaxNode[] {
    return this.#open.map(({ branch }) => branch);
  }

  /** What a branch has changed holds only in it. A variable that had no value before keeps the new one. */
  moveTo(branches: readonly SyntaxNode[]): void {
    const differs = this.#open.findIndex(({ branch }, index) => branch !== branches[index]);
    for (const { before } of differs < 0 ? [] : this.#open.splice(differs).reverse())
      for (const [name, value] of before) if (value !== undefined) this.values.set(name, value);
    for (const branch of branches.slice(this.#open.length)) this.#open.push({ branch, before: new Map() });
  }

  set(name: string, value: string | undefined): void {
    this.#open.at(-1)?.before.getOrInsert(name, this.values.get(name));
    if (!value || value.length > LONGEST_VALUE) this.values.delete(name);
    else this.values.set(name, value);
  }

  /** Puts the selected variables back as they are now when it is disposed. */
  save(isSelected: (name: string) => boolean): Disposable {
    const saved = [...this.values].filter(([name]) => isSelected(name));
    return {
      [Symbol.dispose]: () => {
        for (const name of this.values.keys()) if (isSelected(name)) this.values.delete(name);
        for (const [name, value] of saved) this.values.set(name, value);
      },
    };
  }

  valueOf({ value }: Assignment): string {
    return value.type === 'Word'
      ? this.expand(value)
      : value.elements.map((one) => this.expand(one)).join(' ');
  }

  /** `$DC` may stand for `docker compose -f a.yml`, and so may `"${DC[@]}"`. */
  split(word: CommandArgument): string[] {
    if (word.type === 'Assignment') return [`${word.name}=${this.valueOf(word)}`];
    if (this.#knowsArguments && /^"?\$\{?@\}?"?$/.test(word.text)) return this.arguments;
    const expanded = this.expand(word);
    const [, variable] =
      /^\$\{?(\w+)[^\s"']*$/.exec(word.text) ?? /^"\$\{(\w+)\[@\]\}"$/.exec(word.text) ?? [];
    if (variable === undefined) return [expanded];
    // The name may still tell that it is Compose.
    return expanded === UNKNOWN ? [`$${variable}`] : expanded.trim().split(/\s+/);
  }

  expand(word: Pick<Word, 'text' | 'value' | 'parts'>): string {
    return expandWord(word, {
      lookUp: (name) => this.#lookUp(name),
      otherwise: (part) => this.#work(part) ?? UNKNOWN,
    });
  }

  #lookUp(name: string): string | undefined {
    if (name === 'PWD') return this.folder;
    return this.values.get(name) ?? (name === 'BASH_SOURCE' ? this.values.get('0') : undefined);
  }

  /** Knows the usual ways in which a script finds its own directory. */
  #work(part: Unexpanded): string | undefined {
    if (part.type === 'CommandExpansion') return this.#print(part);
    if (part.type !== 'ParameterExpansion' || part.prefix !== undefined) return undefined;
    const value = this.#lookUp(part.parameter);
    if (!part.operation || value === undefined) return value;
    const removed = part.operation.type === 'Remove' && part.operation.operator + part.operation.operand.text;
    if (removed === '%/') return value.replace(/\/$/, '');
    return removed === '%/*' && !value.includes('$') ? posix.dirname(value) : undefined;
  }

  #print({ script }: CommandExpansionPart): string | undefined {
    const commands = (script?.commands ?? []).flatMap(({ command }) =>
      command.type === 'AndOr' ? command.commands : command,
    );
    let { folder } = this;
    for (const command of commands) {
      if (command.type !== 'Command') return undefined;
      const [path = ''] = command.args.flatMap((one) =>
        one.type === 'Word' && !one.text.startsWith('-') ? this.expand(one) : [],
      );
      const name = nameOf(command);
      if (path.includes('$')) return undefined;
      if (name === 'dirname') return posix.dirname(path);
      if (['pwd', 'realpath', 'readlink'].includes(name)) return posix.resolve(folder, path);
      if (name !== 'cd') return undefined;
      folder = posix.resolve(folder, path);
    }
    return undefined;
  }
}
