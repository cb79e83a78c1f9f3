// Causes the failure of a backup job drill, and proves that it took effect.
import type { OnSwarm, RestoreRecorder } from '../../drill/job-plan.ts';
import { runCheck } from '../../drill/run-check.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { Aftermath, ProofRow } from '../../model/disaster.ts';
import { releaseOn } from '../../pipeline/deploy/deploy.ts';
import { listNames, type Names } from '../../pipeline/verify/baseline/compare/wording.ts';
import { survivorChecks } from '../../pipeline/verify/baseline/job/checks.ts';
import { saveServers, type SavingServer } from '../../pipeline/verify/baseline/job/periodic-saves.ts';
import { readSnapshot } from '../../pipeline/verify/baseline/job/snapshot.ts';
import {
  type AnonymousData,
  findAnonymousData,
} from '../../pipeline/verify/baseline/job/placement/anonymous-volumes.ts';
import { inspectContainers } from '../../pipeline/verify/baseline/stack/service-containers.ts';
import { step, withoutFacts } from '../../support/trace.ts';
import type { Seeded } from './deploy-seeded.ts';
import { DrilledApp } from './drilled-app.ts';
import type { PowerCut } from './failures/power-cut.ts';
import type { LastCommits } from './last-commits.ts';
import type { JobDrill } from './read-job.ts';
import { keepShares } from './recovery/network-storage.ts';
import { Recovery } from './recovery/recovery.ts';
import type { PlannedFailure } from './select-failures.ts';
import type { TakenBackup } from './take-backup.ts';

/** The application after the disaster. */
export interface AfterDisaster extends OnSwarm {
  readonly failure: PlannedFailure;
  readonly app: DrilledApp;
  readonly recovery: Recovery;
  /** What the failure's `disaster` has returned. */
  readonly aftermath: unknown;
  readonly lastMarker: string;
  /**
   * The mounts and servers that differed from the baseline right after the disaster. Empty if it returned its
   * own proof.
   */
  readonly damaged: readonly string[];
  readonly saving: readonly SavingServer[];
  readonly anonymous: readonly AnonymousData[];
  /** Set after a power cut that has dropped unsynced writes. */
  readonly commits: LastCommits | undefined;
}

interface Context {
  readonly drill: JobDrill;
  readonly seeded: Seeded;
  readonly backup: TakenBackup;
  readonly recorder: RestoreRecorder;
  readonly lastMarker: string;
}

export async function strike(failure: PlannedFailure, context: Context): Promise<Aftermath<AfterDisaster>> {
  const { drill, seeded, backup, recorder, lastMarker } = context;
  const isTotal = failure.name === 'total-loss' || failure.isOfJob === true;
  const saving = isTotal ? [] : await step('prepare the failure', () => prepare(context), { harness: true });
  const anonymous = await findAnonymousData(seeded.session, seeded.data, drill.layout.mounts);
  const containers = isTotal ? [] : await inspectContainers(seeded.session);
  const shares = isTotal ? [] : await keepShares(seeded.session);
  const recovery = new Recovery(drill, seeded, backup, {
    failure: failure.name,
    containers,
    shares,
    recorder,
  });
  const app = new DrilledApp(recovery);
  const aftermath = await failure.failure.disaster(app);
  const damage = hasProof(aftermath)
    ? undefined
    : await step('look for the damage', () => findDamage(context), { harness: true });
  const struck = {
    saving,
    anonymous,
    commits: failure.isCrash && (aftermath as PowerCut).commits,
    failure,
    app,
    recovery,
    aftermath,
    lastMarker,
    damaged: damage?.map(({ id }) => id) ?? [],
    get swarm(): Swarm {
      return app.swarm;
    },
  };
  return {
    proof: hasProof(aftermath) ? aftermath.proof : damage?.length ? damage : [UNHARMED],
    survivors: struck,
  };
}

const hasProof = (returned: unknown): returned is Aftermath<unknown> =>
  Array.isArray((returned as Partial<Aftermath<unknown>> | undefined)?.proof);

const INTACT = 'as in the baseline';
const UNHARMED: ProofRow = {
  what: 'any row or file of the baseline',
  id: 'data',
  before: INTACT,
  after: INTACT,
};

/**
 * The lab has pinned each service to the node of its data. Unpins those that Swarm could move in production,
 * and has the servers that save periodically save now.
 */
async function prepare({ drill, seeded: { session, data } }: Context): Promise<SavingServer[]> {
  const names = drill.placement.movable.flatMap(({ service, directory }) =>
    directory ? [] : service.fullName,
  );
  if (names.length > 0) await withoutFacts(() => releaseOn(session, names, new Map()));
  return saveServers(session, data);
}

async function findDamage({ seeded: { session, data }, backup, lastMarker }: Context): Promise<ProofRow[]> {
  const restored = await readSnapshot(session, data);
  const rows: ProofRow[] = [];
  const survivors = { lastMarker, isDamaged: () => true };
  const hasUnreadable = [...restored.servers.values()].some((one) => one instanceof Error);
  for (const check of survivorChecks({ ...backup, dropped: () => [], restored, survivors })) {
    const { subject = '' } = check;
    const { result, notChecked, reasons = [] } = await withoutFacts(() => runCheck(check));
    const damaged = reasons.find(({ code }) => code === 'data-not-survived')?.params as Names | undefined;
    const after = damaged?.total ? `lost or changed: ${listNames(damaged)}` : 'lost or unreadable';
    if (result === 'fail' || (result === 'unproven' && !notChecked && hasUnreadable))
      rows.push({ what: `data of ${subject}`, id: subject, before: INTACT, after });
  }
  return rows;
}
