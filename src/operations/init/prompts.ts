// Finds the questions that a runbook asks at the terminal, and the answers that it compares with.
import type { Command } from 'unbash';
import { contains, enclosing, type Located, nameOf, ShellScript } from '../../support/shell/script.ts';

/** So many lines after a question are searched for the use of its answer. */
const NEAR = 5;

/** Returns for each question what people have to type; undefined if the script takes anything. */
export function findPrompts(text: string): (string | undefined)[] {
  const script = new ShellScript(text);
  return script.all('Command', 'Select').flatMap(({ node, ...place }) => {
    if (node.type === 'Select') return ['1'];
    return nameOf(node) === 'read' && readsTerminal({ node, ...place })
      ? [expectedOf({ node, ...place }, script)]
      : [];
  });
}

/** `while read`, and a `read` with its input from a file or a pipe, ask nobody. */
function readsTerminal(read: Located<Command>): boolean {
  const loop = enclosing(read, 'While');
  const isPiped = read.above.some(
    (one) => one.type === 'Pipeline' && one.commands.slice(1).some((part) => contains(part, read.node)),
  );
  const isFromFile = read.node.redirects.some(
    (one) => one.operator.startsWith('<') && !(one.type === 'Redirect' && one.target?.value === '/dev/tty'),
  );
  return !isPiped && !isFromFile && !(loop && contains(loop.clause, read.node));
}

function variableOf({ args }: Command): string {
  const words = args.map(({ text }) => text);
  const named = words.findLast(
    (word, at) => /^[a-z_]\w*$/i.test(word) && !/^-\w*[adinNptu]$/.test(words[at - 1] ?? ''),
  );
  return named ?? 'REPLY';
}

/** Finds `[ "$sure" = yes ]` and `[[ $REPLY =~ ^[Yy]$ ]]`. */
function expectedOf(read: Located<Command>, script: ShellScript): string | undefined {
  const variable = variableOf(read.node);
  const uses = script
    .references()
    .filter(
      ({ name, node, line }) => name === variable && node.pos > read.node.pos && line <= read.lastLine + NEAR,
    );
  const [compared] = uses.flatMap((use) => /^["']?\^?[[(]?([\w-]+)/.exec(comparedWith(use) ?? '')?.[1] ?? []);
  // Of a class such as [Yy], one letter will do.
  if (compared !== undefined) return /^(?:Yy|yY)$/.test(compared) ? 'y' : compared;
  const selects = (use: Located): boolean => {
    const word = enclosing(use, 'Case')?.word;
    return word !== undefined && contains(word, use.node);
  };
  // A path, or the name of a file: nobody can guess it.
  return uses.every(selects) ? undefined : 'TODO-answer';
}

const COMPARES = /^(?:!=|==?|=~)$/;

function comparedWith(use: Located): string | undefined {
  const test = enclosing(use, 'TestBinary', 'Command');
  if (test?.type !== 'Command') return test && COMPARES.test(test.operator) ? test.right.text : undefined;
  const at = test.args.findIndex((word) => contains(word, use.node));
  return ['[', 'test'].includes(nameOf(test)) && COMPARES.test(test.args[at + 1]?.text ?? '')
    ? test.args[at + 2]?.text
    : undefined;
}
