// Which commands of a script a run may leave out, and which it does leave out: `if [ -n "$BUCKET" ]; then aws s3 cp …; fi`.
import type { Case, CaseItem, SyntaxNode, Word } from 'unbash';
import type { Scope } from './scope.ts';
import { contains, enclosing, type Located, nameOf } from './script.ts';

/** Returns the parts of the script around it that may not run, the outermost first. */
export function branchesOf({ node, above }: Located): SyntaxNode[] {
  const isBranch = (inner: SyntaxNode, outer: SyntaxNode | undefined): boolean => {
    if (outer?.type === 'If') return inner !== outer.clause;
    if (outer?.type !== 'AndOr') return ['CaseItem', 'While', 'For', 'Function'].includes(inner.type);
    const before = outer.commands.slice(0, (outer.commands as readonly SyntaxNode[]).indexOf(inner));
    // After `gzip "$FILE" &&`, a run goes on unless it fails.
    return before.some((one, index) => outer.operators[index] === '||' || isTest(one));
  };
  return [node, ...above].filter((one, index) => isBranch(one, above[index])).reverse();
}

const isTest = (node: SyntaxNode): boolean =>
  node.type === 'TestCommand' || (node.type === 'Command' && /^(?:\[|test)$/.test(nameOf(node)));

/** Whether it needs a variable that has no value, or another argument or word of its loop. */
export function isLeftOut(located: Located, scope: Scope): boolean {
  const { node, above } = located;
  const tests = above.flatMap((outer) => conditionsOf(outer, node));
  const [choice, item] = [enclosing(located, 'Case'), enclosing(located, 'CaseItem')];
  return (
    tests.flatMap((test) => wordsTested(test, '-n')).some((word) => isUnset(word, located, scope)) ||
    (choice !== undefined && item !== undefined && selectsAnother(choice, item, located, scope))
  );
}

/** Whether it is the `return` of `[ -z "$BUCKET" ] && return` or its like, and the variable has no value. */
export function returnsEarly(located: Located, scope: Scope): boolean {
  const { node, above } = located;
  if (node.type !== 'Command' || nameOf(node) !== 'return') return false;
  const guard = enclosing(located, 'AndOr', 'If');
  if (!guard || branchesOf(located).filter(({ type }) => type !== 'Function').length !== 1) return false;
  const isOtherwise = guard.type === 'AndOr' && guard.operators.join() === '||';
  const tests = isOtherwise ? guard.commands.slice(0, 1) : conditionsOf(guard, node);
  const words = tests.flatMap((test) => (isTest(test) ? wordsTested(test, isOtherwise ? '-n' : '-z') : []));
  return tests.length === 1 && words.length === 1 && words.every((word) => isUnset(word, { above }, scope));
}

const variableIn = ({ text }: Word): string | undefined => /^"?\$\{?(\w+)(?::?-)?\}?"?$/.exec(text)?.[1];

const isOfLoop = (name: string, { above }: Pick<Located, 'above'>): boolean =>
  above.some((one) => one.type === 'For' && one.name.value === name);

function isUnset(word: Word, located: Pick<Located, 'above'>, scope: Scope): boolean {
  const name = variableIn(word);
  return name !== undefined && !isOfLoop(name, located) && scope.isUnset(name);
}

/** Any other variable may get another value in a branch. */
function selectsAnother(choice: Case, item: CaseItem, located: Located, scope: Scope): boolean {
  const [, name = ''] = /^"?\$\{?(\w+)/.exec(choice.word.text) ?? [];
  const value = scope.expand(choice.word);
  if (!(/^\d$/.test(name) || isOfLoop(name, located)) || value.includes('$')) return false;
  const matches = ({ pattern }: CaseItem): boolean => pattern.some((one) => one.value === value);
  const isLiteral = item.pattern.every((one) => /^[\w.-]*$/.test(one.value));
  return !matches(item) && (isLiteral || choice.items.slice(0, choice.items.indexOf(item)).some(matches));
}

/** Returns what has to succeed before the inner node runs. */
function conditionsOf(outer: SyntaxNode, inner: SyntaxNode): readonly SyntaxNode[] {
  if (outer.type === 'If' || outer.type === 'Elif')
    return contains(outer.then, inner) ? outer.clause.commands.slice(-1).map(({ command }) => command) : [];
  if (outer.type !== 'AndOr') return [];
  const at = outer.commands.findIndex((one) => contains(one, inner));
  return outer.operators.slice(0, at).includes('||') ? [] : outer.commands.slice(0, at);
}

/** Returns the words that have to pass this test for the node to succeed. */
function wordsTested(test: SyntaxNode, operator: '-n' | '-z'): Word[] {
  const inner = (one: SyntaxNode): Word[] => wordsTested(one, operator);
  switch (test.type) {
    case 'AndOr':
      return test.operators.includes('||') ? [] : test.commands.flatMap(inner);
    case 'TestCommand':
      return inner(test.expression);
    case 'TestLogical':
      return test.operator === '&&' && operator === '-n' ? test.operands.flatMap(inner) : [];
    case 'TestUnary':
      return test.operator === operator ? [test.operand] : [];
    case 'Command': {
      const [option, word, end] = test.args;
      const isPlain = isTest(test) && option?.text === operator && (end?.text ?? ']') === ']';
      return isPlain && word?.type === 'Word' ? [word] : [];
    }
    default:
      return [];
  }
}
