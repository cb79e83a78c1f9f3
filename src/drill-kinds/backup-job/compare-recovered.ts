// The checks of the data after a recovery: what was restored has to match the backup, and what has survived
// has to be intact and current.
import type { Check, Observation } from '../../model/check.ts';
import { currentRun } from '../../drill/current-run.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { baselineChecks, survivorChecks } from '../../pipeline/verify/baseline/job/checks.ts';
import {
  liveCopyCheck,
  oneMomentChecks,
  rawFileChecks,
} from '../../pipeline/verify/baseline/job/busy/checks.ts';
import { findOrigin } from '../../pipeline/verify/baseline/job/busy/watch-servers.ts';
import { type DataSet, selectData } from '../../pipeline/verify/baseline/job/data-set.ts';
import { savesInTime } from '../../pipeline/verify/baseline/job/periodic-saves.ts';
import { readSnapshot, type Snapshot } from '../../pipeline/verify/baseline/job/snapshot.ts';
import {
  type AnonymousData,
  anonymousDataSurvives,
  noVolumeIsAboveData,
} from '../../pipeline/verify/baseline/job/placement/anonymous-volumes.ts';
import { placementChecks } from '../../pipeline/verify/baseline/job/placement/stay-with-data.ts';
import { managersReachable } from '../../pipeline/verify/baseline/swarm/managers.ts';
import { readLogins } from '../../pipeline/verify/baseline/stack/logins.ts';
import type { BackupDrill } from '../../project/drill-file/definition.ts';
import { askOwn } from '../../support/own-question.ts';
import { step } from '../../support/trace.ts';
import { joinGroups, type TargetGroup } from './layout.ts';
import type { AfterDisaster } from './strike.ts';

interface Compared {
  /** Causes come before their effects. */
  readonly checks: readonly Check[];
  /** All data: the restored data as it was right after the restore, and the surviving data as it is now. */
  readonly snapshot: Snapshot;
}

export async function compareRecovered(
  struck: AfterDisaster,
  { loses, rewrites }: Pick<BackupDrill, 'loses' | 'rewrites'>,
): Promise<Compared> {
  const { recovery, failure, lastMarker, damaged } = struck;
  const { backup, whole, groups, session } = recovery;
  const group = joinGroups(groups.map((one) => one.group));
  const [data, rest] = whole
    ? [backup.data, undefined]
    : [selectData(backup.data, group, true), selectData(backup.data, group, false)];
  // The last restore of a target counts.
  const arrived = whole?.snapshot ?? merge(groups.map(({ snapshot }) => snapshot));
  const [all, ofCopies] = await Promise.all([readAgain(struck), checkCopies(struck, arrived)]);

  const baseline = { ...backup, data, loses, rewrites };
  const isByRunbook = whole?.stacks.runbook !== undefined;
  const asArrived = baselineChecks({ ...baseline, restored: arrived, hasStarted: isByRunbook });
  // The user's `recover` may have changed data after the restore, so a difference can't be blamed on the
  // application's start.
  const turn = failure.isOwnRecovery ? undefined : 'after-start';
  const asNow = baselineChecks({ ...baseline, restored: all, hasStarted: true, turn });
  const restored = [
    ...ofCopies,
    ...asArrived.map((check) => joinReadings(check, asNow)),
    ...oneMomentChecks(backup.during, data, arrived),
  ];
  if (!rest) {
    // The lab has kept each service with its data, so placement is not the cause of any difference.
    const placement = placementChecks(session, recovery.drill.placement);
    const checks = [...noVolumeIsAboveData(session, struck.anonymous), ...restored, ...placement];
    return { checks, snapshot: arrived };
  }

  const now = selectSnapshot(all, rest);
  const survivors = { lastMarker, isDamaged: (subject: string): boolean => damaged.includes(subject) };
  const ofSurvivors = { ...backup, dropped: () => [], rewrites, survivors };
  const stopped = merge(groups.flatMap((one) => one.survivors ?? []));
  const mounts = rest.mounts.filter(({ source }) => stopped.copies.some((one) => one.source === source));
  const beforeStart = survivorChecks({
    ...ofSurvivors,
    data: { ...rest, mounts, servers: [] },
    restored: stopped,
    turn: 'before-start',
  });
  const survived = survivorChecks({ ...ofSurvivors, data: rest, restored: now }).map((check) =>
    joinReadings(check, beforeStart),
  );
  return {
    checks: [...checkSurvival(struck, group), ...restored, ...survived],
    snapshot: merge([arrived, now]),
  };
}

