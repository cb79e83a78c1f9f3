// Turns a drill and the options of the command into what the restore is asked to do.
import { requireNames } from '../../pipeline/plan/check-stacks.ts';
import { type ReadDrill, requireAccepted } from '../../pipeline/plan/read-drill.ts';
import { ownWordsOf } from '../../project/compose/own-words.ts';
import { namesStacks } from '../../project/drill-file/definition.ts';
import { isFromBackup, type Target } from '../../project/drill-file/targets.ts';
import { findPath } from '../../project/mounts/lookup.ts';
import { findBackup } from '../../restorer/find-backup.ts';
import type { Purpose } from '../../restorer/machine/record.ts';
import { type RestoreRequest, requestOf } from '../../restorer/plan/request.ts';
import { restorerOf } from '../../restorer/restorer.ts';
import { DrillError, usage } from '../../support/errors.ts';

export interface RequestOptions {
  readonly at: string | undefined;
  readonly setsAside: boolean;
  readonly setsAsideOthers?: boolean;
  readonly purpose?: Purpose | undefined;
  /** Entries of `restore`, as the drill file names them; none for all. */
  readonly only: readonly string[];
  /** The directory of all runs. */
  readonly reports: string;
}

/** @param read undefined for a drill that makes its own data @throws DrillError `usage` if the drill restores nothing by itself */
export function requireRestorable(name: string, read: ReadDrill | undefined): ReadDrill {
  if (!read)
    throw usage(
      `the drill "${name}" restores with custom code, and such code runs only in a lab`,
      'Pass the name of a drill that is defined in a *.drill.yml file, or with `backupDrill` in TypeScript. Only these drills can restore to a real machine.',
    );
  if (read.runbook)
    throw usage(
      `the drill "${name}" tests your runbook, and swarm-drill runs a runbook only in a lab, never on a real machine`,
      `Follow ${read.runbook.file} yourself. The last report of the drill shows how long each line of the runbook took.`,
    );
  if (read.stacks.some(({ isGenerated }) => isGenerated))
    throw usage(
      `the drill "${name}" tests a dump alone, so there is no application to restore`,
      "Load the dump with the database's own client. Or add `stack` or `compose` to the drill.",
    );
  if (!namesStacks(read.drill))
    throw usage(
      `the drill "${name}" has neither \`stack\` nor \`compose\`, so there is no application to restore`,
      'Add `stack` or `compose` to the drill. To restore only the swarm state, use `swarm-drill swarm restore`.',
    );
  const ignored = read.stacks.flatMap(({ backedUp }) => backedUp?.ignored ?? []);
  if (ignored.length > 0)
    throw usage(
      `the Compose of this machine is too old for ${ignored.join(', ')} in the backed-up compose files`,
      "Install production's version of Docker Compose: a restore deploys the files unchanged.",
    );
  requireAccepted(read);
  requireNames(read);
  return read;
}

/** @throws DrillError as a drill does while it looks into the store */
export async function findRequest(
  name: string,
  drill: ReadDrill,
  { at, setsAside, setsAsideOthers = false, purpose, reports, only: names }: RequestOptions,
): Promise<RestoreRequest> {
  const read = { ...drill, targets: drill.targets.map(whole) };
  const only = names.length === 0 ? undefined : new Set(names.flatMap((one) => select(one, read)));
  const found = await findBackup(read, restorerOf(read), { at, only }).catch((error: unknown) => {
    if (!(error instanceof DrillError) || error.code !== 'not-in-store' || at !== undefined) throw error;
    const useOlder = `By default, only the latest backup is restored. To allow any backup up to today, add --at ${new Date().toISOString().slice(0, 10)}: the restore then uses the newest one that has this path.`;
    const hint = [error.hint, useOlder].filter(Boolean).join(' ');
    throw new DrillError(error.message, { code: error.code, blame: error.blame, hint });
  });
  return { ...(await requestOf(name, read, found, reports)), setsAside, setsAsideOthers, purpose, only };
}

/** The entry of a server selects all of its dumps. @throws DrillError `usage` */
function select(written: string, { targets, stacks }: ReadDrill): string[] {
  const all = targets.filter(isFromBackup);
  for (const wanted of [findPath(written, stacks), findPath(`./${written}`, stacks)]) {
    const meant = all.filter(
      ({ kind, name }) => name === wanted || (kind === 'dump' && name.startsWith(`${wanted}/`)),
    );
    if (meant.length > 0) return meant.map(({ name }) => name);
  }
  throw usage(
    `--only ${written}: the drill has no restore target with this name`,
    `Name one of: ${all.map(({ name }) => ownWordsOf(stacks)(name)).join(', ')}.`,
  );
}

function whole(target: Target): Target {
  if (target.kind !== 'files') return target;
  const { part: _, ...others } = target;
  return others;
}
