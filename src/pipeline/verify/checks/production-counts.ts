// What the backup job has counted in production, for the entries of a drill; and what `validate` says about it.
import { posix } from 'node:path';
import { COUNTS, type Counts, readCounts } from '../trends/counts-file.ts';
import { describeWithoutTables } from '../trends/wording/comparison.ts';
import type { CheckedNeed } from '../../../drill/conditions.ts';
import { count } from '../../../support/count.ts';
import { hintOf, reasonOf } from '../../../support/errors.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import type { FilesTarget, Target } from '../../../project/drill-file/targets.ts';
import type { StoredTarget } from '../../locate/find-stored.ts';
import { nameInDrill } from '../../locate/origins/missing-entries.ts';

interface Drill {
  readonly targets: readonly Target[];
  readonly stacks: readonly StackFacts[];
}

interface CheckedCounts extends Counts {
  /** The path of the file, if it belongs to the dump of a server and lists no tables. */
  readonly withoutTables?: string;
}

const hasServer = (target: Target): boolean => target.kind === 'dump' && !target.file;

/** @returns undefined if the job writes no counts beside this part of the backup @throws as `readCounts` */
export async function readCountsOf(
  { target, item }: StoredTarget,
  { targets, stacks }: Drill,
): Promise<CheckedCounts | undefined> {
  const folders = targets.filter((one) => one.kind === 'files');
  const counts = await readCounts(item, {
    service: target.name,
    volumes: folders.map(({ name }) => name),
    otherNames: new Map(folders.map((one) => [one.name, otherNamesOf(one, stacks)])),
  });
  if (!counts || !hasServer(target) || counts.counted[target.name]?.amounts.tables) return counts;
  return { ...counts, withoutTables: `${item.path}${COUNTS}` };
}

const otherNamesOf = ({ name, source, path }: FilesTarget, stacks: readonly StackFacts[]): string[] => [
  source,
  posix.resolve('/', path),
  ...stacks.map((stack) => nameInDrill({ name, stack, isOfProject: true }, stacks)),
];

/** Says what will be compared with production, and what will not. @returns nothing if the backup job counts nothing */
export async function checkCounts(stored: readonly StoredTarget[], drill: Drill): Promise<CheckedNeed[]> {
  const needs: CheckedNeed[] = [];
  const compared: string[] = [];
  for (const one of stored) {
    const subject = `counts of ${one.target.name}`;
    try {
      const counts = await readCountsOf(one, drill);
      if (!counts) continue;
      compared.push(one.target.name, ...Object.keys(counts.counted));
      needs.push(
        counts.withoutTables === undefined
          ? { subject, state: 'ok', detail: `${one.item.path}${COUNTS}: ${describe(counts)}` }
          : {
              subject,
              state: 'unproven',
              detail: `the counts file ${describeWithoutTables(counts.withoutTables)}`,
              fix: 'Your backup job writes this file next to the dump, so that the drill can compare the restored row counts with production. Run that part of the job by hand to see the error.',
              isNotice: true,
            },
      );
    } catch (error) {
      needs.push({ subject, state: 'missing', detail: reasonOf(error), fix: hintOf(error) });
    }
  }
  if (compared.length === 0) return needs;
  const others = drill.targets.filter(
    (one) => (one.kind === 'files' || hasServer(one)) && !compared.includes(one.name),
  );
  const detail = 'none, so this target is not compared with production';
  return [
    ...needs,
    ...others.map(({ name }): CheckedNeed => ({ subject: `counts of ${name}`, state: 'ok', detail })),
  ];
}

const NAMED_LINES = 10;

function describe({ counted, dropped }: Counts): string {
  const all = (kind: 'tables' | 'folders'): number =>
    Object.values(counted).flatMap(({ amounts }) => Object.keys(amounts[kind] ?? {})).length;
  const compared = `${count(all('tables'), 'table')} and ${count(all('folders'), 'folder')} will be compared`;
  if (dropped.length === 0) return compared;
  const more = dropped.length > NAMED_LINES ? ` and ${dropped.length - NAMED_LINES} more` : '';
  return `${compared}; no restore target covers the directory in line ${dropped.slice(0, NAMED_LINES).join(', ')}${more}`;
}
