// Compares the files of a volume with the baseline: content and all metadata, entry by entry.
import { FILE_ASPECTS, type Aspect } from '../../../../model/aspect.ts';
import { type Check, type Observation, summariseDifferences } from '../../../../model/check.ts';
import type { Policy } from '../compare/aspects.ts';
import { countData, type Described, observeTally } from '../compare/observe.ts';
import type { Tally } from '../compare/tally.ts';
import { declareLost } from '../compare/wording.ts';
import { compareEntries, TIMES } from './compare-files.ts';
import {
  type DescribedMount,
  describeFiles,
  describeWarnings,
  missingFiles,
  notRestored,
} from './describe-files.ts';
import type { EntryList } from './entry-list.ts';
import { readManifest, type FileManifest, type VolumeLocation } from './manifest.ts';

interface FilesOptions {
  /** Prefixes of paths that are not compared: the same ones as for the baseline. The check's result says how much that is. */
  readonly excluded?: readonly string[];
  /** Aspects that the method declares as lost: shown, and never a failure. */
  readonly loses?: readonly Aspect[];
  /** Skips modification times, for files that each deployment creates again. Default false. */
  readonly ignoresTimes?: boolean;
}

/**
 * Compares strictly: content, type, mode with its set-uid bits, owner, times to the nanosecond, link targets, which names are one file,
 * attributes and ACLs, and holes.
 */
export const filesMatch = (
  place: () => Promise<VolumeLocation>,
  baseline: FileManifest,
  { excluded = [], loses = [], ignoresTimes = false }: FilesOptions = {},
): Check => {
  const policy = { isStrict: true, loses, skips: ignoresTimes ? TIMES : [] };
  return {
    name: 'files match',
    required: true,
    doesNotProve: whatFilesLeaveOpen(policy),
    covers: ['volume contents'],
    async observe() {
      const volume = await place();
      return observeFiles(volume.name, baseline, await readManifest(volume, excluded), policy);
    },
  };
};

export const whatFilesLeaveOpen = ({ isStrict, loses = [], skips = [] }: Policy): string =>
  [
    ...(isStrict
      ? ['access and change times, which no archive restores', 'that written zeros are not a hole now']
      : ['timestamps, sockets, holes, and attributes of the host such as SELinux labels']),
    ...(isStrict && skips.includes('mtime') ? ['modification times'] : []),
    ...FILE_ASPECTS.filter((aspect) => loses.includes(aspect)).map(
      (aspect) => `${aspect}: declared as lost by the method`,
    ),
  ].join('; ');

/** `ifEmpty` is the advice for a mount that has nothing in it. */
type Subject = DescribedMount & { readonly ifEmpty: string };

/** @param name of the volume, for the table of restored data @param subject only the default policy needs it */
export async function observeFiles(
  name: string,
  baseline: FileManifest,
  now: FileManifest,
  policy: Policy,
  subject?: Subject,
): Promise<Observation> {
  const { tally, list, ownWrites } = await compareEntries(baseline, now, policy);
  const { aspects, mismatched } = tally;
  const isListed = policy.isStrict || list.areNamesHidden || !subject;
  const described = isListed ? listEntries(list, tally, subject) : describeMount(now, tally, subject);
  const lost = aspects
    .filter((seen) => policy.loses?.includes(seen.aspect) && seen.mismatched > 0)
    .map((seen) => `${seen.aspect} (${seen.mismatched} of ${seen.compared})`);
  const { compared, lostMetadata } = list;
  const text = summariseDifferences({ mismatched, differences: described.faults.map((one) => one.text) });
  return observeTally(tally, described, {
    // An empty volume has only its root directory.
    compared: compared > 1 ? compared : 0,
    aspects,
    data: countData(name, 'files and directories', tally.amountsOf('file', 'directory')),
    excluded: [
      ...now.excluded,
      {
        what: 'writes of swarm-drill itself after the restore, and the times of their directories',
        count: ownWrites,
      },
    ],
    summary:
      lost.length > 0
        ? `${compared} compared, all equal except what the method declares as lost: ${lost.join(', ')}`
        : undefined,
    ...(isListed && { failure: lostMetadata ? { text, advice: [declareLost(lostMetadata)] } : text }),
  });
}

/** The strict policy has no warnings, so those that there are belong to files whose names are hidden. */
const listEntries = (list: EntryList, tally: Tally, subject: Subject | undefined): Described => ({
  faults: list.describe(),
  warnings: subject
    ? describeWarnings(tally, subject.mount, ({ count }) => ({ names: [], total: count }))
    : [],
});

const describeMount = (now: FileManifest, tally: Tally, subject: Subject): Described =>
  now.entries === 1 && missingFiles(tally).length > 0
    ? { faults: [notRestored(tally, subject.mount, subject.ifEmpty)], warnings: [] }
    : describeFiles(tally, subject);
