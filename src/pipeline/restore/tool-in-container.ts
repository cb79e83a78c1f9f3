// Has a backup tool fill a volume from a container on the machine of its store. Without root, the only other way is a tar through the engine,
// which takes several times as long.
import { PassThrough } from 'node:stream';
import { runSidecar } from '../../lab/containers/sidecar.ts';
import { runInVolume, type Volume } from '../../lab/containers/volume.ts';
import type { VolumeAccess } from '../../lab/tool-container.ts';
import type { Packed, RestoreCommand } from '../../sources/store.ts';
import { discardCommand, toolCommand } from './unpack.ts';

/** @returns false if the tool has failed there; nothing of it stays then */
export async function fillInContainer(
  volume: Volume,
  { engine, settings, wrapper }: VolumeAccess,
  packed: Packed,
  { argv, store, secret }: RestoreCommand,
): Promise<boolean> {
  const input = new PassThrough();
  input.write(`${secret}\0`);
  // Unlike with `Binds`, the engine does not create a missing folder.
  const Mounts = [{ Type: 'bind', Source: store, Target: '/store', ReadOnly: true } as const];
  const ended = await runSidecar(
    { name: volume.node.name, engine },
    {
      image: volume.swarm.imageOf('tools'),
      user: '0:0',
      argv: [...wrapper, ...toolCommand('/volume', packed, argv)],
      settings: { ...settings, HostConfig: { ...settings.HostConfig, Mounts } },
      input,
    },
  ).catch(() => undefined);
  input.end();
  if (ended?.exitCode === 0) return true;
  await runInVolume(volume, '/volume', discardCommand('/volume'), 'not-unpacked');
  return false;
}
