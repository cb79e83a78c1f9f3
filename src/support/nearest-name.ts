// Finds the name that was probably meant, for "Did you mean".
import leven from 'leven';
import { quoteNames } from './quote-names.ts';

/** Returns the first known name that starts with `word`, else the nearest one; undefined when none is similar. */
export function nearestName(word: string, known: readonly string[]): string | undefined {
  const prefixed = word && known.find((candidate) => candidate.startsWith(word.toLowerCase()));
  if (prefixed) return prefixed;
  const editsTo = (candidate: string): number =>
    isMixedUp(word, candidate) ? 1 : leven(word.toLowerCase(), candidate.toLowerCase());
  return known
    .filter((candidate) => editsTo(candidate) <= Math.max(word.length, candidate.length) / 2)
    .sort((a, b) => editsTo(a) - editsTo(b))[0];
}

/** Returns the hint for an unknown name: the name that was probably meant, then the others. @param known not empty */
export function suggestNames(word: string, known: readonly string[]): string {
  const meant = nearestName(word, known);
  const others = [...new Set(known)].filter((name) => name !== meant);
  if (meant === undefined)
    return `Use ${others.length === 1 ? 'the name' : 'one of these names:'} ${quoteNames(others)}.`;
  return `Did you mean "${meant}"?${others.length === 0 ? '' : ` Other valid names: ${quoteNames(others)}.`}`;
}

/** `wbe` for `web`. */
const isMixedUp = (one: string, other: string): boolean => lettersOf(one) === lettersOf(other);
const lettersOf = (word: string): string => [...word.toLowerCase()].toSorted().join('');
