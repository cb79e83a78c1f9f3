// Brings the files of one entry of `restore` to the node of its services, and compares them there.
import type { FilesTarget } from '../../project/drill-file/targets.ts';
import type { Session } from '../deploy/session.ts';
import { type Arrived, compareArrived, createDestination, fill } from './files.ts';
import { putMountedFile } from './write-mounted-file.ts';
import type { StoredTarget } from '../locate/find-stored.ts';

export async function putFiles(
  session: Session,
  { target, item, mounted }: StoredTarget<FilesTarget>,
): Promise<Arrived> {
  if (mounted) return putMountedFile(session, target, item, mounted);
  const destination = await createDestination(session, target.services, target.source);
  await fill(destination, item);
  return compareArrived(destination, item.entries);
}
