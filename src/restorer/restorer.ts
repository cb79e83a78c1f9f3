// The two ways to restore a backup behind one interface: swarm-drill's own restore, and the user's runbook.
import type { CheckedNeed } from '../drill/conditions.ts';
import { effectiveRto, recoveryLimit } from '../drill/rto.ts';
import type { ProofRow } from '../model/disaster.ts';
import { hasNoApplication, type Session } from '../pipeline/deploy/session.ts';
import type { OnArtifact } from '../pipeline/locate/find-stored.ts';
import type { ReadDrill } from '../pipeline/plan/read-drill.ts';
import { proveLost, restoreData, startOthers } from '../pipeline/restore/restore-stacks.ts';
import type { RestoredData } from '../pipeline/restore/restored-data.ts';
import { checkTyped } from '../pipeline/restore/runbook/check-typed.ts';
import {
  type FollowedRunbook,
  followRunbook,
  proveNothingRuns,
} from '../pipeline/restore/runbook/follow-runbook.ts';
import { checkRunbook, findForeign } from '../pipeline/restore/runbook/foreign.ts';
import type { PlannedRunbook } from '../pipeline/restore/runbook/plan.ts';
import { onlyNamed } from '../pipeline/restore/runbook/runbook-targets.ts';
import { serveBackups, type Served } from '../pipeline/restore/runbook/serve-backups.ts';
import { commandToStart } from '../pipeline/restore/runbook/start-services.ts';
import type { SwarmFile } from '../pipeline/restore/swarm/file.ts';
import { dissolve } from '../pipeline/restore/swarm/restore-swarm.ts';
import { withoutKnown } from '../pipeline/restore/swarm/swarm-contents.ts';
import { type BroughtAlong, readBroughtAlong, storesOf } from '../pipeline/scripts/brought-along.ts';
import type { StackFacts } from '../project/compose/facts.ts';
import type { FoundBackup } from './found-backup.ts';
import { provideClone } from './lab/lab-files.ts';
import { restoreInLab, startWaiting } from './lab/restore-in-lab.ts';

export interface Restorer {
  /** Checks the requirements that are specific to this restorer, before anything starts. */
  readonly check: () => Promise<readonly CheckedNeed[]>;
  /** Returns the stacks with the external secrets and configs whose values the drill has to know. */
  readonly needingValues: (swarm: SwarmFile | undefined) => readonly StackFacts[];
  readonly readBroughtAlong: () => Promise<BroughtAlong>;
  /** Prepares the empty swarm. @returns proof that it has none of the data that will be restored */
  readonly prepare: (session: Session, found: FoundBackup) => Promise<readonly ProofRow[]>;
  readonly restore: (session: Session, found: FoundBackup, hooks: RestoreHooks) => Promise<RestoreResult>;
}

export interface RestoreHooks {
  readonly onArtifact: OnArtifact;
  /** As for `restoreData`. */
  readonly checksAtRest?: boolean | undefined;
  /** Runs after the restore, before the application starts. Not with a runbook, which starts the application itself. */
  readonly beforeStart?: ((session: Session) => Promise<void>) | undefined;
}

interface RestoreResult {
  readonly data: RestoredData;
  readonly runbook?: FollowedRunbook;
}

export const restorerOf = (read: ReadDrill): Restorer =>
  read.runbook ? byRunbook(read, read.runbook) : bySwarmDrill(read);

const bySwarmDrill = (read: ReadDrill): Restorer => ({
  check: async () => [],
  needingValues: (swarm) => withoutKnown(read.stacks, swarm?.manifest.objects),
  readBroughtAlong: async () => ({ files: [], values: {}, secrets: [] }),
  async prepare(session, found) {
    const { swarm } = session;
    const rows = await proveLost(session, found.stored);
    if (found.swarm) return [await dissolve(swarm, found.swarm), ...rows];
    if (isRestorable(read)) await provideClone(session, found.stored);
    for (const { name, labels } of read.nodes.nodes) await swarm.label(name, labels);
    return rows;
  },
  async restore(session, found, { beforeStart, ...hooks }) {
    const limit = recoveryLimit(read.drill.rto);
    if (isRestorable(read)) {
      // Not earlier: the restore of the swarm empties /run, and briefly runs production's tasks.
      if (found.swarm) await provideClone(session, found.stored);
      const { data, waiting } = await restoreInLab(read, session, found, { ...hooks, limit, beforeStart });
      await startWaiting(session, waiting, limit);
      return { data };
    }
    const data = await restoreData(session, found, { ...hooks, limit });
    await beforeStart?.(session);
    await startOthers(session, limit);
    return { data };
  },
});

/** `swarm-drill restore` needs an application, and runs no runbook. A dump alone is loaded into a server that the drill has made up. */
export const isRestorable = (read: ReadDrill): boolean =>
  !read.runbook && read.stacks.length > 0 && !hasNoApplication(read);

const byRunbook = (
  { stacks, knownStacks, drill, base, env }: ReadDrill,
  runbook: PlannedRunbook,
): Restorer => {
  const servedTo = new WeakMap<Session['swarm'], Served>();
  const options = { base, stacks: knownStacks, env, stores: storesOf(drill) };
  return {
    async check() {
      await commandToStart(runbook.fields, options);
      await commandToStart(runbook.fields, options, 'starts-after');
      return [...checkTyped(runbook), ...(await checkRunbook(runbook, drill, options))];
    },
    needingValues: () => onlyNamed(stacks, drill),
    readBroughtAlong: () => readBroughtAlong(runbook.fields, options),
    // The runbook has to set the node labels itself.
    async prepare(session, found) {
      const rows = [...(await proveLost(session, found.stored)), ...(await proveNothingRuns(session))];
      servedTo.set(session.swarm, await serveBackups(session, found));
      return rows;
    },
    async restore(session, found, { onArtifact }) {
      const followed = await followRunbook(session, found, {
        runbook,
        broughtAlong: found.broughtAlong,
        onArtifact,
        limit: effectiveRto(drill.rto),
        starts: await commandToStart(runbook.fields, options),
        startsAfter: await commandToStart(runbook.fields, options, 'starts-after'),
        foreign: findForeign(runbook, drill, knownStacks),
        served: servedTo.get(session.swarm),
      });
      return { data: followed.data, runbook: followed };
    },
  };
};
