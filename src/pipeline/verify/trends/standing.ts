// Which later losses an acceptance covers: those of a pattern with `--recurring`, and the archived folders of a wide one.
import { coversArchived, isWide } from '../../../formats/wide-acceptances.ts';
import type { Accepted, Change, Contents } from '../../../model/contents.ts';
import { matchesPattern } from './accepted.ts';
import { spanOf } from './spans.ts';

/** Returns the acceptance that covers one of tonight's losses. @param all tonight's losses @param last the backup before */
export function findStanding(
  accepted: readonly Accepted[],
  { kind, name, now: left }: Change,
  { all, last, now }: { readonly all: readonly Change[]; readonly last: Contents; readonly now: Contents },
): Accepted | undefined {
  const gone = all.filter((one) => one.kind === kind && one.now === null).map((one) => one.name);
  const ofKind = accepted.filter((one) => one.kind === kind);
  const isRecurring = (consent: Accepted): boolean => {
    const { recurring = '', ofProduction, takenAt, now: leftThen } = consent;
    const matches = (one: string): boolean =>
      matchesPattern(recurring, one) || spanOf(consent, last).includes(one);
    if (ofProduction || takenAt > now.takenAt || !matches(name)) return false;
    // A purged table may not vanish. An empty folder is not listed, so it looks as if it had.
    if (leftThen !== null || (kind === 'folders' && recurring === name))
      return left !== null || kind !== 'tables';
    if (left !== null || kind === 'flaws' || kind === 'definitions') return left === null;
    // That old partitions are dropped does not cover the loss of all of them.
    return gone.filter(matches).length === 1 || Object.keys(now.amounts[kind] ?? {}).some(matches);
  };
  return ofKind.findLast((one) =>
    isWide(one)
      ? coversArchived(one, name, { accepted: ofKind, gone, last, span: spanOf(one, last) })
      : !one.once && isRecurring(one),
  );
}
