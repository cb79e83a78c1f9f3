// Saves the files that a container wrote outside its mounts (its writable layer) as an image, before the container is removed.
// `save` in rollback/functions.sh does the same for a rollback.
import { posix } from 'node:path';
import type { Readable } from 'node:stream';
import { containerName } from '../../../lab/containers/volume.ts';
import type { ContainerSummary, LayerChange } from '../../../lab/engine/api.ts';
import type { Engine } from '../../../lab/engine/engine.ts';
import { ignoreNotFound, ignoreRemoved } from '../../../lab/engine/errors.ts';
import { createTool, removeTool } from '../../../lab/tool-container.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { count } from '../../../support/count.ts';
import { labFailure, wordsOf } from '../../../support/errors.ts';
import { fullDiskIn } from '../../../support/program/machine-failure.ts';
import { eachEntry } from '../../../support/program/tar-entries.ts';
import { sha256 } from '../../../support/sha256.ts';
import { dockerOn, type Machine } from '../machine/machine.ts';

/** The repository of the images with the writable layers of removed containers. */
export const LAYERS = 'swarm-drill-aside';

/** Paths that no container expects to keep, and the engine's own. */
export const TRANSIENT = ['/run', '/var/run', '/tmp', '/sbin/docker-init', '/usr/sbin/docker-init'];

/** The `Kind` of a change that has deleted a path. */
const DELETED = 2;

/** A tag has at most 128 characters. */
const LONGEST_NAME = 90;

/** A longer name ends in its hash, because the names of replicas differ only at the end. */
function layerImageOf(container: string, attempt: string): string {
  const hash = `-${sha256(container).slice(0, 12)}`;
  const name =
    container.length > LONGEST_NAME ? container.slice(0, LONGEST_NAME - hash.length) + hash : container;
  return `${LAYERS}:${name}-${attempt}`;
}

/** Returns the tag of the image in which an attempt saved a container. Up to 0.3.0, a long name was only truncated. */
export const findLayerImage = (
  tags: readonly string[],
  container: string,
  attempt: string,
): string | undefined =>
  [container, container.slice(0, LONGEST_NAME)]
    .map((name) => layerImageOf(name, attempt))
    .find((image) => tags.includes(image));

/**
 * Returns when each container's files are in an image, unless it has written none or no longer exists.
 * @throws DrillError `cannot-set-aside`: the containers must not be removed
 */
export async function saveLayers(
  machine: Machine,
  attempt: string,
  containers: readonly ContainerSummary[],
): Promise<void> {
  const { engine } = machine;
  const saves = containers.map(async (container) => {
    const name = containerName(container);
    try {
      await ignoreRemoved(engine, container.Id, saveLayer(engine, container, layerImageOf(name, attempt)));
    } catch (cause) {
      throw notSaved(machine, name, cause);
    }
  });
  // The report must not list an image that is still unfinished.
  await Promise.allSettled(saves);
  await Promise.all(saves);
}

async function saveLayer(engine: Engine, container: ContainerSummary, image: string): Promise<void> {
  const written = await listWritten(engine, container);
  if (written.length === 0) return;
  try {
    await engine.containers.commit(container.Id, image);
    await engine.images.inspect(image);
  } catch (error) {
    // An export needs more space than a commit.
    if (isDiskFull(error)) throw error;
    // A commit needs the container's image. The containerd image store deletes that when a build or pull takes over its tag.
    await saveExport(engine, container.Id, image, written);
  }
}

/** Leaves out the directories that only lead to a change. */
async function listWritten(engine: Engine, { Id, Mounts }: ContainerSummary): Promise<LayerChange[]> {
  const changes = await engine.containers.changes(Id);
  const parents = new Set(changes.map(({ Path }) => posix.dirname(Path)));
  const ignored = [...TRANSIENT, ...Mounts.map(({ Destination }) => Destination)];
  return changes.filter(({ Path }) => !parents.has(Path) && !ignored.some((one) => isWithin(Path, one)));
}

/** Saves the whole file system, and reads it back: an export skips unreadable files, and an import accepts even an empty stream. */
async function saveExport(
  engine: Engine,
  id: string,
  image: string,
  written: readonly LayerChange[],
): Promise<void> {
  const tar = await engine.containers.export(id);
  try {
    await engine.images.import(image, tar);
    const saved = await listImage(engine, image);
    let lost = 0;
    for (const { Path, Kind } of written)
      if (Kind !== DELETED && !saved.has(Path) && (await hasFile(engine, id, Path))) lost++;
    if (lost > 0) throw new Error(`its export lacks ${count(lost, 'file')}`);
  } catch (error) {
    // The engine locks the container until the export ends.
    tar.destroy();
    await ignoreNotFound(engine.images.remove(image));
    throw error;
  }
}

async function listImage(engine: Engine, image: string): Promise<Set<string>> {
  const id = await createTool(engine, { image, argv: ['true'] });
  try {
    return await listPaths(await engine.containers.export(id));
  } finally {
    await removeTool(engine, id);
  }
}

/** False for a socket, which no tar can hold, and for a file that a running task has deleted since. */
async function hasFile(engine: Engine, id: string, path: string): Promise<boolean> {
  const tar = await ignoreNotFound(engine.containers.readArchive(id, path));
  return tar !== undefined && (await listPaths(tar)).size > 0;
}

async function listPaths(tar: Readable): Promise<Set<string>> {
  const paths = new Set<string>();
  await eachEntry(tar, async ({ name }) => void paths.add(posix.resolve('/', name)));
  return paths;
}

const isDiskFull = (error: unknown): boolean => fullDiskIn(wordsOf(error)) !== undefined;

function notSaved(machine: Machine, name: string, cause: unknown): Error {
  const mend = isDiskFull(cause)
    ? "Free some space on Docker's disk, but do not prune containers: that would delete these files."
    : 'Check the log of the Docker engine.';
  const byHand = `list them with \`${dockerOn(machine, 'diff', name)}\`, copy what you need with \`docker cp\`, and then remove the container with \`${dockerOn(machine, 'rm', '--force', name)}\``;
  return labFailure(`could not save the files that container ${name} wrote outside its mounts`, {
    code: 'cannot-set-aside',
    node: machine.name,
    hint: `No container was removed, and ${name} still has its files. ${mend} To save the files yourself instead, ${byHand}.`,
    cause,
  });
}
