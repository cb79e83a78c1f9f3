// Notes in the history which directories an accepted pattern or series includes, while their names are known.
import { isWide, listSeries } from '../../../formats/wide-acceptances.ts';
import type { Accepted, Contents } from '../../../model/contents.ts';
import { isDirectoryId, knowDirectory, storedDirectory } from '../../../support/redaction/directory-name.ts';
import { matchesPattern } from './accepted.ts';

const keyOfSpan = ({ recurring, name }: Accepted): string => knowDirectory(recurring ?? name);

/** Returns the directories of a backup that the pattern or series of an acceptance was found to include, while their names were known. */
export const spanOf = (one: Accepted, { spans }: Contents): readonly string[] =>
  spans?.[keyOfSpan(one)] ?? [];

/** A later drill may know only the id of a directory that has vanished, and no pattern matches an id. */
export function withSpans(night: Contents, accepted: readonly Accepted[]): Contents {
  const names = Object.keys(night.amounts.folders ?? {});
  const spans = accepted.flatMap((one) => {
    const { kind, recurring = '' } = one;
    if (kind !== 'folders' && kind !== 'bytes') return [];
    const before = spanOf(one, night);
    const all = isWide(one)
      ? listSeries(one.name, names, before)
      : names.filter(
          (name) => before.includes(name) || (recurring.includes('*') && matchesPattern(recurring, name)),
        );
    return all.some((name) => isDirectoryId(storedDirectory(name))) ? [[keyOfSpan(one), all] as const] : [];
  });
  return spans.length === 0 ? night : { ...night, spans: { ...night.spans, ...Object.fromEntries(spans) } };
}
