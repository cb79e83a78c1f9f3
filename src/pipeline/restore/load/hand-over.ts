// Hands a backup to a tool: as a stream, or as a copy in a volume of the service.
import { posix } from 'node:path';
import { PassThrough } from 'node:stream';
import { openPlain } from '../../../databases/common/dump-format.ts';
import { outputOrThrow } from '../../../lab/containers/sidecar.ts';
import { runAsRoot, runInVolume } from '../../../lab/containers/volume.ts';
import { openDecrypted } from '../../../sources/archives/decrypt.ts';
import type { StoredItem } from '../../../sources/store.ts';
import { plainNameOf } from '../../../support/file-extensions.ts';
import type { Session } from '../../deploy/session.ts';
import { isTyped, type LoadTarget } from '../../../project/drill-file/load-target.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { createDestination, fill } from '../files.ts';
import { sendBackup } from './send.ts';

type Loading = StoredTarget<LoadTarget>;

/** The file as the tool gets it: only a command of the user's decrypts and decompresses it by itself. */
export const fileFor = ({ target, item }: Loading): Pick<StoredItem, 'open' | 'path'> =>
  isTyped(target.by)
    ? item
    : {
        path: plainNameOf(item.path),
        open: async () => (await openPlain(await openDecrypted(item), item.path)).stream,
      };

/** In bytes: the list at the beginning of an archive may be long. */
const START = 2 ** 24;

/** As `Restoring.start`. @param most bytes that are enough */
export async function readBeginning({ item }: Loading, most = START): Promise<Buffer | undefined> {
  if (item.kind === 'directory') return undefined;
  const { isTar, stream } = await openPlain(await openDecrypted(item), item.path);
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of stream as AsyncIterable<Buffer>) {
    chunks.push(chunk);
    if (isTar || (bytes += chunk.length) >= most) break;
  }
  return isTar ? undefined : Buffer.concat(chunks);
}

/** Puts the file or folder where the service finds it, readable for every user. @returns its path there */
export async function copyBackup(
  session: Session,
  one: Loading,
  copy: NonNullable<LoadTarget['copy']>,
): Promise<string> {
  const { target, item } = one;
  const volume = await createDestination(session, target.services, copy.volume);
  // A second attempt, or an earlier backup.
  await runInVolume(volume, '/volume', ['find', '/volume', '-mindepth', '1', '-delete'], 'volume-unwritable');
  if (isTyped(target.by) ? item.kind === 'directory' : !(await readBeginning(one, 1))) {
    await fill(volume, item);
    await runInVolume(volume, '/volume', ['chmod', '-R', 'a+rX', '/volume'], 'volume-unwritable');
    return copy.at;
  }
  const file = fileFor(one);
  const name = posix.basename(file.path);
  const input = new PassThrough();
  const argv = ['sh', '-ec', 'cat >"$0"; chmod 644 "$0"', `/volume/${name}`];
  const writing = runAsRoot(volume, '/volume', argv, { input }).then(
    (ended) => void outputOrThrow('cat', volume.node, 'volume-unwritable', ended),
  );
  await sendBackup(file, input, writing);
  return posix.join(copy.at, name);
}
