// Restores the same backup on a second swarm for destructive checks, because `watch` and `--keep` must
// preserve the first one.
import { once } from '../support/once.ts';
import type { Scope } from '../support/scope.ts';
import { step, withoutFacts } from '../support/trace.ts';
import type { Site } from '../lab/swarm/site.ts';
import type { RunContext } from './runtime.ts';
import { startNodes } from './start-nodes.ts';

/** Returns the name of a drill's second swarm in the lab. */
export const spareOf = (drill: string): string => `${drill}--spare`;

/**
 * Returns a function that restores the backup on a second swarm, and caches the result.
 * @param scope removes that swarm
 */
export function openSpare(
  { runtime, options, drill, guard }: RunContext,
  scope: Scope,
): (found: unknown) => Promise<unknown> {
  const { plan } = drill;
  const { engineVersion = options.engineVersion } = plan;
  let site: Site | undefined;
  const open = async (found: unknown): Promise<unknown> => {
    if (plan.kind !== 'stored-backup' || !('restore' in plan))
      throw new Error(`drill ${drill.name} has no stored backup for a spare swarm`);
    // Remove the nodes of a failed attempt.
    await site?.clear();
    if (!site) {
      site = await runtime.openSite(spareOf(drill.name), scope, engineVersion, { isSpare: true });
      await guard.watch(site);
    }
    const swarm = await startNodes(runtime, site, plan);
    await plan.prepare({ swarm, found });
    return plan.restore({ swarm, found, onArtifact: () => {} });
  };
  return once((found: unknown) =>
    step('restore the same again, for checks that take the data away', () => withoutFacts(() => open(found))),
  );
}
