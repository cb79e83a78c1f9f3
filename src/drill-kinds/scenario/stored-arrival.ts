// Ends the restore of a TypeScript drill if its data has not arrived. A drill may use the backup only in `seed`, where no checks follow.
import { withAdvice } from '../../drill/run-check.ts';
import { NOTHING_RESTORED } from '../../model/nothing-restored.ts';
import type { Check } from '../../model/check.ts';
import { DrillError, finding } from '../../support/errors.ts';
import type { RestoredStacks } from '../../pipeline/verify/checks/restored.ts';
import { selectChecks } from '../../pipeline/verify/checks/select.ts';
import { findManifests } from '../../pipeline/locate/find-manifests.ts';

/** @throws DrillError a finding for a failed check; another error for a required one that is unproven */
export async function requireArrived(restored: RestoredStacks, drillFile: string): Promise<void> {
  try {
    await runChecks(restored, drillFile);
  } catch (error) {
    if (!(error instanceof DrillError && error.code === 'empty-backup')) throw error;
    // Production's manifest may show that it was empty there too.
    const { found, drill } = restored;
    const manifests = await findManifests(found.stored, { setting: drill.manifest, at: found.at });
    if (manifests.usable.length === 0) throw error;
    await runChecks({ ...restored, found: { ...found, manifests } }, drillFile);
  }
}

async function runChecks(restored: RestoredStacks, drillFile: string): Promise<void> {
  const context = { drillFile, reports: undefined };
  for (const check of selectChecks(restored, { ...context, runner: 'typescript', stages: ['arrival'] })) {
    const seen = withAdvice(check, await check.observe());
    const code = errorCodeOf(check, restored);
    if (!('unproven' in seen)) {
      if (seen.differences[0] !== undefined)
        throw finding(seen.differences[0], {
          code,
          findings: seen.reasons,
          ...(code === 'empty-backup' && { hint: NOTHING_RESTORED }),
        });
    } else if (check.required && !seen.isOpen)
      throw new DrillError(`${check.subject ?? check.name}: ${seen.unproven}`, {
        code,
        findings: seen.reasons,
        blame: code === 'folder-in-tar' ? 'harness' : 'lab',
      });
  }
}

/** Drills may catch errors by these released codes. */
function errorCodeOf({ kind, subject = '' }: Check, { data }: RestoredStacks): string {
  if (kind === 'tar-in-place') return 'folder-in-tar';
  const entry = data.entries.get(subject);
  if (entry?.kind === 'files' && entry.compared === 0) return 'empty-backup';
  if (entry?.kind !== 'dump') return 'not-arrived';
  if (entry.rows === 0 && entry.uncounted === undefined) return 'empty-backup';
  return entry.unproven === undefined ? 'not-arrived' : 'other-version';
}
