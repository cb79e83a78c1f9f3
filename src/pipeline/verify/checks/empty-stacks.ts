// Takes the data of the restored stacks away again: for what is asked of empty volumes, and for an earlier backup.
import { posix } from 'node:path';
import { DEFAULT_LIMIT } from '../../../drill/rto.ts';
import { minutes, monotonic } from '../../../support/clock.ts';
import { scaled } from '../../../support/timeout-scale.ts';
import type { Started } from '../application/application.ts';
import { startServers } from '../../restore/fill-servers.ts';
import { startWithoutData } from '../../restore/runbook/without-backup.ts';
import { isFromBackup, type Target } from '../../../project/drill-file/targets.ts';
import { isOfHost } from '../../../project/mounts/data.ts';
import { isWithin, type ProjectPath } from '../../../project/mounts/project.ts';
import { replaceValues } from '../../restore/swarm/swarm-contents.ts';
import { deploymentOf } from '../../deploy/deployment.ts';
import { emptyMount } from '../../deploy/empty-mount.ts';
import type { RestoredStacks } from './restored.ts';

/** How long services may wait for each other. */
const START_LIMIT = minutes(3);

const lastLooks = new WeakMap<RestoredStacks['state'], () => Promise<unknown>>();

/** Registers what has to see the services with their data, if a check empties the volumes before its turn. */
export const beforeEmptying = ({ state }: RestoredStacks, look: () => Promise<unknown>): void =>
  void lastLooks.set(state, look);

/** Starts the stacks again on empty volumes, in the order of a restore, unless they run there already. */
export async function startEmpty(restored: RestoredStacks): Promise<Started> {
  const { session, targets, runbook, state, replaced } = restored;
  if (state.emptySince !== undefined) return { session, startedAt: state.emptySince };
  await lastLooks.get(state)?.();
  if (runbook) await startWithoutData(session, runbook.broughtAlong);
  else {
    await emptyStacks(restored);
    const servers =
      replaced?.servers ?? targets.flatMap((one) => (one.kind === 'dump' && !one.file ? one.service : []));
    await startServers(session, servers, scaled(DEFAULT_LIMIT), { withDumps: servers });
    await deploymentOf(session).release(scaled(START_LIMIT));
  }
  state.emptySince = monotonic();
  return { session, startedAt: state.emptySince };
}

/** Kills every task, lets none start, and empties all volumes and directories. */
export async function emptyStacks({
  session,
  targets,
  found,
  state,
  replaced,
}: RestoredStacks): Promise<void> {
  await lastLooks.get(state)?.();
  state.emptySince = undefined;
  const { swarm, stacks, addedVolumes } = session;
  await deploymentOf(session).hold();
  if (replaced) {
    for (const mount of replaced.mounts) await emptyMount(mount);
    return;
  }
  if (found.swarm) await replaceValues(session, found.swarm.manifest.objects);
  const volumes = [
    ...stacks.flatMap((stack) => stack.volumes.map(({ fullName }) => fullName)),
    ...[...(addedVolumes?.values() ?? [])].flatMap((added) => [...added.keys()]),
  ];
  const paths = targets
    .flatMap((target) => sourcesOf(target, session.ofProject ?? []))
    .filter((source) => source.startsWith('/'));
  for (const node of swarm.nodes) {
    const there = (await node.engine.volumes.list()).map(({ Name }) => Name);
    for (const name of [...volumes.filter((one) => there.includes(one)), ...paths])
      await emptyMount({ swarm, node, name });
  }
}

/** Returns the volumes, directories and files that the target filled. */
function sourcesOf(target: Target, ofProject: readonly ProjectPath[]): readonly string[] {
  if (!isFromBackup(target)) return [];
  if (target.kind === 'files') return [target.source];
  const { mounts } = target.service;
  if (target.kind === 'dump' && target.file) {
    const path = posix.join(target.file.volume, target.file.path);
    return [mounts.some(({ source }) => source === path) ? path : target.file.volume];
  }
  const isOfProject = (source: string): boolean =>
    ofProject.some(({ path }) => isWithin(path, source) || isWithin(source, path));
  return mounts
    .filter(({ source, readOnly }) => !readOnly && !isOfHost(source) && !isOfProject(source))
    .map(({ source }) => source);
}
