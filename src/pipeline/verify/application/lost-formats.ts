// Finds files whose format an earlier drill recognised, and this one does not: ransomware leaves such files.
import { singularOf } from '../../../support/count.ts';
import { FEW } from '../trends/series.ts';
import type { Finding, Past, Usual } from './findings.ts';
import type { FormatSample, FormatsRead, TrackedFile } from './formats/read-formats.ts';
import { found } from './wording/files.ts';

export interface SampledFolder {
  readonly name: string;
  /** Whether only a part was restored. A file that is absent may then still be in the backup. */
  readonly isPart?: boolean;
  readonly read: Pick<FormatsRead, 'sample' | 'tracked'>;
}

/** What the history has of one folder. A finding freezes it, except for `lost` and `replaced`. */
interface Baseline {
  /** Ids of files that were recognised. */
  readonly tracked: readonly string[];
  /** Estimated numbers of files. */
  readonly recognised: number;
  readonly random: number;
  /** The finding that nobody has accepted yet. */
  readonly lost: readonly string[];
  readonly replaced: number;
}

const keyOf = (folder: string): string => `formats of ${folder}`;

/** Reads `<recognised>;<random>;<replaced>;<tracked ids>;<lost ids>`. The first drill finds none. */
export function readBaseline(usual: Usual, folder: string): Baseline {
  const [recognised = 0, random = 0, replaced = 0, tracked, lost] = usual[keyOf(folder)]?.split(';') ?? [];
  const ids = (text = ''): string[] => text.match(/[\da-f]{16}/g) ?? [];
  return {
    recognised: Number(recognised),
    random: Number(random),
    replaced: Number(replaced),
    tracked: ids(tracked),
    lost: ids(lost),
  };
}

const writeBaseline = ({ recognised, random, replaced, tracked, lost }: Baseline): string =>
  [recognised, random, replaced, tracked.join(' '), lost.join(' ')].join(';');

export const hasLostFormat = ({ state }: TrackedFile): boolean =>
  state !== 'recognised' && state !== 'unknown';

/** A cache may store an error page as a picture, and a deleted file may leave a binary sidecar behind. */
const TOLERATED = { files: 2, share: 0.03 };

export function judgeLostFormats(
  folder: SampledFolder,
  past: Omit<Past, 'conclude'>,
): { readonly thing: string; readonly finding: Finding | undefined; readonly usual: Usual } {
  const { name, isPart = false, read } = folder;
  const thing = keyOf(name);
  const before = readBaseline(past.usual, name);
  const seen = before.tracked.filter((id) => id in read.tracked || (isPart && before.lost.includes(id)));
  const lost = seen.filter((id) => !read.tracked[id] || hasLostFormat(read.tracked[id]));
  const replaced = countReplaced(folder, before);
  const isLost =
    lost.some((id) => read.tracked[id]?.state === 'random' || before.lost.includes(id)) ||
    lost.length >
      Math.min(before.tracked.length - 1, Math.max(TOLERATED.files, seen.length * TOLERATED.share));
  const unsettled: Finding =
    replaced > lost.length
      ? {
          thing,
          is: 'fault',
          number: replaced,
          coveredBy: Math.floor(replaced * 0.9),
          ...found('files-replaced-by-random-bytes', {
            subject: name,
            replacedFiles: replaced,
            earlierFiles: before.recognised,
          }),
        }
      : {
          thing,
          is: isLost || replaced > 0 ? 'fault' : 'remark',
          number: lost.length,
          ...found('file-format-lost', { subject: name, lostFiles: lost.length, sampledFiles: seen.length }),
        };
  const finding = unsettled.number === 0 ? undefined : past.settle(unsettled);
  const next = finding?.is === 'fault' ? { ...before, lost, replaced } : nextBaseline(folder, before, lost);
  return { thing, finding, usual: { [thing]: writeBaseline(next) } };
}

const estimate = ({ recognised, random, weight }: FormatSample): Pick<Baseline, 'recognised' | 'random'> => ({
  recognised: Math.round(recognised * weight),
  random: Math.round(random * weight),
});

/** Fewer files may be chance: where all were counted, and in a sample. */
const SIGNIFICANT = { counted: 5, sampled: 20 };

/**
 * Files with entirely new names cannot be tracked. They count if most recognised files are gone, and as many random ones have appeared
 * in a folder that had few. Deleting alone or adding alone gives 0.
 */
function countReplaced({ isPart, read: { sample } }: SampledFolder, before: Baseline): number {
  // Each part has other directories, so their numbers cannot be compared.
  if (isPart) return 0;
  const now = estimate(sample);
  // New uploads must not hide an open finding.
  const gone = Math.max(before.replaced, before.recognised - now.recognised);
  const replaced = Math.min(gone, now.random - before.random);
  const least = sample.weight > 1 ? SIGNIFICANT.sampled * sample.weight : SIGNIFICANT.counted;
  return replaced >= least && replaced > Math.max(before.recognised / 2, before.random) ? replaced : 0;
}

/** The history keeps the ids of 60 nights, at 17 bytes each. */
const TRACKED = { whole: 250, eachPart: 32, allParts: 1000 };

function nextBaseline({ isPart, read }: SampledFolder, before: Baseline, lost: readonly string[]): Baseline {
  const { ids } = read.sample;
  const ofOtherParts = before.tracked.filter((id) => !(id in read.tracked) && !lost.includes(id));
  const tracked = isPart
    ? [...ids.slice(0, TRACKED.eachPart), ...ofOtherParts].sort().slice(0, TRACKED.allParts)
    : ids.slice(0, TRACKED.whole);
  return { ...estimate(read.sample), tracked, lost: [], replaced: 0 };
}

/** What `accept` calls them, if they are most files of a kind, and if they are some. */
export const unreadableIn = (folder: string) => ({
  most: `unknown formats of ${folder}`,
  some: `misnamed files of ${folder}`,
});

/**
 * Names each kind of which more than a few files lack the format of their extension. Ransomware leaves such files, but so do applications
 * that encrypt uploads. There, an acceptance covers new uploads too: `judgeLostFormats` still watches the readable files.
 */
export const findUnreadableKinds = ({ name, read: { sample } }: SampledFolder): Finding[] =>
  Object.entries(sample.named).flatMap(([kind, { all, unrecognised, random }]) => {
    const isMost = unrecognised * 2 > all;
    // A stray file among many good ones says nothing about the folder.
    const tolerated = isMost
      ? Math.min(TOLERATED.files, sample.recognised * TOLERATED.share)
      : Math.max(TOLERATED.files, all * TOLERATED.share);
    if (unrecognised <= tolerated) return [];
    return {
      ...(isMost ? { thing: unreadableIn(name).most, coveredBy: 1 } : { thing: unreadableIn(name).some }),
      is: random > 0 || unrecognised > FEW ? 'doubt' : 'remark',
      number: unrecognised,
      ...found('file-format-unrecognised', {
        subject: name,
        kind: singularOf(kind),
        unrecognisedFiles: unrecognised,
        files: all,
        isSample: sample.weight > 1,
      }),
    };
  });
