// Saves the files that a container wrote outside its mounts (its writable layer) as a tar archive, where no `docker … prune` deletes them.
// `save` in rollback/functions.sh does the same for a rollback.
import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { containerName } from '../../lab/containers/volume.ts';
import type { ContainerSummary } from '../../lab/engine/api.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { ignoreNotFound, ignoreRemoved } from '../../lab/engine/errors.ts';
import { isWithin } from '../../project/mounts/project.ts';
import { count } from '../../support/count.ts';
import { labFailure, wordsOf } from '../../support/errors.ts';
import { fullDiskIn } from '../../support/program/machine-failure.ts';
import { eachEntry } from '../../support/program/tar-entries.ts';
import type { Helper } from '../machine/helper.ts';
import { dockerOn, type Machine } from '../machine/machine.ts';
import { saveFiles } from './move-data.ts';

/** Paths that no container expects to keep, and the engine's own. */
export const TRANSIENT = ['/run', '/var/run', '/tmp', '/sbin/docker-init', '/usr/sbin/docker-init'];

/** The `Kind` of a change that has deleted a path. */
const DELETED = 2;

/**
 * Returns when each container's files are in an archive, unless it has written none or no longer exists.
 * @throws DrillError `cannot-set-aside`: the containers must not be removed
 */
export async function saveLayers(
  helper: Helper,
  attempt: string,
  containers: readonly ContainerSummary[],
): Promise<void> {
  const { machine } = helper;
  const saves = containers.map((container) =>
    ignoreRemoved(machine.engine, container.Id, saveLayer(helper, attempt, container)).catch(
      (cause: unknown) => {
        throw notSaved(machine, containerName(container), cause);
      },
    ),
  );
  // A container can't start again while it is exported.
  await Promise.allSettled(saves);
  await Promise.all(saves);
}

/** An export, unlike a commit, works without the container's image. The containerd image store deletes that when a build takes over its tag. */
async function saveLayer(helper: Helper, attempt: string, container: ContainerSummary): Promise<void> {
  const { engine } = helper.machine;
  const { Id } = container;
  const changed = (await engine.containers.changes(Id))
    .filter(({ Kind }) => Kind !== DELETED)
    .map(({ Path }) => Path);
  const written = selectWritten(changed, container);
  if (written.size === 0) return;
  const tar = await engine.containers.export(Id);
  async function* input(): AsyncGenerator<Buffer> {
    // Also the transient ones: a written file may be a hard link to one of them.
    yield Buffer.from(`${changed.map((path) => `${path.split('\n')[0]}\n`).join('')}\n`);
    yield* tar;
  }
  const missing = await saveFiles(helper, attempt, containerName(container), Readable.from(input())).finally(
    // The engine locks the container until the export ends.
    () => tar.destroy(),
  );
  // An export skips unreadable files.
  let lost = 0;
  for (const path of missing) if (written.has(path) && (await hasFile(engine, Id, path))) lost++;
  if (lost > 0) throw new Error(`its export lacks ${count(lost, 'file')}`);
}

/** Leaves out the directories that only lead to a change. */
function selectWritten(changed: readonly string[], { Mounts }: ContainerSummary): Set<string> {
  const parents = new Set(changed.map((path) => posix.dirname(path)));
  const ignored = [...TRANSIENT, ...Mounts.map(({ Destination }) => Destination)];
  return new Set(changed.filter((path) => !parents.has(path) && !ignored.some((one) => isWithin(path, one))));
}

/** False for a socket, which no tar can hold, and for a file that a running task has deleted since. */
async function hasFile(engine: Engine, id: string, path: string): Promise<boolean> {
  const tar = await ignoreNotFound(engine.containers.readArchive(id, path));
  let entries = 0;
  if (tar)
    await eachEntry(tar, async () => {
      entries++;
    });
  return entries > 0;
}

function notSaved(machine: Machine, name: string, cause: unknown): Error {
  const mend =
    fullDiskIn(wordsOf(cause)) === undefined
      ? 'Check the log of the Docker engine.'
      : "Free some space on Docker's disk.";
  const byHand = `list them with \`${dockerOn(machine, 'diff', name)}\`, copy what you need with \`docker cp\`, and then remove the container with \`${dockerOn(machine, 'rm', '--force', name)}\``;
  return labFailure(`could not save the files that container ${name} wrote outside its mounts`, {
    code: 'cannot-set-aside',
    node: machine.name,
    hint: `No container was removed, and ${name} still has its files. ${mend} To save the files yourself instead, ${byHand}.`,
    cause,
  });
}
