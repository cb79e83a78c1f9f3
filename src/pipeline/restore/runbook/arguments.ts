// Finds the arguments that a runbook script expects from the person who starts it.
import type { SyntaxNode } from 'unbash';
import { contains, enclosing, type Located, nameOf, ShellScript } from '../../../support/shell/script.ts';
import { isPython } from '../../../support/shell/calls.ts';
import type { Runbook } from './read-runbook.ts';
import { RESTORES, type Wanted } from './typed.ts';

export interface WantedArgument extends Wanted {
  readonly isOptional: boolean;
}

/** Returns the first place where a script reads each argument, and whether it has a default. */
export function findArguments({ script: text, steps }: Pick<Runbook, 'script' | 'steps'>): WantedArgument[] {
  if (steps.length > 0) return [];
  const others = findInPython(text) ?? findInMakefile(text);
  if (others) return others.map((one, index) => ({ ...one, text: `$${index + 1}`, isOptional: false }));
  const script = new ShellScript(text);
  const found = new Map<string, WantedArgument>();
  const ofOptions = new Set<string>();
  for (const reference of referencesToArguments(script)) {
    const name = `$${reference.name}`;
    const readsOptions = reference.above.some(
      (one) => one.type === 'While' && /\$#|\$\{?1|getopts/.test(script.textOf(one.clause)),
    );
    // After the loop over the options, the same number is another argument.
    if (found.has(name) && (readsOptions || !ofOptions.delete(name))) continue;
    if (readsOptions) ofOptions.add(name);
    found.set(name, {
      line: reference.line,
      text: name,
      isOptional: readsOptions || isOptional(reference, script),
    });
  }
  return [...found.values()].sort((a, b) => a.text.localeCompare(b.text));
}

type Reference = ReturnType<ShellScript['references']>[number];

/** A function has arguments of its own, unless it gets those of the script. `set --` replaces them. */
function referencesToArguments(script: ShellScript): Reference[] {
  const atTop = script.all('Command').filter((one) => !enclosing(one, 'Function'));
  const passedOn = atTop
    .filter(({ node: { args } }) => args.length === 1 && /^"\$\{?@\}?"$/.test(args[0]?.text ?? ''))
    .map(({ node }) => nameOf(node));
  const replaces = atTop.find(
    ({ node }) =>
      nameOf(node) === 'set' &&
      node.args[0]?.text === '--' &&
      !node.args.some(({ text }) => /\$\{?[@*]/.test(text)),
  );
  return script.references().filter((one) => {
    const inFunction = enclosing(one, 'Function')?.name.value;
    const isOwn =
      inFunction === undefined
        ? one.node.pos < (replaces?.node.end ?? Infinity)
        : passedOn.includes(inFunction);
    // A here-document is mostly a usage text, or a script for another shell.
    return isOwn && /^[1-9]$/.test(one.name) && !enclosing(one, 'HereDoc');
  });
}

function isOptional(reference: Reference, script: ShellScript): boolean {
  const { node, name } = reference;
  const operation = node.type === 'ParameterExpansion' ? node.operation : undefined;
  if (operation?.type === 'Default' && /[-=]$/.test(operation.operator) && operation.operand.text !== '')
    return true;
  const [selector, condition] = [
    enclosing(reference, 'Case')?.word,
    enclosing(reference, 'AndOr')?.commands[0],
  ];
  // The second may be wanted only with a certain first.
  const dependsOnFirst =
    name !== '1' && condition !== undefined && /\$\{?1\}?"? ==? /.test(script.textOf(condition));
  return dependsOnFirst || (selector !== undefined && contains(selector, node));
}

/** Whether a script tests for this argument, and goes on if there is none. */
export function mayDoWithout({ script: text }: Pick<Runbook, 'script'>, wanted: Wanted): boolean {
  const script = new ShellScript(text);
  const number = wanted.text.slice(1);
  const all = script.references();
  const reading = all.find(({ name, line }) => name === number && line === wanted.line);
  const names = [number, reading && enclosing(reading, 'Assignment')?.name];
  const own = all.filter(({ name }) => names.includes(name));
  const test = script
    .all('Command', 'TestCommand', 'ArithmeticCommand')
    .filter(({ node }) => node.type !== 'Command' || ['[', 'test'].includes(nameOf(node)))
    .find(({ node }) => script.textOf(node).includes('$#') || own.some((one) => contains(node, one.node)));
  if (!test) return own.some(({ node }) => /^\$\{\w+:?[-=]/.test(node.text));
  const condition = conditionOf(test);
  const isAboutLack = /-z |\$#|! |\|\||= *""/.test(script.textOf(condition.whole));
  const leaves = script
    .all('Command')
    .some(
      ({ node, above }) =>
        contains(condition.branch, node) &&
        /(?:^|_)(?:exit|usage|die|fail)(?:_|$)/.test(nameOf(node)) &&
        !above.some(
          (one) =>
            ['If', 'AndOr'].includes(one.type) &&
            contains(condition.branch, one) &&
            !contains(one, test.node),
        ),
    );
  return !(isAboutLack && leaves);
}

/** Returns the list of commands that the test is part of, and what runs depending on it. */
function conditionOf(test: Located): Readonly<Record<'whole' | 'branch', SyntaxNode>> {
  const whole = enclosing(test, 'Statement') ?? test.node;
  const branching = enclosing(test, 'If', 'Elif');
  return { whole, branch: branching && contains(branching.clause, test.node) ? branching.then : whole };
}

const lineAt = (script: string, index: number): number => script.slice(0, index).split('\n').length;

/** Returns those that argparse or `sys.argv` can't do without; undefined for another language. */
function findInPython(script: string): { readonly line: number }[] | undefined {
  if (!isPython(script)) return undefined;
  const found = [
    ...script.matchAll(/\.add_argument\(\s*["']\w(?![^)]*nargs=["'][?*])|\bsys\.argv\[[1-9]\]/g),
  ];
  return found
    .filter(([text], at) => !text.startsWith('sys') || found.findIndex(([one]) => one === text) === at)
    .map(({ index }) => ({ line: lineAt(script, index) }));
}

/** Returns the target that restores, unless make begins with it; undefined for another language. */
function findInMakefile(script: string): { readonly line: number }[] | undefined {
  const targets = [...script.matchAll(/^[a-z][\w%.-]*:(?!=)/gim)];
  if (script.startsWith('#!') || targets.length === 0 || !/^\t/m.test(script)) return undefined;
  const target = targets.find(([name]) => RESTORES.test(name));
  return target && target !== targets[0] ? [{ line: lineAt(script, target.index) }] : [];
}
