// Creates the volumes, folders and files that the services need and a machine lacks. What is there stays as it is.
import { statSync } from 'node:fs';
import { posix } from 'node:path';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { ownerOf } from '../../pipeline/deploy/folder-owners.ts';
import { listFiles, tarOfFiles } from '../../pipeline/deploy/host-files.ts';
import { servicesOf } from '../../pipeline/deploy/session.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import type { Machine } from '../machine/machine.ts';
import { hasPath, runScript } from '../machine/run-script.ts';
import type { RestoreRequest } from '../plan/request.ts';
import type { Place } from '../plan/places.ts';

export async function createVolume({ engine }: Machine, { volume }: Place): Promise<void> {
  if (volume && !(await ignoreNotFound(engine.volumes.inspect(volume.Name))))
    await engine.volumes.create(volume);
}

/** @param node the same machine */
export async function createPlaces(
  request: RestoreRequest,
  machine: Machine,
  node: Node,
  places: readonly Place[],
): Promise<void> {
  const ofProject = places
    .filter(({ role }) => role === 'project')
    .sort((a, b) => a.source.length - b.source.length);
  // First: a folder of the project may have others in it.
  for (const { source } of ofProject)
    if (!(await hasPath(machine, source))) await copyFromHere(request, machine, source);
  await Promise.all(
    places.map(async (place) => {
      const { source, role, isFile } = place;
      await createVolume(machine, place);
      if (!source.startsWith('/') || isFile || role === 'project' || role === 'host') return;
      if (role === 'data' || !(await hasPath(machine, source)))
        await createFolder(request, machine, node, source);
    }),
  );
}

/** The engine makes a folder for root. */
const GIVE =
  '[ -z "$1" ] || [ "$(stat --format=%u /place)" != 0 ] || [ -n "$(ls -A /place)" ] || chown "$1" /place';

/** As in a drill, an empty folder belongs to the user that its service runs as. */
async function createFolder(
  request: RestoreRequest,
  machine: Machine,
  node: Node,
  path: string,
): Promise<void> {
  const writers = servicesOf(request).filter(({ mounts }) =>
    mounts.some(({ source, readOnly }) => source === path && !readOnly),
  );
  const owners = await Promise.all(writers.map((service) => ownerOf(node, service)));
  await runScript(machine, {
    purpose: `create ${path}`,
    text: GIVE,
    args: [owners.findLast(Boolean) ?? ''],
    writes: { '/place': path },
  });
}

/** The last file of the tar: one that a killed process has cut between two files looks whole. */
const END = '.swarm-drill-end';

/** It gets its name when it is whole. */
const COPY = `cd /parent
part=$(mktemp --directory .swarm-drill-XXXXXX)
trap 'rm --recursive --force "$part"' EXIT
tar --extract --directory="$part"
[ -e "$part/${END}" ]
[ -e "$part/$1" ] || mkdir "$part/$1"
chown --recursive --no-dereference "$2" "$part/$1"
mv --no-clobber --no-target-directory -- "$part/$1" "$1"`;

async function copyFromHere({ found }: RestoreRequest, machine: Machine, path: string): Promise<void> {
  const here = statSync(path, { throwIfNoEntry: false });
  const ofProject = found.ofProject.find((one) => one.path === path);
  const files = ofProject ? await listFiles(ofProject) : [{ path, from: path }];
  const parent = posix.dirname(path);
  await runScript(machine, {
    purpose: `copy ${path}`,
    text: COPY,
    args: [posix.basename(path), `${here?.uid ?? 0}:${here?.gid ?? 0}`],
    writes: { '/parent': parent },
    input: tarOfFiles(
      files.map((file) => ({ ...file, path: posix.relative(parent, file.path) })),
      { [END]: '' },
    ),
  });
}
