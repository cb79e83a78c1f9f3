// Has a backup tool fill a volume from a container on the machine of its store. Without root, the only other way is a tar through the engine,
// which takes several times as long.
import { PassThrough } from 'node:stream';
import { runSidecar } from '../../lab/containers/sidecar.ts';
import { runInVolume, type Volume } from '../../lab/containers/volume.ts';
import type { Packed, RestoreCommand } from '../../sources/store.ts';
import { discardCommand, toolCommand } from './unpack.ts';

/** @returns false if the tool has failed there; nothing of it stays then */
export async function fillInContainer(
  volume: Volume,
  packed: Packed,
  { argv, store, secret }: RestoreCommand,
): Promise<boolean> {
  const input = new PassThrough();
  input.write(`${secret}\0`);
  const ended = await runSidecar(volume.node, {
    image: volume.swarm.imageOf('tools'),
    user: '0:0',
    argv: toolCommand('/volume', packed, argv),
    volumes: { [volume.name]: '/volume' },
    reads: { [store]: '/store' },
    input,
  }).catch(() => undefined);
  input.end();
  if (ended?.exitCode === 0) return true;
  await runInVolume(volume, '/volume', discardCommand('/volume'), 'not-unpacked');
  return false;
}
