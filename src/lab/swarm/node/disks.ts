// Disks of nodes: volumes that already contain the workload's images. A disk is a 2 MB copy of the engine's state; image layers are links
// into the lab's template, which every node mounts read-only.
import { setImmediate } from 'node:timers/promises';
import { join } from 'node:path';
import type { Labels } from '../../engine/api.ts';
import type { Engine } from '../../engine/engine.ts';
import { ignoreNotFound } from '../../engine/errors.ts';
import { execInContainer } from '../../engine/process.ts';
import { imageReference } from '../../image/images.ts';
import { PART_LABEL } from '../../labels.ts';
import type { LabFacts } from '../../lab.ts';
import { runProgram } from '../../../support/program/command.ts';
import type { Scope } from '../../../support/scope.ts';
import { loadTestcontainers } from '../../../support/libraries.cjs';
import { type NodeIdentity, TEMPLATE_MOUNT } from './container.ts';
import { commandToMakeDataDisk } from './data-disk.ts';

/**
 * Makes a disk in the empty directory `$2` from the template `$1`. Leaves out the engine's identity, and networks: removing and recreating
 * them would take a fifth of its start. Layers outside of `overlay2` are copied.
 */
const MAKE_DISK = `set -eu
cd "$1"
tar -cf "$2/disk.tar" --exclude='./overlay2/*/diff' --exclude=./engine-id --exclude=./network --exclude=./volumes/backingFsBlockDev .
tar -xpf "$2/disk.tar" -C "$2"
rm "$2/disk.tar"
for layer in overlay2/*/diff; do [ ! -e "$layer" ] && [ ! -L "$layer" ] || ln -s "${TEMPLATE_MOUNT}/$layer" "$2/$layer"; done`;

/** Limits the part `$2` (`swarm` or `all`) of the disk `$1` to `$3` bytes: a file system in a sparse file, which `node-start.sh` mounts. */
const LIMIT_DISK = `set -eu
cd "$1"
part=$2
contents=$(mktemp -d)
[ "$part" = swarm ] || tar -cf - . | tar -xpf - -C "$contents"
mkdir -p swarm limited
truncate -s "$3" "limited/$part"
mkfs.ext4 -q -F -m 0 -d "$contents" "limited/$part"
rm -rf "$contents"`;

const IDLE = ['sleep', 'infinity'];

interface NodeDisksOptions {
  readonly lab: LabFacts;
  readonly engine: Engine;
  readonly scope: Scope;
  /** Of the site. */
  readonly labels: Labels;
  /** Name of the site's helper container. */
  readonly helper: string;
  /** The nodes' network, and the helper's address in it. */
  readonly network: string;
  readonly address: string;
}

export type NodeDisks = Awaited<ReturnType<typeof openDisks>>;

/**
 * Starts the site's helper. With `lab.dataRoot`, it mounts all volumes as one directory. Otherwise each disk gets a helper that mounts it by
 * name, which costs the start of a container. Either way, all disks of the site have the same `/tmp` in their helper.
 */
