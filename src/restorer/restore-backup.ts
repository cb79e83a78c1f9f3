// Restores a backup on an empty swarm, and returns the input for the checks.
import { describeGone } from '../lab/named/missing.ts';
import { parseImageName } from '../lab/named/name.ts';
import type { Swarm } from '../lab/swarm/swarm.ts';
import type { ProofRow } from '../model/disaster.ts';
import { putFoldersOnDisk } from '../pipeline/deploy/folders-on-disk.ts';
import type { ReadDrill } from '../pipeline/plan/read-drill.ts';
import { seeStarted } from '../pipeline/restore/runbook/started.ts';
import { restoreSwarm } from '../pipeline/restore/swarm/restore-swarm.ts';
import { newRestored, type RestoredStacks } from '../pipeline/verify/checks/restored.ts';
import { questionsOf } from '../pipeline/verify/expect/questions-of-drill.ts';
import { namesStacks } from '../project/drill-file/definition.ts';
import { monotonic } from '../support/clock.ts';
import { type FoundBackup, sessionOn } from './found-backup.ts';
import type { RestoreHooks, Restorer } from './restorer.ts';

interface OnEmptySwarm {
  readonly swarm: Swarm;
  readonly found: FoundBackup;
}

/** @returns proof that the swarm has none of the data that will be restored */
export async function prepareSwarm(
  read: ReadDrill,
  restorer: Restorer,
  empty: OnEmptySwarm,
): Promise<readonly ProofRow[]> {
  const session = sessionOn(read, empty);
  // A runbook may rename a directory, which fails for a mount point.
  const filled = empty.found.stored.flatMap(({ target, item, mounted }) =>
    target.kind === 'files' && item.restoreTo && !mounted && !read.runbook ? target.source : [],
  );
  // Finish the search for manifests now, so that it does not count as recovery time.
  await Promise.all([putFoldersOnDisk(session, filled), empty.found.manifestSearch]);
  return restorer.prepare(session, empty.found);
}

/** @throws DrillError if the backup source, a database or the runbook fails; `usage` for an invalid expectation */
export async function restoreBackup(
  read: ReadDrill,
  restorer: Restorer,
  { onArtifact, checksAtRest, beforeStart, ...empty }: OnEmptySwarm & RestoreHooks,
): Promise<RestoredStacks> {
  const { file, drill, runbook, targets, knownStacks } = read;
  const { found } = empty;
  const planned = sessionOn(read, empty);
  const ofProduction = found.swarm ? await restoreSwarm(planned, found.swarm, onArtifact) : [];
  // Parse the expectations first, so that a mistake in one ends the drill before the slow restore.
  const early = namesStacks(drill) ? questionsOf(read, planned, found.stored) : undefined;
  const began = monotonic();
  const { data, ...by } = await restorer.restore(planned, found, { onArtifact, checksAtRest, beforeStart });
  const startedAt = monotonic();
  const { session, forQuestions } = early
    ? { session: planned, forQuestions: planned }
    : await seeStarted(planned, { brought: knownStacks, position: { file: runbook?.file ?? file, line: 1 } });
  const manifests = await found.manifestSearch;
  const filled = {
    session,
    drill,
    targets,
    found: { ...found, manifests },
    ...by,
    data: {
      ...data,
      differences: [
        ...ofProduction,
        ...data.differences,
        ...found.remarks,
        ...describeGoneImages(read, empty.swarm),
      ],
    },
    seconds: startedAt - began,
  };
  return {
    ...newRestored(filled),
    startedAt,
    asked: forQuestions,
    questions: early ?? questionsOf(read, forQuestions, found.stored),
  };
}

const describeGoneImages = ({ images }: ReadDrill, { lab }: Swarm): string[] =>
  lab.images.flatMap(({ reference, gone }) =>
    gone !== undefined && images.some(({ name }) => parseImageName(name).local === reference)
      ? describeGone(reference, gone)
      : [],
  );
