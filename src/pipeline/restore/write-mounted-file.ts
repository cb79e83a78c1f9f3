// A single file that a service mounts, such as a SQLite database beside the compose file: restored with its owner and mode.
import { posix } from 'node:path';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { pack } from 'tar-stream';
import { countFiles } from '../verify/trends/count-files.ts';
import type { StoredFile, StoredItem } from '../../sources/store.ts';
import { homeOf, type Session } from '../deploy/session.ts';
import type { FilesTarget } from '../../project/drill-file/targets.ts';
import { type Arrived, compareListing, LIST_FILE } from './files.ts';
import { outputOrThrow } from '../../lab/containers/sidecar.ts';
import { runAsRoot } from '../../lab/containers/volume.ts';

/** Puts it on the node of its services, and compares it there. */
export async function putMountedFile(
  session: Session,
  { source, services }: FilesTarget,
  item: StoredItem,
  stored: StoredFile,
): Promise<Arrived> {
  const node = homeOf(session, services);
  const folder = { swarm: session.swarm, node, name: posix.dirname(source) };
  const path = posix.basename(source);
  const entries = [{ ...stored, path }];
  const argv = [
    'sh',
    '-ec',
    'tar --extract --directory=/volume; find "$@"',
    'sh',
    `/volume/${path}`,
    ...LIST_FILE,
  ];
  const ended = await runAsRoot(folder, '/volume', argv, {
    input: tarOfFile(path, item, stored),
    read: (listing) => compareListing(listing, entries),
  });
  return {
    ...outputOrThrow('tar', node, 'not-unpacked', ended),
    counted: countFiles(entries),
    tops: undefined,
  };
}

/** Returns a tar with the file at this path. The stream fails as the store does. */
export function tarOfFile(path: string, item: StoredItem, stored: StoredFile): Readable {
  const { uid, gid, mode, bytes: size, changedAt } = stored;
  const tar = pack();
  const fill = async (): Promise<void> => {
    const entry = tar.entry({
      name: path.replace(/^\/+/, ''),
      size,
      uid,
      gid,
      mode,
      mtime: new Date(changedAt),
    });
    await pipeline(await item.open(), entry);
    tar.finalize();
  };
  fill().catch((error: unknown) => tar.destroy(error as Error));
  return Readable.from(tar);
}
