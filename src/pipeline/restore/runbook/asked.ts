// What the text of a script says of an exit code: whether the script asks for it, or the command tells something with it.
import type { SyntaxNode } from 'unbash';
import { contains, enclosing, type Located, nameOf, ShellScript } from '../../../support/shell/script.ts';

/** These end with 1 when they find nothing, a difference, or the number 0. */
const TELLS = /^[\s("]*(?:sudo\s+)?(?:(?:[efz]?grep|diff|cmp|expr|let|test|pgrep)\s|\[|\(\()/;

export const tellsWithCode = (command: string, exitCode: number): boolean =>
  exitCode === 1 && TELLS.test(command);

/** Answers questions about a line of a script, by its number as bash reports it. */
export class ScriptText {
  readonly #lines: readonly string[];
  readonly #script: ShellScript;
  readonly #commands: readonly Located[];
  readonly #afterPipes: readonly Located[];
  /** The lines whose command or pipeline goes on in the next line. */
  readonly #continued = new Set<number>();

  /** @param lines of a script; of a page, only its commands */
  constructor(lines: readonly string[]) {
    this.#lines = lines;
    this.#script = new ShellScript(lines.join('\n'));
    this.#commands = this.#script.all('Command', 'TestCommand', 'ArithmeticCommand');
    const located = new Map<SyntaxNode, Located>(this.#script.nodes.map((one) => [one.node, one]));
    this.#afterPipes = this.#script
      .all('Pipeline')
      .flatMap(({ node }) => node.commands.slice(1).flatMap((one) => located.get(one) ?? []));
    const join = (first = 0, last = 0): void => {
      for (let line = first; line < last; line++) this.#continued.add(line);
    };
    for (const { line, lastLine } of this.#commands) join(line, lastLine);
    for (const { node } of this.#script.all('Pipeline', 'AndOr')) {
      const parts = node.commands.map((one) => located.get(one));
      for (const [index, next] of parts.slice(1).entries()) join(parts[index]?.lastLine, next?.line);
    }
  }

  /** Returns the command that the line is a part of, with the lines that continue it, and the number of the line after them. */
  whole(line: number): { readonly text: string; readonly first: number; readonly next: number } {
    let [first, last] = [line, line];
    while (this.#continued.has(first - 1)) first--;
    while (this.#continued.has(last)) last++;
    return { text: this.#lines.slice(first - 1, last).join('\n'), first, next: last + 1 };
  }

  #within<T extends Located>(line: number, all: readonly T[]): T[] {
    const { first, next } = this.whole(line);
    return all.filter((one) => first <= one.line && one.line < next);
  }

  /** Whether it is a condition, is negated, or has a `||`. */
  isAsked(line: number): boolean {
    return this.#within(line, this.#commands).some(({ node, above }) => {
      const end = above.findIndex(({ type }) => type === 'Statement');
      const block = enclosing({ above }, 'If', 'Elif', 'While');
      return (
        (block !== undefined && contains(block.clause, node)) || above.slice(0, end).some(expectsFailure)
      );
    });
  }

  /** Whether it or the next command looks at the exit code. @param isOfPart of a pipe: `$?` has only that of the last */
  isRead(line: number, isOfPart: boolean): boolean {
    const { first, next } = this.whole(line);
    const following = this.#lines.findIndex((one, index) => index >= next - 1 && one.trim() !== '') + 1;
    const reads = (name: string): boolean => name === 'PIPESTATUS' || (name === '?' && !isOfPart);
    const isNear = (one: Located): boolean => first <= one.line && one.line <= Math.max(next - 1, following);
    const inArithmetic = this.#script.all('ArithmeticWord').filter(isNear);
    return (
      inArithmetic.some(({ node }) => reads(/^\$?\{?(\?|\w+)/.exec(node.value)?.[1] ?? '')) ||
      this.#script
        .references()
        // A trap reads it later, and to print it is not to ask for it.
        .some(
          (one) =>
            isNear(one) &&
            reads(one.name) &&
            !/^(?:trap|echo|printf)$/.test(nameOf(enclosing(one, 'Command'))),
        )
    );
  }

  /** Whether a `|` stands before the command. */
  continuesPipe(line: number, command: string): boolean {
    const [word = ''] = command.split(' ');
    return this.#within(line, this.#afterPipes).some(({ node }) =>
      this.#script.textOf(node).startsWith(word),
    );
  }

  /** Returns the line of the `until` or `while` that a `sleep` waits for; for any other line, that one. */
  waitingFor(line: number): number {
    const command = this.#script.all('Command').find((one) => one.line === line);
    const loop =
      command && nameOf(command.node) === 'sleep'
        ? enclosing(command, 'While', 'For', 'ArithmeticFor', 'Select')
        : undefined;
    return this.#script.all('While').find(({ node }) => node === loop)?.line ?? line;
  }

  /** Whether no command follows it in its function, or in the script. */
  isLast(line: number, isInFunction: boolean): boolean {
    const { next } = this.whole(line);
    const [own] = this.#within(line, this.#commands);
    const scope = isInFunction && own ? enclosing(own, 'Function') : undefined;
    return !this.#commands.some((one) => one.line >= next && (!scope || contains(scope, one.node)));
  }
}

const expectsFailure = (node: SyntaxNode): boolean =>
  (node.type === 'AndOr' && node.operators.includes('||')) ||
  (node.type === 'Pipeline' && node.prefixes.some(({ type }) => type === 'Negation'));
