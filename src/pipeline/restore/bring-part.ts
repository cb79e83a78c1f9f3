// Brings tonight's part of an entry to the node of its services, and times that. What is counted is the whole backup, as the store lists it.
import { monotonic } from '../../support/clock.ts';
import { DrillError } from '../../support/errors.ts';
import { reportFact } from '../../support/trace.ts';
import { homeOf, type Session } from '../deploy/session.ts';
import type { FilesTarget } from '../../project/drill-file/targets.ts';
import type { FoundPart } from '../locate/find-part.ts';
import { type OnArtifact, type StoredTarget, withRecord } from '../locate/find-stored.ts';
import { putFiles } from './bring-files.ts';
import type { Arrived } from './files.ts';

export interface ArrivedPart extends Arrived {
  /** How long it took. */
  readonly partSeconds: number;
}

/** @throws DrillError as the store does when it is read */
export async function putPart(
  session: Session,
  one: StoredTarget<FilesTarget>,
  { part, onArtifact }: { readonly part: FoundPart; readonly onArtifact: OnArtifact },
): Promise<ArrivedPart> {
  const began = monotonic();
  try {
    const arrived = await putFiles(session, withRecord({ ...one, item: part.item }, onArtifact));
    return { ...arrived, ...part.ofWhole, partSeconds: monotonic() - began };
  } catch (error) {
    if (error instanceof DrillError) reportFact({ event: 'part', ...(await part.failed()) });
    throw error;
  }
}

/** Returns how long the restore of the smallest file takes, on the same way; undefined for a tar. */
export async function timeStartUp(
  session: Session,
  one: StoredTarget<FilesTarget>,
): Promise<number | undefined> {
  const item = one.part?.smallest?.();
  if (!item) return undefined;
  const target = { ...one.target, source: 'swarm-drill-start-up' };
  const began = monotonic();
  await putFiles(session, { ...one, target, item });
  const seconds = monotonic() - began;
  await homeOf(session, target.services).engine.volumes.remove(target.source, { force: true });
  return seconds;
}
