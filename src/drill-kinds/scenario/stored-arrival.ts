// Fails the restore of a TypeScript drill at once if the data is incomplete. The final checks are not enough: a drill
// may restore the backup only in `seed`, and no checks follow that phase.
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
    if (!('unproven' in seen)) {
      if (seen.differences[0] !== undefined)
        throw finding(seen.differences[0], {
          findings: seen.reasons,
          ...(isEmpty(check, restored)
            ? { code: 'empty-backup', hint: NOTHING_RESTORED }
            : { code: 'not-arrived' }),
        });
    } else if (check.required && !seen.isOpen)
      throw new DrillError(`${check.subject ?? check.name}: ${seen.unproven}`, {
        code: 'not-arrived',
        findings: seen.reasons,
        blame: check.kind === 'tar-in-place' ? 'harness' : 'lab',
      });
  }
}

function isEmpty({ subject = '' }: Check, { data }: RestoredStacks): boolean {
  const entry = data.entries.get(subject);
  if (entry?.kind === 'files') return entry.compared === 0;
  return entry?.kind === 'dump' && entry.rows === 0 && entry.uncounted === undefined;
}
