// Describes how much of a backup the partial restores have covered, for checks, reports, `status` and evidence.
import { type PartFact, RECENT_DAYS } from '../model/part.ts';
import { formatSeconds } from '../support/clock.ts';
import { count } from '../support/count.ts';
import { formatShare, formatSize } from '../support/size.ts';

export const shareOf = ({ recent, all }: Pick<PartFact, 'recent' | 'all'>): number =>
  Math.min(all.bytes === 0 ? 1 : recent.bytes / all.bytes, recent.files < all.files ? 0.999 : 1);

export const describeShare = (fact: PartFact): string =>
  `${formatShare(shareOf(fact))} of ${formatSize(fact.all.bytes)} restored within ${RECENT_DAYS} days`;

export const describePart = (fact: PartFact): string =>
  `${count(fact.restored.files, 'file')} with ${formatSize(fact.restored.bytes)}; ${describeShare(fact)}`;

const FOLDERS: Readonly<Record<string, string>> = {
  '.': 'the top-level directory',
  '*': 'other directories',
};

/** Empty if each file was restored. */
export const listNever = ({ never }: PartFact): string[] =>
  never.map(({ folder, files, bytes, isWhole }) => {
    const name = Object.hasOwn(FOLDERS, folder) ? FOLDERS[folder] : `the directory ${folder}/`;
    return `${isWhole && folder !== '.' ? 'all of' : `${count(files, 'file')} in`} ${name} (${formatSize(bytes)})`;
  });

export const describeEstimate = ({ estimate }: PartFact): string | undefined =>
  estimate ? `${estimate.isLowerBound ? 'at least' : 'about'} ${formatSeconds(estimate.seconds)}` : undefined;

export const describeTooLarge = ({ tooLarge = 0 }: PartFact): string | undefined =>
  tooLarge === 0
    ? undefined
    : `${count(tooLarge, 'file')} would not fit into any part: raise \`part\`, or name ${tooLarge === 1 ? 'it' : 'them'} in \`always\``;

/** Returns the share, what was never restored, and the estimate, in one line. */
export function describeProgress(fact: PartFact): string {
  const [never, estimate] = [listNever(fact), describeEstimate(fact)];
  return [
    `the restore target "${fact.of}" has ${formatSize(fact.all.bytes)}, and each run restores only a part of it`,
    `In the ${RECENT_DAYS} days up to the last run, the runs together restored ${formatShare(shareOf(fact))} of the data`,
    never.length === 0
      ? 'Each file has been restored at least once'
      : `Not yet restored by any run: ${never.join(', ')}`,
    describeTooLarge(fact),
    estimate && `A full restore would take ${estimate}`,
  ]
    .filter(Boolean)
    .join('. ');
}