export async function openDisks({ lab, engine, scope, labels, helper, network, address }: NodeDisksOptions) {
  const { containers, volumes } = engine;
  // The node image may have BusyBox, whose tar takes other options.
  const image = imageReference(lab, 'tools');
  const isByName = lab.dataRoot === undefined;
  const scratch = `${helper}-tmp`;
  if (isByName) {
    scope.defer("remove the helpers' volume", () => ignoreNotFound(volumes.remove(scratch, { force: true })));
    await volumes.create({ Name: scratch, Labels: labels });
  }
  scope.defer('remove the volume helper', () => ignoreNotFound(containers.remove(helper)));
  await containers.create({
    name: helper,
    Image: image,
    Entrypoint: IDLE,
    Labels: { ...labels, [PART_LABEL]: 'volume-helper' },
    // `openEnginePlaces` measures /volumes.
    HostConfig: {
      Binds: [`${isByName ? scratch : `${lab.dataRoot}/volumes`}:/volumes`],
      NetworkMode: network,
      Init: true,
    },
    NetworkingConfig: { EndpointsConfig: { [network]: { IPAMConfig: { IPv4Address: address } } } },
  });
  // The first node needs it next.
  await Promise.all([containers.start(helper), setImmediate().then(loadTestcontainers)]);

  /** Path of a volume in its helper. */
  const pathOf = (volume: string): string => `/volumes/${volume}/_data`;
  /** Path of the volume on this machine; undefined if the lab's engine is elsewhere. */
  const localPath = (volume: string): string | undefined =>
    lab.volumes === undefined ? undefined : join(lab.volumes, volume, '_data');
  const disks: string[] = [];
  const helperOf = (disk: string): string => (isByName ? `${disk}-helper` : helper);
  const startOwnHelper = async (disk: string): Promise<void> => {
    // Without `User`, as the site's helper: the engine would apply that to the files of an archive.
    await containers.create({
      name: helperOf(disk),
      Image: image,
      Entrypoint: IDLE,
      Labels: labels,
      NetworkDisabled: true,
      HostConfig: {
        Binds: [`${disk}:${pathOf(disk)}`, `${lab.template}:${pathOf(lab.template)}:ro`, `${scratch}:/tmp`],
        NetworkMode: 'none',
        Init: true,
      },
    });
    await containers.start(helperOf(disk));
  };
  const removeNode = async (disk: string): Promise<void> => {
    await ignoreNotFound(containers.remove(disk));
    if (isByName) await ignoreNotFound(containers.remove(helperOf(disk)));
    await ignoreNotFound(volumes.remove(disk, { force: true }));
  };
  let removals: ReadonlyMap<string, Promise<void>> | undefined;
  /** The first clean-up step removes all nodes in parallel; each step reports its own. */
  const remove = async (disk: string): Promise<void> => {
    removals ??= new Map(disks.map((one) => [one, removeNode(one)]));
    for (const removal of removals.values()) removal.catch(() => undefined);
    await removals.get(disk);
  };
  return {
    helper,
    /** The helper that mounts the disk, and the disk's path in it. */
    helperFor: (disk: string) => ({ container: helperOf(disk), path: pathOf(disk) }),
    localPath,
    /** Removes all nodes with their disks. */
    async clear(): Promise<void> {
      await Promise.all(disks.splice(0).map(removeNode));
    },
    /** Creates a disk. Closing the scope removes it, with the container of the same name. @returns its own helper, if it has one */
    async create(disk: string, identity: NodeIdentity): Promise<string | undefined> {
      const { name: node, limitedDisk, hasDataDisk } = identity;
      disks.push(disk);
      scope.defer(`remove ${node}`, () => remove(disk));
      await volumes.create({ Name: disk, Labels: labels });
      if (isByName) await startOwnHelper(disk);
      const exec = (argv: readonly string[]): Promise<string> =>
        execInContainer(engine, helperOf(disk), argv);
      const [from, to] = [localPath(lab.template), localPath(disk)];
      // Run directly if possible: starting a program in a container takes longer than the copy.
      if (from !== undefined && to !== undefined) await runProgram('sh', ['-c', MAKE_DISK, 'disk', from, to]);
      else await exec(['sh', '-c', MAKE_DISK, 'disk', pathOf(lab.template), pathOf(disk)]);
      // The volumes would escape the limit of the whole disk.
      if (hasDataDisk && limitedDisk?.part !== 'all') await exec(commandToMakeDataDisk(disk, pathOf(disk)));
      if (limitedDisk)
        await exec([
          'sh',
          '-c',
          LIMIT_DISK,
          'disk',
          pathOf(disk),
          limitedDisk.part,
          String(limitedDisk.bytes),
        ]);
      return isByName ? helperOf(disk) : undefined;
    },
  };
}
