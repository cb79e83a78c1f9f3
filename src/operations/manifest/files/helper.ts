// The helper container in which one mount is read. It uses an image that production already runs, has no network, and can write nothing.
import { once } from 'node:events';
import { PassThrough } from 'node:stream';
import type { ContainerSpec } from '../../../lab/engine/api.ts';
import type { Engine } from '../../../lab/engine/engine.ts';
import { OWNER_LABEL, ownerIsGone, ownerOf, TOOL_LABEL } from '../../../lab/labels.ts';
import { createTool, removeTool } from '../../../lab/tool-container.ts';
import { wordsOf } from '../../../support/errors.ts';
import { PROJECT_LABEL } from '../../../lab/swarm/service/containers.ts';
import type { LiveMount } from '../mounts.ts';
import { REQUIRE_PROGRAMS } from './shell-reader.ts';

export const MOUNT_POINT = '/swarm-drill-mount';
const HELPER_LABEL = 'swarm-drill.manifest';

/** `cat` exits when the connection to this process closes, also after SIGKILL. The engine then removes the container. */
const WAIT = `${REQUIRE_PROGRAMS}; echo; exec cat`;

/** @returns its id */
export const createHelper = (engine: Engine, image: string, mount: LiveMount): Promise<string> =>
  createTool(
    engine,
    { image, argv: ['sh', '-c', WAIT] },
    {
      // An image that Compose built would pass on the label of its project.
      Labels: {
        [TOOL_LABEL]: '',
        [HELPER_LABEL]: '',
        [OWNER_LABEL]: ownerOf(process.pid),
        [PROJECT_LABEL]: '',
      },
      Healthcheck: { Test: ['NONE'] },
      WorkingDir: '/',
      HostConfig: {
        Mounts: [readOnly(mount)],
        AutoRemove: true,
        ReadonlyRootfs: true,
        CapDrop: ['ALL'],
        CapAdd: ['DAC_OVERRIDE'],
        SecurityOpt: ['label=disable', 'no-new-privileges'],
        CpuShares: 128,
      },
    },
  );

type MountSettings = NonNullable<NonNullable<ContainerSpec['HostConfig']>['Mounts']>[number];

/** Unlike `Binds`, this never creates a missing directory on the host. */
function readOnly({ volume, source }: LiveMount): MountSettings {
  const target = { Target: MOUNT_POINT, ReadOnly: true };
  if (!volume) return { ...target, Type: 'bind', Source: source };
  const VolumeOptions = { NoCopy: true, ...(volume.subpath !== undefined && { Subpath: volume.subpath }) };
  return { ...target, Type: 'volume', Source: volume.name, VolumeOptions } as MountSettings;
}

/** @returns false if its image lacks a shell or one of the programs */
export async function startHelper(engine: Engine, id: string): Promise<boolean> {
  try {
    const { io } = await engine.containers.startAttached(id, new PassThrough());
    if (!io.readable) return false;
    return await Promise.race([once(io, 'data').then(() => true), once(io, 'end').then(() => false)]);
  } catch (error) {
    if (/executable file .*not found/.test(wordsOf(error))) return false;
    throw error;
  }
}

/** A helper that a killed run created but never started does not remove itself. */
export async function removeLeftoverHelpers(engine: Engine): Promise<void> {
  const helpers = await engine.containers.list({ all: true, filters: { label: [HELPER_LABEL] } });
  for (const { Id, Labels, Created } of helpers)
    if (ownerIsGone(Labels[OWNER_LABEL] ?? '', Created * 1000)) await removeTool(engine, Id);
}
