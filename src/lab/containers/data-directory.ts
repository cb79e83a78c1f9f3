// The directory of a volume in which a server keeps its files: located while the server runs, filled again before it may start.
import type { Readable } from 'node:stream';
import type { ArtifactReader } from '../../model/method.ts';
import { finding } from '../../support/errors.ts';
import { step } from '../../support/trace.ts';
import { operatorContainerCommand } from './operator-command.ts';
import { definitionOf, requireRestorable } from './volume-definition.ts';
import { runAsRoot, type Volume } from './volume.ts';
import { execInTask, type ServiceTask } from './task.ts';
import { outputOrThrow } from './sidecar.ts';

/** Everything that is needed to create the directory again. Part of an artifact's metadata. */
export type DataDirectory = Awaited<ReturnType<typeof findDataDirectory>>;

/** Returns where `directory` of the service's container is stored. @throws DrillError `no-volume` when it is not on a volume */
export async function findDataDirectory(task: ServiceTask, directory: string) {
  const { Mounts, Config } = await task.node.engine.containers.inspect(task.id);
  const [mount] = Mounts.filter(
    ({ Type, Destination }) => Type === 'volume' && `${directory}/`.startsWith(`${Destination}/`),
  ).sort((a, b) => b.Destination.length - a.Destination.length);
  if (!mount?.Name)
    throw finding(`the directory ${directory} of service ${task.service} is not on a Docker volume`, {
      code: 'no-volume',
      node: task.node.name,
      hint: `The backup method that this drill uses works only with volumes. In the service's compose file, mount a named volume at ${directory}. The container currently has ${Mounts.map(({ Type, Destination }) => `a ${Type} mount at ${Destination}`).join(', ') || 'no mounts'}.`,
    });
  const inspection = await task.node.engine.volumes.inspect(mount.Name);
  requireRestorable({ node: task.node, name: mount.Name }, inspection);
  const { output } = await execInTask(task, ['stat', '-c', '%u:%g %a', directory], { code: 'no-directory' });
  const [owner = '', mode = ''] = output.trim().split(' ');
  return {
    /** The server's image. Its own programs check what was restored. */
    image: Config.Image,
    volume: mount.Name,
    ...definitionOf(inspection),
    /** Relative to the root of the volume. Empty for the root. */
    path: directory.slice(mount.Destination.length + 1),
    /** User and group as numbers: `999:999`. */
    owner,
    /** Octal. */
    mode,
  };
}

/**
 * Packs the named files below `path` into a tar and streams it to `put`.
 * @param mayGrow accepts files that grow meanwhile: the part that they had when tar read them is complete
 * @throws DrillError `tar-failed`
 */
export async function packFiles(
  volume: Volume,
  path: string,
  files: readonly string[],
  put: (tar: Readable) => Promise<void>,
  mayGrow = false,
): Promise<void> {
  const argv = ['tar', '--create', '--directory', `/volume/${path}`, '--numeric-owner', '--files-from=-'];
  const packed = await runAsRoot(volume, '/volume:ro', argv, { input: files.join('\n'), read: put });
  // The exit code for files that changed.
  if (!mayGrow || packed.exitCode !== 1) outputOrThrow('tar', volume.node, 'tar-failed', packed);
}

const EXTRACT = ['tar', '--extract', '--no-same-owner', '--same-permissions'];
/** Returns the program that writes its input into a file. */
export const writeTo = (file: string): string[] => ['dd', `of=${file}`, 'bs=1M', 'status=none'];

/**
 * Runs `argv` in the directory, fed with `content`: a tar that extracts, or a program that writes one file. Then the directory belongs to
 * the user that the server runs as. So do directories above it that were missing, and a volume that was empty; the rest may belong to
 * other programs.
 * @throws DrillError `<program>-failed`
 */
export async function fillDirectory(
  volume: Volume,
  { path, owner, mode }: Pick<DataDirectory, 'path' | 'owner' | 'mode'>,
  content: Readable,
  argv: readonly string[] = EXTRACT,
): Promise<void> {
  const script = `
    owned=$1; [ "$(ls -A /volume)" ] || owned=/volume
    until [ -e "$(dirname "$owned")" ]; do owned=$(dirname "$owned"); done
    mkdir -p "$1" && cd "$1" && owner=$2 mode=$3 && shift 3 &&
    "$@" && chown -R "$owner" "$owned" && chmod "$mode" .`;
  const shell = ['sh', '-c', script, 'sh', `/volume/${path}`, owner, mode, ...argv];
  const [program = ''] = argv;
  const filled = await runAsRoot(volume, '/volume', shell, { input: content });
  outputOrThrow(program, volume.node, `${program}-failed`, filled);
}

/** Fills the directory with a tar of the artifact, as a step. */
export const unpackInto = (
  volume: Volume,
  directory: Pick<DataDirectory, 'path' | 'owner' | 'mode'>,
  { open }: Pick<ArtifactReader, 'open'>,
  file: string,
): Promise<void> =>
  step(
    `unpack ${file}`,
    () => fillDirectory(volume, directory, open(file)),
    operatorContainerCommand(volume, {
      at: '/volume',
      image: '<image with tar>',
      argv: ['tar', '--extract', '--same-permissions', '--directory', `/volume/${directory.path}`],
      input: file,
    }),
  );
