// `init` checks the drills that it has written, as `validate` does. Only images are left to that command: it asks registries for them.
import { findRoom } from '../../drill-kinds/stored-backup/room.ts';
import type { CheckedNeed } from '../../drill/conditions.ts';
import { toDrillFile } from '../../drill/file-name.ts';
import { previewChoice } from '../../lab/find-source.ts';
import type { ManifestAdvice } from '../../model/production.ts';
import { UNFILLED } from '../../project/drill-file/placeholders.ts';
import type { FoundBackup } from '../../restorer/found-backup.ts';
import { loadDrills } from '../../runner/select/drill-files.ts';
import { DrillError } from '../../support/errors.ts';
import { once } from '../../support/once.ts';
import { formatFinding } from './doctor.ts';
import { checkDrill, describeMistake } from './validate.ts';

const chooseOnce = once(previewChoice);

/** Returns a text for each thing that is not in order; undefined for a drill with a placeholder, which can't be checked yet. */
export async function checkWritten(
  file: string,
  onFound: (found: FoundBackup) => void,
  { withoutExpectations = false } = {},
): Promise<string[] | undefined> {
  const needs: CheckedNeed[] = [];
  try {
    for (const drill of await loadDrills(toDrillFile(file))) {
      const { mistake, needs: own } = await checkDrill(
        { ...drill, plan: { ...drill.plan, images: [] } },
        { room: await findRoom(chooseOnce) },
        (found) => onFound(found as FoundBackup),
      );
      needs.push(...own, ...(mistake ? [describeMistake(mistake)] : []));
    }
  } catch (error) {
    if (error instanceof DrillError && error.code === 'unfinished') return undefined;
    needs.push(describeMistake(error as Error));
  }
  // `init` has listed the lines with a placeholder itself.
  const isListed = ({ subject, detail }: CheckedNeed): boolean =>
    detail === UNFILLED || (withoutExpectations && subject === 'expect');
  return needs.filter((need) => need.state !== 'ok' && !isListed(need)).map((need) => formatFinding(need));
}

/** What it means that `checkWritten` has found nothing. A truncated dump passes it, and so does a directory that lacks most of its files. */
export const ONLY_FOUND =
  'Each restore target is in the backup, and is recent enough. Whether the data is complete and can be restored is not checked yet: only `run` shows that.';

export function printManifestAdvice({ command, note }: ManifestAdvice): void {
  console.log(
    `\nTo compare with production, run this command on the production host before each backup:\n  ${command}\n${note}`,
  );
}
