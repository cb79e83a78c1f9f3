// Brings the files of one entry of `restore` to the node of its services, and compares them there.
import { posix } from 'node:path';
import { checkAtRest } from '../verify/application/formats/read-formats.ts';
import type { FilesTarget } from '../../project/drill-file/targets.ts';
import { homeOf, type Session } from '../deploy/session.ts';
import { type Arrived, compareArrived, createDestination, fill } from './files.ts';
import { putMountedFile } from './write-mounted-file.ts';
import type { StoredTarget } from '../locate/find-stored.ts';
import { minutes } from '../../support/clock.ts';
import { scaled } from '../../support/timeout-scale.ts';

/** The services wait for the check of the SQLite files. */
const AT_REST_LIMIT = minutes(10);

export async function putFiles(
  session: Session,
  { target, item, mounted }: StoredTarget<FilesTarget>,
): Promise<Arrived> {
  if (mounted) return putMountedFile(session, target, item, mounted);
  const destination = await createDestination(session, target.services, target.source);
  await fill(destination, item);
  return compareArrived(destination, item.entries);
}

/** Checks the databases among the files that have arrived. If that fails, the restore goes on, and the check of the files says why. */
export async function inspectArrived(
  session: Session,
  { target: { source, services, forRunbook }, mounted }: StoredTarget<FilesTarget>,
  arrived: Arrived,
): Promise<Arrived & { readonly kind: 'files' }> {
  const name = mounted ? posix.dirname(source) : source;
  const volume = { swarm: session.swarm, node: homeOf(session, services), name };
  const atRest = await checkAtRest(volume, forRunbook ? [] : arrived.paged, scaled(AT_REST_LIMIT)).catch(
    (error: unknown) => error as Error,
  );
  return { ...arrived, kind: 'files', atRest };
}
