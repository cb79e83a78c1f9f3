// Expectations of a drill that restores only a part: an answer may need a file that is absent, and files are counted in the list of the store.
import { matches, partsOf } from '../../../sources/find.ts';
import type { StoredFile } from '../../../sources/store.ts';
import type { Expectation } from '../../../project/drill-file/definition.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import type { Question } from './question.ts';

/** A database needs nothing but its own backup. Any other service may get its answer from one that has the files. */
export function withAbsentFiles(
  question: Question,
  expectation: Expectation,
  stored: readonly StoredTarget[],
): Question {
  const lacking = stored.filter(({ part }) => part?.lacksFiles).map(({ target }) => target);
  if (lacking.length === 0 || 'sql' in expectation || 'count' in expectation) return question;
  const isIndependent = (service: string): boolean =>
    stored.some(({ target }) => target.kind !== 'files' && target.service.fullName === service) &&
    !lacking.some(({ services }) => services.includes(service));
  if (question.services.every(({ fullName }) => isIndependent(fullName))) return question;
  return { ...question, mayNeed: lacking.map(({ name }) => name) };
}

/** Counts as the program in a volume does. @returns also the newest time, in seconds since 1970 */
export function countListed(files: Iterable<StoredFile>, pattern: string): [count: string, newest: string] {
  const wanted = partsOf(pattern);
  const isMatch = (parts: readonly string[], [first, ...rest]: readonly string[]): boolean => {
    if (first === undefined) return parts.length === 0;
    if (first === '**')
      return isMatch(parts, rest) || (parts.length > 0 && isMatch(parts.slice(1), [first, ...rest]));
    // The letter in front lets a pattern match hidden files, too.
    return parts.length > 0 && matches(`x${first}`, `x${parts[0]}`) && isMatch(parts.slice(1), rest);
  };
  let [count, newest] = [0, 0];
  for (const { path, bytes, changedAt } of files) {
    if (bytes === 0 || !isMatch(path.split('/'), wanted)) continue;
    count += 1;
    newest = Math.max(newest, changedAt);
  }
  return [String(count), count === 0 ? '' : String(newest / 1000)];
}
