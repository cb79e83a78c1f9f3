// Which commands a run leaves out because a variable has no value: `if [ -n "$BUCKET" ]; then aws s3 cp …; fi`.
import type { SyntaxNode, Word } from 'unbash';
import type { Scope } from './scope.ts';
import { contains, type Located, nameOf } from './script.ts';

export function needsUnset({ node, above }: Located, scope: Scope): boolean {
  const isUnset = ({ text }: Word): boolean => {
    const [, name] = /^"?\$\{?(\w+)(?::?-)?\}?"?$/.exec(text) ?? [];
    const isOfLoop = above.some((one) => one.type === 'For' && one.name.value === name);
    return name !== undefined && !isOfLoop && scope.isUnset(name);
  };
  return above
    .flatMap((outer) => conditionsOf(outer, node))
    .flatMap(mustHaveValue)
    .some(isUnset);
}

/** Returns what has to succeed before the inner node runs. */
function conditionsOf(outer: SyntaxNode, inner: SyntaxNode): readonly SyntaxNode[] {
  if (outer.type === 'If' || outer.type === 'Elif')
    return contains(outer.then, inner) ? outer.clause.commands.slice(-1).map(({ command }) => command) : [];
  if (outer.type !== 'AndOr') return [];
  const at = outer.commands.findIndex((one) => contains(one, inner));
  return outer.operators.slice(0, at).includes('||') ? [] : outer.commands.slice(0, at);
}

/** Returns the words of its tests with `-n`. */
function mustHaveValue(test: SyntaxNode): Word[] {
  switch (test.type) {
    case 'AndOr':
      return test.operators.includes('||') ? [] : test.commands.flatMap(mustHaveValue);
    case 'TestCommand':
      return mustHaveValue(test.expression);
    case 'TestLogical':
      return test.operator === '&&' ? test.operands.flatMap(mustHaveValue) : [];
    case 'TestUnary':
      return test.operator === '-n' ? [test.operand] : [];
    case 'Command': {
      const [option, word, end] = test.args;
      const isTest = /^(?:\[|test)$/.test(nameOf(test)) && option?.text === '-n';
      return isTest && word?.type === 'Word' && (end?.text ?? ']') === ']' ? [word] : [];
    }
    default:
      return [];
  }
}
