// What the runner needs from a drill file before the drill starts: nodes, images, objectives and tags.
import type { Conditions } from '../../drill/conditions.ts';
import { DEFAULT_TAGS, type Tag } from '../../drill/tags.ts';
import { managerWith } from '../../lab/image/recipes.ts';
import { ownWordsOf } from '../../project/compose/own-words.ts';
import { orchestratorOf } from '../deploy/orchestrator.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import { helpersOf } from '../../project/drill-file/targets.ts';
import type { ReadDrill } from './read-drill.ts';

export const objectivesOf = ({ rto, rpo }: Pick<BackupDrill, 'rto' | 'rpo'>): Conditions['objectives'] => ({
  ...(rto && { rto }),
  ...(rpo && { rpo }),
});

/** A drill of the backup job needs nothing of production, so it runs on pull requests. */
export const tagsOf = ({ tags, backup }: BackupDrill): readonly Tag[] =>
  tags ?? (backup ? ['smoke'] : DEFAULT_TAGS);

export const describeConditions = ({ drill, nodes, images, runbook, stacks, targets }: ReadDrill) => ({
  ...(drill.formerly !== undefined && { formerly: drill.formerly }),
  ...(orchestratorOf({ stacks }).unit === 'project' && { isProject: true as const }),
  inOwnWords: ownWordsOf(stacks),
  topology: nodes.topology,
  objectives: objectivesOf(drill),
  ...((drill.tags ?? drill.backup) && { tags: tagsOf(drill) }),
  images: [
    ...(runbook ? [managerWith(runbook.fields.packages)] : orchestratorOf({ stacks }).images),
    ...helpersOf(targets),
    ...images,
  ],
  ...(runbook && { runbook: { file: runbook.file, sha256: runbook.digest } }),
});
