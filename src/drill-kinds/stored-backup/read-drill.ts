// A drill file with all that it names on this machine: stacks, runbook, targets, images. Nothing has been looked for in a store yet.
import { dirname } from 'node:path';
import type { NamedImage } from '../../lab/lab.ts';
import { knowNames } from '../../support/redaction/names.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { imagesOf, readStacks, type Stacks } from '../../pipeline/deploy/session.ts';
import { type BackupDrill, isDumpAlone, namesStacks } from '../../project/drill-file/definition.ts';
import { pathsIn } from '../../project/drill-file/known-paths.ts';
import { requirePartsFit } from '../../project/drill-file/may-be-in-parts.ts';
import { findTargets, type Target, withFullPaths } from '../../project/drill-file/targets.ts';
import { withOneVolume } from '../../project/mounts/data.ts';
import { readBroughtStacks } from '../../pipeline/restore/runbook/brought-stacks.ts';
import { planRunbook, type PlannedRunbook } from '../../pipeline/restore/runbook/plan.ts';
import { findRunbookTargets } from '../../pipeline/restore/runbook/runbook-targets.ts';
import { DrillError, reworded } from '../../support/errors.ts';
import { withAskedImages } from '../../project/drill-file/other-images.ts';
import { ownWordsOf } from '../../project/compose/own-words.ts';
import { requireAllowed } from '../../pipeline/locate/backed-up/allowed.ts';
import { askedBackup } from '../../sources/asked.ts';
import { type FindOptions, storesOf } from '../../pipeline/locate/find-stored.ts';
import { withServers } from './dump-alone.ts';

export interface ReadDrill extends Stacks {
  /** Absolute path of the drill file. */
  readonly file: string;
  /** Its directory, from which paths in it start. */
  readonly base: string;
  readonly drill: BackupDrill;
  readonly runbook: PlannedRunbook | undefined;
  readonly targets: readonly Target[];
  /** Stacks whose compose files are known: those of the drill or, if it names none, those that people bring to the manager. */
  readonly knownStacks: readonly StackFacts[];
  readonly images: readonly NamedImage[];
}

/** @throws DrillError `usage` for a file that can't be read, and for a name that no stack has */
export async function readDrill(
  file: string,
  written: BackupDrill,
  open: FindOptions['open'] = storesOf(dirname(file)),
): Promise<ReadDrill> {
  knowNames(pathsIn(written));
  const base = dirname(file);
  const isAlone = isDumpAlone(written);
  const fields = isAlone ? await withServers(written, { base, open }) : written;
  const read = await readStacks(fields, base, askedBackup(), open);
  const stacks = withAskedImages(
    read.stacks.map((one) => withOneVolume(isAlone ? { ...one, isGenerated: true } : one)),
  );
  const drill = withFullPaths(fields, stacks);
  requireAllowed(stacks, drill, read.leftOut);
  const runbook = drill.runbook && (await planRunbook(drill.runbook, base));
  const targets = readTargets(drill, stacks);
  const knownStacks =
    runbook && !namesStacks(drill) ? await readBroughtStacks(runbook, base, read.env) : stacks;
  const images = imagesOf({ ...read, stacks: knownStacks }, drill.images, base, drill.runbook?.pulls);
  return { ...read, stacks, file, base, drill, runbook, targets, knownStacks, images };
}

/** Returns the same drill with other `from` fields. */
export function withSources(read: ReadDrill, written: BackupDrill): ReadDrill {
  const drill = withFullPaths(written, read.stacks);
  return { ...read, drill, targets: readTargets(drill, read.stacks) };
}

function readTargets(drill: BackupDrill, stacks: readonly StackFacts[]): Target[] {
  try {
    const targets = drill.runbook ? findRunbookTargets(drill, stacks) : findTargets(drill, stacks);
    requirePartsFit(drill, targets, stacks);
    return targets;
  } catch (error) {
    throw error instanceof DrillError ? reworded(error, ownWordsOf(stacks)(error.message)) : error;
  }
}
