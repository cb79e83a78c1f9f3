// Records for the report which parts of a stored backup a TypeScript drill has read.
import type { ArtifactFact } from '../../model/artifact.ts';
import { reportFact } from '../../support/trace.ts';
import { artifactOf, type OnArtifact, type StoredTarget } from '../../pipeline/locate/find-stored.ts';
import type { RestoredData } from '../../pipeline/restore/restored-data.ts';

export const reportArtifact: OnArtifact = (artifact) => reportFact({ event: 'artifact', artifact });

/** Runs the restore. Dumps are recorded when it ends, because their `warnings` include those of the load. */
export async function recordArtifacts(
  stored: readonly StoredTarget[],
  restore: (onArtifact: OnArtifact) => Promise<RestoredData>,
): Promise<RestoredData> {
  const dumps = stored.filter(({ target }) => target.kind === 'dump');
  const read = new Map<string, ArtifactFact>();
  let data: RestoredData | undefined;
  try {
    data = await restore((artifact) => {
      const dump = dumps.find((one) => artifactOf(one).name === artifact.name);
      if (dump) read.set(dump.target.name, artifact);
      else reportArtifact(artifact);
    });
    return data;
  } finally {
    for (const [name, artifact] of read) {
      const entry = data?.entries.get(name);
      const warnings = [...(artifact.warnings ?? []), ...(entry?.kind === 'dump' ? entry.warnings : [])];
      reportArtifact({ ...artifact, ...(warnings.length > 0 && { warnings }) });
    }
  }
}
