// Reads a finding of which only the whole text was stored: in the ledger, or by a check without codes.
import { BEFORE_ADVICE, BEFORE_CAUSE, type Message } from './finding.ts';

export function readStoredText(whole: string): Message {
  const [statement, advice] = cut(whole, BEFORE_ADVICE);
  const [text, cause] = cut(statement, BEFORE_CAUSE);
  return {
    text,
    ...(cause !== undefined && { cause }),
    ...(advice !== undefined && { advice: linesOf(advice) }),
  };
}

function cut(whole: string, separator: string): [before: string, after?: string] {
  const at = whole.lastIndexOf(separator);
  return at < 0 ? [whole] : [whole.slice(0, at), whole.slice(at + separator.length)];
}

/** Breaks an advice before each of its cases, and before a line to copy into the drill file. */
const linesOf = (advice: string): string[] =>
  advice
    .replace(/: (- \{ .* \})$/, ':\0$1')
    .replace(/: \(a\) (.*) \(b\) /, ':\0(a) $1\0(b) ')
    .split('\0');
