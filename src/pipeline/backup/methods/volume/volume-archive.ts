// A volume as a tar that a helper container writes: `docker cp` with all the metadata that it drops.
import type { ArtifactReader, ArtifactWriter, Limit } from '../../../../model/method.ts';
import { step } from '../../../../support/trace.ts';
import { operatorContainerCommand } from '../../../../lab/containers/operator-command.ts';
import type { Volume, VolumeMethod } from '../../../../lab/containers/volume.ts';
import { defineVolumeMethod, NO_FLAGS, NO_SOCKETS } from './define-volume-method.ts';

const FILE = 'volume.tar.zst';
const PATH = '/data';
const FLAGS = ['--directory', PATH, '--xattrs', '--xattrs-include=*', '--acls', '--numeric-owner'];

/** Of every archive that GNU tar writes. It warns about each socket and exits with 0. */
export const TAR_LIMITS: readonly Limit[] = [NO_SOCKETS, NO_FLAGS];

/**
 * Archives a volume with GNU tar in a helper container, while services go on using it; keeps everything but sockets and
 * flags.
 *
 * If a file grows or disappears during the backup, the report lists it, and the restore does not compare it. Owners are
 * stored as numbers, because user names differ between images.
 */
export const volumeArchive = (): VolumeMethod =>
  defineVolumeMethod({
    name: 'volume archive',
    limits: [
      ...TAR_LIMITS,
      {
        sentence:
          'consistency between files: each file is copied at a different moment, and the backup fails if a file shrinks while tar is reading it',
      },
    ],
    async backup(volume, artifact, { copying }) {
      await copying(volume, () => archiveVolume(volume, artifact));
      return {};
    },
    restore: (artifact, volume, filling) => filling(() => extractArchive(artifact, volume)),
  });

/** A file that grew or vanished is no failure of tar: a restore compares what stayed the same. */
const TOLERANT = `
  messages=$(mktemp); LC_ALL=C "$0" "$@" 2>"$messages"; code=$?; cat "$messages" >&2
  if [ $code = 1 ] && ! grep -Evq ': (file changed as we read it|File removed before we read it|socket ignored)$' "$messages"; then exit 0; fi
  exit $code`;

/** Writes the tar of a volume into the artifact. @throws DrillError `tar-failed` */
export const archiveVolume = ({ node, name }: Volume, { pipeFrom }: ArtifactWriter): Promise<void> =>
  pipeFrom(FILE, {
    node,
    argv: ['sh', '-c', TOLERANT, 'tar', '--create', '--sparse', '--format=posix', ...FLAGS, '.'],
    volumes: { [name]: `${PATH}:ro` },
  });

/** Extracts that tar. @throws DrillError `tar-failed` */
export const extractArchive = (artifact: Pick<ArtifactReader, 'pipeTo'>, volume: Volume): Promise<void> =>
  extractTar(artifact, FILE, volume, PATH, FLAGS);

/**
 * Extracts a tar of the artifact with GNU tar in a container that mounts the volume at `path`.
 * @throws DrillError `tar-failed`; or what broke the tar on its way
 */
export const extractTar = (
  artifact: Pick<ArtifactReader, 'pipeTo'>,
  file: string,
  volume: Volume,
  path: string,
  flags: readonly string[],
): Promise<void> => {
  const { node, name } = volume;
  // A volume may have the setgid bit from an image, e.g. of Postgres. New folders inherit it, and tar leaves it on those with mode 700.
  const prepare = `chmod -f g-s ${path}; exec "$0" "$@"`;
  const argv = ['sh', '-c', prepare, 'tar', '--extract', '--same-owner', '--same-permissions', ...flags];
  return step(
    'extract the tar',
    () => artifact.pipeTo(file, { node, argv, volumes: { [name]: path } }),
    operatorContainerCommand(volume, { at: path, image: '<image with GNU tar>', argv, input: 'volume.tar' }),
  );
};
