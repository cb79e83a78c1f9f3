// What `docker cp -a` does: the engine's archive call, on a container that mounts the volume and never runs.
import type { Engine } from '../../../../lab/engine/engine.ts';
import { createTool } from '../../../../lab/tool-container.ts';
import type { ArtifactWriter } from '../../../../model/method.ts';
import { seconds } from '../../../../support/clock.ts';
import { DrillError, finding } from '../../../../support/errors.ts';
import { currentSignal, step, operatorCommand } from '../../../../support/trace.ts';
import { withCleanup } from '../../../../support/with-cleanup.ts';
import { withVolumeUnused } from '../../../../lab/containers/stop-services.ts';
import type { Volume, VolumeMethod } from '../../../../lab/containers/volume.ts';
import { defineVolumeMethod, CONCURRENT_WRITES, NO_FLAGS, NO_SOCKETS } from './define-volume-method.ts';
import { verifyWholeTar } from '../../../../support/program/whole-tar.ts';

const FILE = 'volume.tar.zst';
const PATH = '/data';

export interface DockerCpOptions {
  /** Stops every service that uses the volume while it is copied. Default false. */
  readonly whileStopped?: boolean;
}

/**
 * Copies a volume with the engine's archive call, as `docker cp -a` does.
 *
 * If a file shrinks while it is read, `docker cp` exits with code 0 and leaves a truncated archive, which this method
 * detects. It can't detect a file that grew or disappeared, unless `whileStopped` prevents that.
 *
 * By hand, mount the volume at /data in a container that you never start. Back up with `docker cp -a holder:/data -`,
 * and restore with `docker cp -a - holder:/`. With `holder:/data/.`, the root directory loses its owner, mode and time.
 *
 * With `whileStopped`, the services are scaled back up even after a failure or Ctrl-C, but not if swarm-drill is
 * killed. Scaling is an update, so a later `docker service rollback` undoes it instead of your previous update.
 * The backup fails with:
 * - `not-pausable` for a global service, a running job, or a service with an unfinished update;
 * - `volume-in-use` if another container uses the volume;
 * - `not-resumed` if a service is not back within two minutes.
 */
export const dockerCp = ({ whileStopped = false }: DockerCpOptions = {}): VolumeMethod =>
  defineVolumeMethod({
    name: whileStopped ? 'docker cp, while stopped' : 'docker cp',
    limits: [
      {
        sentence: 'extended attributes (except file capabilities) and ACLs',
        loses: ['extended attributes', 'ACLs'],
      },
      { sentence: 'holes in sparse files: they are restored as zeros', loses: ['sparse files'] },
      { sentence: 'fractions of a second in file times', loses: ['mtime below a second'] },
      {
        sentence: 'file times before 1970 or after 2262: they are restored as 1970',
        loses: ['mtime before 1970', 'mtime after 2262'],
      },
      NO_SOCKETS,
      NO_FLAGS,
      ...(whileStopped ? [] : [CONCURRENT_WRITES]),
    ],

    async backup(volume, artifact, { copying }) {
      const copy = (): Promise<void> => copying(volume, () => copyVolume(volume, artifact));
      return { stopped: whileStopped ? await withVolumeUnused(volume, copy) : (await copy(), []) };
    },

    restore: (artifact, volume, filling) =>
      filling(() =>
        step(
          'docker cp',
          () =>
            withHolder(volume, async ({ containers }, holder) => {
              const tar = verifyWholeTar(artifact.open(FILE), 'the artifact');
              // Put next to the directory, not into it: only then does the directory itself get its owner, mode and time.
              await containers
                .writeArchive(holder, '/', tar, { keepOwners: true })
                .finally(() => tar.destroy());
            }),
          operatorCommand(
            volume.node,
            `docker cp -a - "$(docker create -v ${volume.name}:${PATH} <image> true)":/ <volume.tar`,
          ),
        ),
      ),
  });

const copyVolume = (volume: Volume, { put }: ArtifactWriter): Promise<void> =>
  withHolder(volume, async ({ containers }, holder) => {
    const read = await containers.readArchive(holder, PATH);
    // The engine keeps the container until the call has ended.
    await put(FILE, verifyWholeTar(read, `volume ${volume.name}`)).finally(() => read.destroy());
  });

/** Runs `body` with a container for the archive call to read. It is created and never started; any image would do. */
async function withHolder(
  { swarm, node, name }: Volume,
  body: (engine: Engine, holder: string) => Promise<void>,
): Promise<void> {
  const tool = { image: swarm.imageOf('tools'), argv: ['true'], volumes: { [name]: PATH } };
  // With a user in numbers, the engine refuses to keep the owners: it looks for them in the image's passwd.
  const holder = await createTool(node.engine, tool, { User: '' });
  const copied = (): Promise<void> =>
    body(node.engine, holder).catch((cause: unknown) => {
      currentSignal().throwIfAborted();
      if (cause instanceof DrillError) throw cause;
      throw finding(`docker cp: the engine could not copy the volume ${name}`, {
        code: 'copy-failed',
        command: 'docker cp -a',
        node: node.name,
        cause,
      });
    });
  await withCleanup(copied, () => node.engine.containers.remove(holder), {
    code: 'helper-left',
    limit: seconds(30),
  });
}
