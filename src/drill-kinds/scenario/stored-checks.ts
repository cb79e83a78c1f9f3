// Runs the table of checks for a TypeScript drill that has restored a stored backup.
import { storedChecks, type StoredChecks, type StoredContext } from '../../drill/stored-checks.ts';
import type { Check } from '../../model/check.ts';
import type { RestoredStacks } from '../../pipeline/verify/checks/restored.ts';
import { selectChecks } from '../../pipeline/verify/checks/select.ts';
import { isFromBackup } from '../../project/drill-file/targets.ts';
import { findUnused } from '../../pipeline/locate/unused.ts';
import { joinWorkloads } from './join-workloads.ts';
import { requireArrived } from './stored-arrival.ts';
import { joinParts, listParts } from './stored-names.ts';
import { findManifests } from '../../pipeline/locate/find-manifests.ts';
import { reportProduction } from '../../pipeline/verify/production/report-production.ts';

/** The restores of a drill so far, one for each `stack()` call. */
const restoredFor = new WeakMap<StoredChecks, readonly RestoredStacks[]>();

/**
 * Adds no checks if the drill made its backups itself, since it then compares with its baseline.
 * @throws as `requireArrived`
 */
export async function addStoredChecks(restored: RestoredStacks, drillFile: string): Promise<void> {
  if (restored.found.stored.length === 0) return;
  await requireArrived(restored, drillFile);
  const checks = storedChecks.getStore();
  if (!checks) return;
  const earlier = restoredFor.get(checks) ?? [];
  const same = earlier.find((one) => sharesStack(one, restored));
  const all = [...earlier.filter((one) => !sharesStack(one, restored)), mergeRestores(same, restored)];
  restoredFor.set(checks, all);
  checks.make = async (context) => {
    const joined = joinWorkloads(all);
    const made: Check[] = [];
    // Only the checks of the last workload may destroy data, because a later workload may need that of an earlier one.
    for (const one of joined)
      made.push(
        ...(await checksOfStored(one, {
          ...context,
          mayDestroy: context.mayDestroy && one === joined.at(-1),
        })),
      );
    return made;
  };
}

const sharesStack = (one: RestoredStacks, other: RestoredStacks): boolean =>
  one.session.stacks.some(({ name }) => other.session.stacks.some((stack) => stack.name === name));

/** A drill may restore the same stacks in several calls. */
export function mergeRestores(first: RestoredStacks | undefined, last: RestoredStacks): RestoredStacks {
  const isSame = first?.session.stacks === last.session.stacks && first.session.swarm === last.session.swarm;
  if (!isSame || !first.replaced || !last.replaced) return last;
  const { mounts, servers } = last.replaced;
  const kept = listParts(first.found.stored, first.data).filter(({ target }) =>
    target.kind === 'files'
      ? !mounts.some(({ name }) => name === target.source)
      : !servers.includes(target.service),
  );
  const { stored, data } = joinParts({ stored: last.found.stored, data: last.data }, kept);
  return {
    ...last,
    seconds: first.seconds + last.seconds,
    targets: [...stored.map(({ target }) => target), ...last.targets.filter((one) => !isFromBackup(one))],
    found: { ...last.found, stored },
    data,
    replaced: {
      mounts: [...first.replaced.mounts, ...mounts],
      servers: [...first.replaced.servers, ...servers],
    },
  };
}

async function checksOfStored(
  restored: RestoredStacks,
  { rpo, rto, ...context }: StoredContext,
): Promise<Check[]> {
  const { session, drill, targets, found, runbook } = restored;
  const unused = runbook ? [] : await findUnused(found.stored, { drill, targets, stacks: session.stacks });
  const manifests = await findManifests(found.stored, {
    setting: drill.manifest,
    at: found.at,
    history: context,
    isSwarm: session.stacks.some(({ project }) => !project),
  });
  await reportProduction(session, manifests);
  return selectChecks(
    { ...restored, drill: { ...drill, rpo, rto }, found: { ...found, unused, manifests } },
    { ...context, runner: 'typescript' },
  );
}
