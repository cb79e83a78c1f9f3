// The checks of the data after a recovery: what was restored has to match the backup, and what has survived has to be intact and current.
import type { Aspect } from '../../model/aspect.ts';
import type { Check, Observation } from '../../model/check.ts';
import { currentRun } from '../../drill/current-run.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { baselineChecks, survivorChecks } from '../../pipeline/verify/baseline/job/checks.ts';
import { selectData } from '../../pipeline/verify/baseline/job/data-set.ts';
import { savesInTime } from '../../pipeline/verify/baseline/job/periodic-saves.ts';
import { readSnapshot, type Snapshot } from '../../pipeline/verify/baseline/job/snapshot.ts';
import {
  type AnonymousData,
  anonymousDataSurvives,
  noVolumeIsAboveData,
} from '../../pipeline/verify/baseline/job/placement/anonymous-volumes.ts';
import { placementChecks } from '../../pipeline/verify/baseline/job/placement/stay-with-data.ts';
import { managersReachable } from '../../pipeline/verify/baseline/swarm/managers.ts';
import { step } from '../../support/trace.ts';
import { joinGroups, type TargetGroup } from './layout.ts';
import type { Struck } from './strike.ts';

interface Compared {
  /** Causes come before their effects. */
  readonly checks: readonly Check[];
  /** Of all data: the restored as it arrived, and the rest as it is now. */
  readonly snapshot: Snapshot;
}

export async function compareRecovered(
  struck: Struck,
  loses: readonly Aspect[] | undefined,
): Promise<Compared> {
  const { recovery, failure, lastMarker, damaged } = struck;
  const { backup, whole, groups, session } = recovery;
  const group = joinGroups(groups.map((one) => one.group));
  const [data, rest] = whole
    ? [backup.data, undefined]
    : [selectData(backup.data, group, true), selectData(backup.data, group, false)];
  // The last restore of a target counts.
  const arrived = whole?.snapshot ?? merge(groups.map(({ snapshot }) => snapshot));
  const read = (what: string, part: typeof data): Promise<Snapshot> =>
    step(`read the data that ${what}`, () => readSnapshot(session, part), { harness: true });

  const baseline = { ...backup, data, loses };
  const asArrived = baselineChecks({
    ...baseline,
    restored: arrived,
    hasStarted: whole?.stacks.runbook !== undefined,
  });
  // The user's own code may have gone on after the restore.
  const asNow = failure.isOwnRecovery
    ? baselineChecks({ ...baseline, restored: await read('was restored', data), hasStarted: true })
    : [];
  const restored = asArrived.map((check, index) => andThen(check, asNow[index]));
  if (!rest) {
    // The lab has kept each service with its data, so placement is not the cause of any difference.
    const placement = placementChecks(session, recovery.drill.placement);
    const checks = [...noVolumeIsAboveData(session, struck.anonymous), ...restored, ...placement];
    return { checks, snapshot: arrived };
  }

  const now = await read('has survived', rest);
  const survivors = { lastMarker, isDamaged: (subject: string): boolean => damaged.includes(subject) };
  const survived = survivorChecks({ ...backup, dropped: () => [], data: rest, restored: now, survivors });
  return {
    checks: [...checkSurvival(struck, group), ...restored, ...survived],
    snapshot: merge([arrived, now]),
  };
}

function checkSurvival({ recovery, failure, anonymous, saving }: Struck, restored: TargetGroup): Check[] {
  const { session, drill, containers: before, beforeRestore } = recovery;
  const run = currentRun();
  const rpo = run?.options.objectives.rpo ?? run?.drill.plan.objectives.rpo;
  const ofServers = saving
    .filter(({ service }) => failure.isCrash && !restored.servers.includes(service.fullName))
    .map((server) => savesInTime(server, rpo));
  const isRestored = ({ mount, container }: AnonymousData): boolean =>
    restored.servers.includes(container.service.fullName) ||
    restored.mounts.some(({ source }) => source === mount?.source) ||
    (mount?.targets ?? []).some(({ name }) => restored.targets.includes(name));
  const ofAnonymous = anonymousDataSurvives(
    session,
    anonymous.filter((one) => !isRestored(one)),
  );
  if (!orchestratorOf(session).hasNodes) return [...ofAnonymous, ...ofServers];
  return [
    ...ofAnonymous,
    ...placementChecks(session, drill.placement, { before, beforeRestore }),
    managersReachable(session.swarm, session.nodes.topology.managers),
    ...ofServers,
  ];
}

/** Of a mount or server that several have, the last one's version stays. */
const merge = (snapshots: readonly Snapshot[]): Snapshot => ({
  copies: snapshots.flatMap(({ copies }, index) =>
    copies.filter(
      ({ source }) =>
        !snapshots.slice(index + 1).some((later) => later.copies.some((one) => one.source === source)),
    ),
  ),
  servers: new Map(snapshots.flatMap(({ servers }) => [...servers])),
});

const fails = (seen: Observation): boolean => 'differences' in seen && seen.differences.length > 0;

/** Returns a check that also fails if the second one does. */
const andThen = (check: Check, second: Check | undefined): Check =>
  second
    ? {
        ...check,
        async observe() {
          const seen = await check.observe();
          const later = fails(seen) ? seen : await second.observe();
          return fails(later) ? later : seen;
        },
      }
    : check;
