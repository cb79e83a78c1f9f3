// Stands in for the stores that a runbook fetches the backup from. They are there before the recovery begins, as those of production are.
import { countFiles } from '../../verify/trends/count-files.ts';
import type { ArtifactFact } from '../../../model/artifact.ts';
import { choosePoints, withCopy } from '../../../sources/copy.ts';
import { step } from '../../../support/trace.ts';
import type { Session } from '../../deploy/session.ts';
import type { FilesTarget } from '../../../project/drill-file/targets.ts';
import { putFiles } from '../bring-files.ts';
import type { Arrived } from '../files.ts';
import type { FoundInStores } from '../restore-stacks.ts';
import type { RestoredData, RestoredEntry } from '../restored-data.ts';
import { artifactOf, type StoredTarget, withRecord } from '../../locate/find-stored.ts';
import { openServers } from './servers/open-servers.ts';
import { NO_SERVERS, type Reach } from '../../deploy/reach.ts';
import { reachServers } from './servers/reach.ts';
import type { Files } from './servers/server.ts';

export interface Served extends RestoredData {
  readonly reach: Reach;
  /** What was read of the real stores. */
  readonly artifacts: readonly ArtifactFact[];
}

export const NOTHING_SERVED: Served = {
  entries: new Map(),
  differences: [],
  reach: NO_SERVERS,
  artifacts: [],
};

type ForRunbook = StoredTarget<FilesTarget & Required<Pick<FilesTarget, 'forRunbook'>>>;

/** Whether the runbook gets it with a tool. Other files are those that people have brought to the manager. */
const isFetched = (one: StoredTarget): one is ForRunbook => {
  const { forRunbook } = one.target.kind === 'files' ? one.target : {};
  return forRunbook !== undefined && (forRunbook.isRepository || forRunbook.address.kind !== 'manager');
};

/**
 * 1. Starts a server for each host behind ssh, and one for all buckets.
 * 2. Gives each its files, or a repository with the backup.
 * 3. Leads the names of production's servers to them.
 * @throws DrillError as the store does when it is read
 */
export async function serveBackups(session: Session, { stored, at }: FoundInStores): Promise<Served> {
  const fetched = stored.filter(isFetched);
  if (fetched.length === 0) return NOTHING_SERVED;
  const { servers, put } = await openServers(
    session,
    fetched.map(({ target }) => target.forRunbook.address),
  );
  const entries = new Map<string, RestoredEntry>();
  const artifacts: ArtifactFact[] = [];
  const differences: string[] = [];
  for (const one of fetched) {
    const { target, item, store, mounted } = one;
    const { address, isRepository } = target.forRunbook;
    const putThere = (files: Files): Promise<Arrived> =>
      put(address, files) ?? putFiles(session, { ...one, mounted: undefined, ...files });
    if (address.kind !== 'manager')
      differences.push(
        `${target.name}: replaced by a lab server that accepts any key: production's keys are not tested`,
      );
    const arrived = await step(`put the backup at ${target.name}`, async (): Promise<Arrived> => {
      if (!isRepository) return putThere(withRecord(one, (artifact) => artifacts.push(artifact)));
      const points = choosePoints(await store.points(), item.pointName, { isOlder: at !== undefined });
      const copied = await withCopy(store, points, (folder) => putThere({ item: folder }));
      artifacts.push(artifactOf(one, undefined, store.copyLacks));
      differences.push(`${target.name}: is a copy with only ${points.map(({ name }) => name).join(', ')}`);
      // Earlier backups are compared with what is in it, not with its packs.
      return { ...copied, counted: countFiles(mounted ? [mounted] : item.entries) };
    });
    entries.set(target.name, { ...arrived, kind: 'files' });
  }
  return { entries, artifacts, differences, reach: await reachServers(session.swarm, servers) };
}
