// Restores a backup on an empty swarm, and returns the input for the checks.
import type { ProofRow } from '../../../model/disaster.ts';
import { monotonic } from '../../../support/clock.ts';
import type { Swarm } from '../../../lab/swarm/swarm.ts';
import type { Session } from '../../deploy/session.ts';
import { addedVolumes, copiesOf } from '../../../project/drill-file/targets.ts';
import { questionsOf } from '../../verify/expect/questions-of-drill.ts';
import { type ReadDrill } from '../../plan/read-drill.ts';
import { restoreSwarm } from '../swarm/restore-swarm.ts';
import type { FoundBackup, RestoreHooks, Restorer } from './restorer.ts';
import { seeStarted } from '../runbook/started.ts';
import { newRestored, type RestoredStacks } from '../../verify/checks/restored.ts';
import { namesStacks } from '../../../project/drill-file/definition.ts';
import { putFoldersOnDisk } from '../../deploy/database-folders.ts';
import { describeGone } from '../../../lab/named/missing.ts';
import { parseImageName } from '../../../lab/named/name.ts';

interface OnEmptySwarm {
  readonly swarm: Swarm;
  readonly found: FoundBackup;
}

export const sessionOn = (
  { stacks, env, leftOut, allowed, nodes, targets }: ReadDrill,
  { swarm, found }: OnEmptySwarm,
): Session => ({
  stacks,
  env,
  leftOut,
  allowed,
  nodes,
  swarm,
  addedVolumes: addedVolumes(targets),
  copied: targets.flatMap(copiesOf),
  ofProject: found.ofProject,
  missingEntries: found.missingEntries,
  restoredFiles: found.stored.flatMap(({ target, mounted }) => (mounted ? target.name : [])),
});

/** @returns proof that the swarm has none of the data that will be restored */
export async function prepareSwarm(
  read: ReadDrill,
  restorer: Restorer,
  empty: OnEmptySwarm,
): Promise<readonly ProofRow[]> {
  const session = sessionOn(read, empty);
  // Finish the search for manifests now, so that it does not count as recovery time.
  await Promise.all([putFoldersOnDisk(session), empty.found.manifestSearch]);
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
