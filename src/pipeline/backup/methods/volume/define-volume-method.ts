// A method that backs up one volume. All of them record the volume's definition and contents, and compare both after a restore.
import type { ContainerSummary, VolumeInspection } from '../../../../lab/engine/api.ts';
import type { ArtifactMetadata, ArtifactReader, ArtifactWriter, Limit } from '../../../../model/method.ts';
import { restoreIntoEmptyVolume } from '../../../../lab/containers/empty-volume.ts';
import { compareContents, recordContents } from '../../../../lab/containers/volume-contents.ts';
import { refuseRunningDatabase } from './running-database.ts';
import { definitionOf, type VolumeDefinition } from '../../../../lab/containers/volume-definition.ts';
import { requireFilledVolume, type Volume, type VolumeMethod } from '../../../../lab/containers/volume.ts';
import { defineMethod, lostAspects } from '../define.ts';

/** Metadata of every artifact of a volume, with what the method adds. */
export type VolumeMetadata<Own> = VolumeDefinition & {
  readonly volume: string;
  readonly changing: number;
} & Own;

export interface VolumeMethodDefinition<Own extends ArtifactMetadata> {
  readonly name: string;
  readonly limits: readonly Limit[];
  /** What has to be true before the volume is inspected. @throws DrillError with blame `finding` */
  readonly preflight?: (volume: Volume) => Promise<void>;
  /**
   * @param copying runs what copies `source`, the volume or a snapshot of it; must be called once. `willStop` returns whether `copy` stops
   * a container before it reads the files.
   */
  readonly backup: (
    volume: Volume,
    artifact: ArtifactWriter,
    context: {
      readonly inspection: VolumeInspection;
      readonly copying: (
        source: Volume,
        copy: () => Promise<void>,
        willStop?: (user: ContainerSummary) => boolean,
      ) => Promise<void>;
    },
  ) => Promise<Own>;
  /** @param filling creates the volume as it was, or with another definition, runs what fills it, and compares it; must be called once */
  readonly restore: (
    artifact: ArtifactReader<VolumeMetadata<Own>>,
    volume: Volume,
    filling: (fill: () => Promise<unknown>, other?: Partial<VolumeDefinition>) => Promise<void>,
  ) => Promise<void>;
}

export function defineVolumeMethod<Own extends ArtifactMetadata>({
  name,
  limits,
  preflight,
  backup,
  restore,
}: VolumeMethodDefinition<Own>): VolumeMethod {
  const loses = lostAspects(limits);
  return defineMethod({
    name,
    limits,
    comparesMeanwhile: true,

    async backup(volume: Volume, artifact) {
      await preflight?.(volume);
      const inspection = await requireFilledVolume(volume);
      let recorded: Awaited<ReturnType<typeof recordContents>> | undefined;
      const own = await backup(volume, artifact, {
        inspection,
        copying: async (source, copy, willStop) => {
          await refuseRunningDatabase(source, willStop);
          recorded = await recordContents(source, artifact, loses, copy);
        },
      });
      if (!recorded) throw new Error(`${name}: the backup recorded no contents`);
      return { volume: volume.name, ...definitionOf(inspection), ...recorded, ...own };
    },

    restore: (artifact: ArtifactReader<VolumeMetadata<Own>>, volume: Volume) =>
      restore(artifact, volume, (fill, other) =>
        restoreIntoEmptyVolume(volume, { ...artifact.metadata, ...other }, async () => {
          const filled = fill();
          // None may still write when the volume is emptied. What is wrong with the artifact explains what the others say.
          const same = compareContents(volume, artifact, { loses, filled });
          const all = [Promise.resolve(artifact.compared), filled, same];
          for (const one of await Promise.allSettled(all)) if (one.status === 'rejected') throw one.reason;
        }),
      ),
  });
}

export const CONCURRENT_WRITES: Limit = {
  sentence: 'consistency between files: files that change during the backup come from different moments',
};

/** What a copy loses that has names, contents, owners, modes and times. */
export const PLAIN_FILES: readonly Limit[] = [
  { sentence: 'hard links: each name becomes a separate file', loses: ['hard links'] },
  {
    sentence: 'ACLs and extended attributes (including file capabilities)',
    loses: ['extended attributes', 'file capabilities', 'ACLs'],
  },
  { sentence: 'holes in sparse files: they are restored as zeros', loses: ['sparse files'] },
];
export const NO_FLAGS: Limit = {
  sentence: 'file attributes set with chattr, e.g. no-dump and immutable',
  loses: ['file flags', 'immutable files'],
};

export const NO_SOCKETS: Limit = { sentence: 'sockets', loses: ['sockets'] };

/** Loses no aspect: the bytes are the same. */
export const ZEROS_AS_HOLES: Limit = {
  sentence: 'the allocation of zero-filled blocks: long runs of zeros are restored as sparse holes',
};

/** Of restic and borg. */
export const REPOSITORY_LIMITS: readonly Limit[] = [CONCURRENT_WRITES, ZEROS_AS_HOLES, NO_SOCKETS];
