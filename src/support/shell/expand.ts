// Expands a shell word as far as that needs no program: quotes, `~`, variables and their defaults.
import type { ParameterExpansionPart, Word, WordPart } from 'unbash';

/** A part whose value is not known: an unset variable, a command, arithmetic, or an operation such as `${NAME%.sql}`. */
export type Unexpanded = Extract<
  WordPart,
  { readonly type: `${'Simple' | 'Parameter' | 'Command' | 'Arithmetic'}Expansion` | 'ProcessSubstitution' }
>;

export interface Expansion {
  readonly lookUp: (variable: string) => string | undefined;
  /** Returns what stands for the part. */
  readonly otherwise: (part: Unexpanded) => string;
}

/** Patterns and braces stay as they are, and the result is not split at blanks. */
export function expandWord(
  { text, value, parts }: Pick<Word, 'text' | 'value' | 'parts'>,
  expansion: Expansion,
): string {
  const expanded = parts ? expandParts(parts, expansion) : value;
  const home = /^~(?:\/|$)/.test(text) ? expansion.lookUp('HOME') : undefined;
  return home === undefined ? expanded : home + expanded.slice(1);
}

const expandParts = (parts: readonly WordPart[], expansion: Expansion): string =>
  parts.map((part) => expandPart(part, expansion)).join('');

function expandPart(part: WordPart, expansion: Expansion): string {
  switch (part.type) {
    case 'Literal':
    case 'SingleQuoted':
    case 'AnsiCQuoted':
      return part.value;
    case 'DoubleQuoted':
    case 'LocaleString':
      return expandParts(part.parts, expansion);
    case 'Glob':
      return part.parts ? expandParts(part.parts, expansion) : part.value;
    case 'BraceExpansion':
      return part.parts ? `{${expandParts(part.parts, expansion)}}` : part.text;
    case 'ExtendedGlob':
      return part.text;
    case 'SimpleExpansion':
      return expansion.lookUp(part.text.slice(1)) ?? expansion.otherwise(part);
    case 'ParameterExpansion':
      return expandParameter(part, expansion) ?? expansion.otherwise(part);
    case 'CommandExpansion':
    case 'ArithmeticExpansion':
    case 'ProcessSubstitution':
      return expansion.otherwise(part);
  }
}

function expandParameter(part: ParameterExpansionPart, expansion: Expansion): string | undefined {
  const { parameter, prefix, index, operation } = part;
  if (prefix !== undefined || index !== undefined) return undefined;
  const known = expansion.lookUp(parameter);
  if (!operation) return known;
  if (operation.type !== 'Default') return undefined;
  const { operator, operand } = operation;
  const value = operator.startsWith(':') && known === '' ? undefined : known;
  if (operator.endsWith('?')) return value;
  if (operator.endsWith('+')) return value === undefined ? '' : expandWord(operand, expansion);
  return value ?? expandWord(operand, expansion);
}
