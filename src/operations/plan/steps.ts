// Completes the steps of a job drill's report with what only the whole project shows: production's variables, its swarm state, and its backups.
import { releaseLines, withKnownVariables } from '../../drill-kinds/backup-job/recovery/start-lines.ts';
import type { Procedure, ProcedureStep } from '../../pipeline/report/view/drill/procedure-view.ts';
import { namedIn } from '../../pipeline/restore/swarm/file.ts';
import { findSidecars } from '../../restorer/plan/sidecars.ts';
import type { Project } from './project.ts';

export type Instruction = Omit<ProcedureStep, 'number'>;

export const instruction = (note: string, ...lines: readonly string[]): Instruction => ({
  note,
  line: lines.join('\n'),
});

export const numbered = (steps: readonly Instruction[]): ProcedureStep[] =>
  steps.map((step, index) => ({ ...step, number: index + 1 }));

interface Extent {
  /** Whether the recovery restores everything on new machines. */
  readonly isWhole: boolean;
  /** Set if it restores any data: the full names of the services that the restore holds back. */
  readonly held: readonly string[] | undefined;
}

export function completeProcedure(
  procedure: Procedure,
  project: Project,
  { isWhole, held }: Extent,
): Procedure {
  const { stored, unloaded } = project;
  const hasState = isWhole && stored !== undefined && namedIn(stored.read.drill) !== undefined;
  // A drill that can't be loaded may have some.
  const hasVariables = stored ? Object.keys(stored.read.env).length > 0 : unloaded.length > 0;
  const steps = [
    ...(hasState ? fromSwarmState(procedure.steps) : procedure.steps),
    ...(held ? [resumeBackups(project, held)] : []),
  ].map(({ note, line: written }) => {
    const line = withKnownVariables(written, hasVariables);
    return { line, note: hasVariables && line !== written ? `${note} ${ABOUT_VARIABLES}` : note };
  });
  return { ...procedure, steps: numbered(steps) };
}

const ABOUT_VARIABLES = "`--print-env` and `eval` pass production's variables to Docker.";

/** A restore of the swarm's state refuses a new swarm, so the step that starts one is left out. */
function fromSwarmState([, restore, ...others]: readonly Instruction[]): Instruction[] {
  const note = `Do not start a new swarm: this restores the old one first, and needs root. It may print commands that replace the other nodes: run them, and then run it again. ${restore?.note ?? ''}`;
  return restore ? [{ ...restore, note }, ...others] : [];
}

/** "Left to do" lists only the sidecars that the restore has stopped, and not those that were down before. */
const resumeBackups = ({ failures: [{ job }] }: Project, held: readonly string[]): Instruction =>
  instruction(
    'Last, once you trust the data, resume the backups: start the services that still wait under "Left to do", and any cron job or timer. Check that the next backup arrives. Skip this step after `--trial`.',
    ...job.read.stacks.flatMap((stack) => releaseLines(stack, held)),
  );

/** Returns the full names of the services that the restore of either drill holds back. */
export async function listHeld({ failures: [{ job }], stored }: Project): Promise<string[]> {
  const ofStored = stored ? [...(await findSidecars(stored.read)).keys(), ...stored.read.leftOut] : [];
  return [...(await findSidecars(job.read)).keys(), ...ofStored];
}
