// Which entries of `restore` may come back in parts: files of which each is of use by itself.
import { usage } from '../../support/errors.ts';
import type { StackFacts } from '../compose/facts.ts';
import { findKept } from '../mounts/kept.ts';
import type { BackupDrill } from './definition.ts';
import { isAbout } from './is-about.ts';
import type { Target } from './targets.ts';

export const WHOLE_DATABASE =
  'The field `part` restores only a sample of the files, but a database needs all of its files. Remove `part` from this restore target. Other directories can still use `part`, each in a restore target of its own.';

/** Returns the database that keeps its files in this place. */
export const databaseIn = (target: Target, stacks: readonly StackFacts[]): string | undefined =>
  stacks.flatMap((stack) =>
    findKept(stack).filter((place) => place.server && isAbout(target, place, stack)),
  )[0]?.server?.name;

/** @throws DrillError `usage` */
export function requirePartsFit(
  { restore, runbook }: Pick<BackupDrill, 'restore' | 'runbook'>,
  targets: readonly Target[],
  stacks: readonly StackFacts[],
): void {
  for (const [name, entry] of Object.entries(restore)) {
    if (!('files' in entry) || (entry.part === undefined && entry.always === undefined)) continue;
    if (entry.part === undefined)
      throw usage(
        `restore.${name}: \`always\` has no effect without \`part\``,
        'Add `part` to this entry, or remove `always`. With `part`, each run restores only some of the files, plus the paths listed under `always`.',
      );
    if (runbook)
      throw usage(
        `restore.${name}: \`part\` cannot be used in a drill that runs your own restore script (the field \`runbook\`)`,
        'Remove `part` from this restore target, or move the target to a drill file without `runbook`.',
      );
    const target = targets.find((one) => one.name === name);
    const database = target && databaseIn(target, stacks);
    if (database !== undefined)
      throw usage(
        `restore.${name}: \`part\` can't be used, because this target contains the data files of the database ${database}`,
        WHOLE_DATABASE,
      );
  }
}
