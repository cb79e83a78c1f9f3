// Runs the table of checks for a TypeScript drill that has restored a stored backup.
import { storedChecks, type StoredChecks, type StoredContext } from '../../drill/stored-checks.ts';
import { withAdvice } from '../../drill/run-check.ts';
import type { Check } from '../../model/check.ts';
import { finding, labFailure } from '../../support/errors.ts';
import type { RestoredStacks } from '../checks/restored.ts';
import { selectChecks } from '../checks/select.ts';
import { findUnused } from '../locate/unused.ts';

const IN_TYPESCRIPT = { runner: 'typescript', hidesFileNames: true } as const;

const restoredFor = new WeakMap<StoredChecks, RestoredStacks>();

/** Adds none if the drill has made its backups itself: it compares with its baseline. @throws as `requireArrived` */
export async function addStoredChecks(restored: RestoredStacks, drillFile: string): Promise<void> {
  if (restored.found.stored.length === 0) return;
  await requireArrived(restored, drillFile);
  const checks = storedChecks.getStore();
  if (!checks) return;
  const all = merge(restoredFor.get(checks), restored);
  restoredFor.set(checks, all);
  checks.make = (context) => checksOfStored(all, context);
}

/** A drill may restore the same stacks in several calls. */
function merge(first: RestoredStacks | undefined, last: RestoredStacks): RestoredStacks {
  const isSame = first?.session.stacks === last.session.stacks && first.session.swarm === last.session.swarm;
  if (!isSame || !first.replaced || !last.replaced) return last;
  const kept = first.found.stored.filter(({ target }) => !last.data.entries.has(target.name));
  return {
    ...last,
    seconds: first.seconds + last.seconds,
    targets: [...kept.map(({ target }) => target), ...last.targets],
    found: { ...last.found, stored: [...kept, ...last.found.stored] },
    data: { ...last.data, entries: new Map([...first.data.entries, ...last.data.entries]) },
    replaced: {
      mounts: [...first.replaced.mounts, ...last.replaced.mounts],
      servers: [...first.replaced.servers, ...last.replaced.servers],
    },
  };
}

async function checksOfStored(
  restored: RestoredStacks,
  { rpo, rto, ...context }: StoredContext,
): Promise<Check[]> {
  const { session, drill, targets, found, runbook } = restored;
  const unused = runbook ? [] : await findUnused(found.stored, { drill, targets, stacks: session.stacks });
  return selectChecks(
    { ...restored, drill: { ...drill, rpo, rto }, found: { ...found, unused } },
    { ...context, ...IN_TYPESCRIPT },
  );
}

/**
 * Ends the restore if its data has not arrived. A drill may use the backup only in `seed`, where no checks follow.
 * @throws DrillError a finding for a failed check; a failure of the lab for a required one that is unproven
 */
async function requireArrived(restored: RestoredStacks, drillFile: string): Promise<void> {
  const context = { drillFile, reports: undefined };
  for (const check of selectChecks(restored, { ...context, ...IN_TYPESCRIPT, stages: ['arrival'] })) {
    const seen = withAdvice(check, await check.observe());
    if (!('unproven' in seen)) {
      if (seen.differences[0] !== undefined) throw finding(seen.differences[0], { code: 'not-arrived' });
    } else if (check.required && !seen.isOpen)
      throw labFailure(`${check.subject ?? check.name}: ${seen.unproven}`, { code: 'not-arrived' });
  }
}
