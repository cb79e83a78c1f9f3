// Reads a drill file and what it refers to: stacks, runbook, restore targets and images. It does not look for
// the targets in the backup.
import { dirname } from 'node:path';
import type { NamedImage } from '../../lab/lab.ts';
import { knowNames } from '../../support/redaction/names.ts';
import type { StackFacts } from '../../project/compose/facts.ts';
import { imagesOf, readStacks, type Stacks } from '../deploy/session.ts';
import { type BackupDrill, namesStacks } from '../../project/drill-file/definition.ts';
import { pathsIn } from '../../project/drill-file/known-paths.ts';
import { requirePartsFit } from '../../project/drill-file/may-be-in-parts.ts';
import { findTargets, type Target, withFullPaths } from '../../project/drill-file/targets.ts';
import { withOneVolume } from '../../project/mounts/data.ts';
import { UnknownNameError } from '../../project/mounts/lookup.ts';
import { readBroughtStacks } from '../restore/runbook/brought-stacks.ts';
import { planRunbook, type PlannedRunbook } from '../restore/runbook/plan.ts';
import { findRunbookTargets } from '../restore/runbook/runbook-targets.ts';
import { DrillError, hintOf, reworded, usage } from '../../support/errors.ts';
import { count } from '../../support/count.ts';
import { orchestratorOf } from '../deploy/orchestrator.ts';
import { USE_COMPOSE } from '../../project/compose/swarm-changes.ts';
import { GIVE_TEST_VALUES } from '../../project/compose/test-files.ts';
import { withOtherImages } from '../../project/drill-file/other-images.ts';
import { ownWordsOf } from '../../project/compose/own-words.ts';
import { requireAllowed } from '../locate/backed-up/allowed.ts';
import type { Overrides } from '../../project/drill-file/overrides.ts';
import { type FindOptions, storesOf } from '../locate/find-stored.ts';

export interface ReadDrill extends Stacks {
  /** Absolute path of the drill file. */
  readonly file: string;
  /** Its directory. Relative paths in the file start there. */
  readonly base: string;
  readonly drill: BackupDrill;
  readonly runbook: PlannedRunbook | undefined;
  readonly targets: readonly Target[];
  /** Stacks whose compose files are known: those of the drill or, if it names none, those in `runbook.place`. */
  readonly knownStacks: readonly StackFacts[];
  readonly images: readonly NamedImage[];
  readonly overrides: Overrides;
}

interface ReadOptions {
  readonly overrides?: Overrides;
  /** Opens the backup sources that have compose files. */
  readonly open?: FindOptions['open'] | undefined;
  /** Returns the drill with a generated stack, if it has no compose files of its own. */
  readonly generateStack?:
    | ((written: BackupDrill, store: Pick<FindOptions, 'base' | 'open' | 'at'>) => Promise<BackupDrill>)
    | undefined;
}

/** @throws DrillError `usage` for a file that can't be read, and for a name that no stack has */
export async function readDrill(
  file: string,
  written: BackupDrill,
  { open = storesOf(dirname(file)), generateStack, overrides = {} }: ReadOptions = {},
): Promise<ReadDrill> {
  knowNames(pathsIn(written));
  const base = dirname(file);
  const { at, images: otherImages = {}, dumpImage } = overrides;
  const fields = (await generateStack?.(written, { base, open, at })) ?? written;
  const read = await readStacks(fields, base, at, open);
  const stacks = withOtherImages(
    read.stacks.map((one) => withOneVolume(generateStack ? { ...one, isGenerated: true } : one)),
    otherImages,
  );
  const drill = withFullPaths(fields, stacks);
  requireAllowed(stacks, drill, read.leftOut);
  const runbook = drill.runbook && (await planRunbook(drill.runbook, base));
  const targets = readTargets(drill, stacks);
  const knownStacks =
    runbook && !namesStacks(drill) ? await readBroughtStacks(runbook, base, read.env) : stacks;
  const exactImages = new Set([dumpImage, ...Object.values(otherImages)]);
  const images = imagesOf({ ...read, stacks: knownStacks }, drill.images, base, drill.runbook?.pulls).map(
    (one) => (exactImages.has(one.name) ? { ...one, isExact: true } : one),
  );
  return { ...read, stacks, file, base, drill, runbook, targets, knownStacks, images, overrides };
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
    if (!(error instanceof DrillError)) throw error;
    // A target may be unknown only because Docker refuses its mount, or because a variable in it has no value.
    // Neither applies to a runbook, which sets the variables itself.
    if (!drill.runbook) requireAccepted({ stacks });
    const unset = stacks.flatMap(({ variables }) => variables).filter(({ isSet }) => !isSet);
    const names = [...new Set(unset.map(({ name }) => name))].join(', ');
    const reason = ownWordsOf(stacks)(error.message);
    if (names === '' || drill.runbook || !(error instanceof UnknownNameError)) throw reworded(error, reason);
    throw usage(
      `${reason}, and these variables have no value: ${names}`,
      `If the compose file uses one of them for it, set that variable under \`env:\` in the drill file. Otherwise: ${hintOf(error)}`,
    );
  }
}

/** @throws DrillError `usage` for files that Docker would refuse */
export function requireAccepted(request: Pick<Stacks, 'stacks'>): void {
  const [first, ...others] = request.stacks
    .flatMap(({ problems }) => problems)
    .filter(({ isFatal }) => isFatal);
  if (!first) return;
  const more = others.length === 0 ? '' : ` (and ${count(others.length, 'more error')})`;
  throw usage(
    `${first.position.file}, line ${first.position.line}: ${first.reason}${more}`,
    first.missingFile !== undefined
      ? `Create that file. ${GIVE_TEST_VALUES}`
      : orchestratorOf(request).unit === 'project'
        ? 'Add what is missing. You can set variables in `.env`, or under `env:` in the drill file. `docker compose up` rejects this project, too.'
        : `Fix the problem at that line of the compose file. \`docker stack deploy\` rejects this stack, too.${first.suitsCompose ? ` ${USE_COMPOSE}` : ''}`,
  );
}