/** Returns a check for each server or database file that was restored from a copy of its files. */
async function checkCopies(
  { recovery: { session, backup } }: AfterDisaster,
  restored: Snapshot,
): Promise<Check[]> {
  const { during } = backup;
  const ofServers = during.servers.map(async (server): Promise<Check[]> => {
    const origin = await askOwn('look at the restored files', () => findOrigin(session, server));
    return origin === 'other' ? [] : [liveCopyCheck(server, origin, during, restored)];
  });
  return [...(await Promise.all(ofServers)).flat(), ...rawFileChecks(during, { ...backup, restored })];
}

function checkSurvival(
  { recovery, failure, anonymous, saving, commits }: AfterDisaster,
  restored: TargetGroup,
): Check[] {
  const { session, drill, containers: before, beforeRestore } = recovery;
  const run = currentRun();
  const rpo = run?.options.objectives.rpo ?? run?.drill.plan.objectives.rpo;
  const ofServers = [
    ...(commits?.checks(restored.servers) ?? []),
    ...saving
      .filter(({ service }) => failure.isCrash && !restored.servers.includes(service.fullName))
      .map((server) => savesInTime(server, rpo)),
  ];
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

/** If several snapshots have the same mount or server, the last one wins. */
const merge = (snapshots: readonly Snapshot[]): Snapshot => ({
  copies: snapshots.flatMap(({ copies }, index) =>
    copies.filter(
      ({ source }) =>
        !snapshots.slice(index + 1).some((later) => later.copies.some((one) => one.source === source)),
    ),
  ),
  servers: new Map(snapshots.flatMap(({ servers }) => [...servers])),
});

const readings = new WeakMap<AfterDisaster, Snapshot>();

/**
 * Reads all data once the application runs. The result is cached: `watch` repeats the comparison after the
 * drill's `tests` may have changed the data.
 */
async function readAgain(struck: AfterDisaster): Promise<Snapshot> {
  const { session, backup } = struck.recovery;
  // A runbook may give the services new passwords.
  const read = async (): Promise<Snapshot> =>
    readSnapshot(session, {
      ...backup.data,
      ...(struck.recovery.whole?.stacks.runbook && { logins: await readLogins(session) }),
    });
  const snapshot =
    readings.get(struck) ?? (await step('read the data of the running application', read, { harness: true }));
  readings.set(struck, snapshot);
  return snapshot;
}

const selectSnapshot = ({ copies, servers }: Snapshot, data: DataSet): Snapshot => ({
  copies: copies.filter(({ source }) => data.mounts.some((one) => one.source === source)),
  servers: new Map(
    [...servers].filter(([name]) => data.servers.some(({ service }) => service.fullName === name)),
  ),
});

const fails = (seen: Observation): boolean => 'differences' in seen && seen.differences.length > 0;
const doubts = (seen: Observation): boolean => 'unproven' in seen && !seen.isOpen;

/** Combines a check with the same check of another snapshot, and reports the worse result. */
function joinReadings(check: Check, others: readonly Check[]): Check {
  const other = others.find(({ kind, subject }) => kind === check.kind && subject === check.subject);
  if (!other) return check;
  return {
    ...check,
    async observe() {
      const seen = await check.observe();
      if (fails(seen)) return seen;
      const second = await other.observe();
      return fails(second) || (doubts(second) && !doubts(seen)) ? second : seen;
    },
  };
}
