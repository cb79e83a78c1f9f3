// Compares the files of a volume with the baseline: content and all metadata, entry by entry.
import { FILE_ASPECTS, type Aspect } from '../../../../model/aspect.ts';
import type { Check } from '../../../../model/check.ts';
import { comparedWithFixtures } from '../../../../model/data.ts';
import { compareFiles } from './compare-files.ts';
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
 * Compares content, type, mode with its set-uid bits, owner, times to the nanosecond, link targets, which names are one file,
 * attributes and ACLs, and holes.
 */
export const filesMatch = (
  place: () => Promise<VolumeLocation>,
  baseline: FileManifest,
  { excluded = [], loses = [], ignoresTimes = false }: FilesOptions = {},
): Check => ({
  name: 'files match',
  required: true,
  doesNotProve: [
    'access and change times, which no archive restores',
    'that written zeros are not a hole now',
    ...(ignoresTimes ? ['modification times'] : []),
    ...FILE_ASPECTS.filter((aspect) => loses.includes(aspect)).map(
      (aspect) => `${aspect}: declared as lost by the method`,
    ),
  ].join('; '),
  covers: ['volume contents'],
  async observe() {
    const volume = await place();
    const now = await readManifest(volume, excluded);
    const { compared, mismatched, missing, differences, aspects, ownWrites } = await compareFiles(
      baseline,
      now,
      {
        loses,
        ignoresTimes,
      },
    );
    const lost = aspects
      .filter((seen) => loses.includes(seen.aspect) && seen.mismatched > 0)
      .map((seen) => `${seen.aspect} (${seen.mismatched} of ${seen.compared})`);
    return {
      // An empty volume has only its root directory.
      compared: compared > 1 ? compared : 0,
      mismatched,
      differences,
      aspects,
      data: comparedWithFixtures(volume.name, 'files and directories', {
        restored: Math.max(0, baseline.entries - 1 - missing),
        expected: Math.max(0, baseline.entries - 1),
      }),
      excluded: [
        ...now.excluded,
        {
          what: 'writes of swarm-drill itself after the restore, and the times of their directories',
          count: ownWrites,
        },
      ],
      ...(mismatched === 0 &&
        lost.length > 0 && {
          detail: `${compared} compared, all equal except what the method declares as lost: ${lost.join(', ')}`,
        }),
    };
  },
});
