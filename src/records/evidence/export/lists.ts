// Keeps the texts and lists of a printed page short, and says what was left out.
import { pluralize } from '../../../pipeline/report/view/format.ts';

export const shorten = (text: string, longest = 220): string =>
  text.length > longest ? `${text.slice(0, longest)}…` : text;

/** Returns `a, b and 3 more`. */
export function abbreviate(names: readonly string[], most: number, separator = ', '): string {
  const more = names.length - most;
  return more > 0 ? `${names.slice(0, most).join(separator)} and ${more} more` : names.join(separator);
}

export const sayMore = (more: number, noun: string): string | null =>
  more > 0 ? `The statement has ${pluralize(more, `more ${noun}`)}.` : null;

/** Returns the rows of a list of terms. */
export const toList = (texts: Readonly<Record<string, string | null | undefined>>) =>
  Object.entries(texts).map(([term, text]) => ({ term, text: text ?? 'not stated' }));
