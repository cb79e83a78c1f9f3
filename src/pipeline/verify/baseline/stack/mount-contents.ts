// Accounts for every volume and bind mount: it gets a check, is disposable, or makes the drill inconclusive.
import type { FileManifest } from '../files/manifest.ts';
import { runsSql } from '../../../../databases/recognise.ts';
import type { Check } from '../../../../model/check.ts';
import { unasked } from '../../../../support/own-question.ts';
import type { ServiceFacts } from '../../../../project/compose/facts.ts';
import { nameOf } from '../../../../project/compose/names.ts';
import type { Session } from '../../../deploy/session.ts';
import { findPath, sourceOf } from '../../../../project/mounts/lookup.ts';
import type { Policy } from '../compare/aspects.ts';
import { type DataMount, listDataMounts } from './data-mounts.ts';
import { explainEmpty, mountFileChecks, readMountFiles, type Replicas } from './mount-files.ts';
import { otherData, type Uncompared, adviceIfEmpty } from './other-data.ts';
import { readServerData, type ServerData, serverDataMatches, sizeOf } from './server-data.ts';

/** By the name of a volume or bind mount, prefixes of paths, keys or databases that are not compared: the application changes them by itself. */
export type LeaveOut = Readonly<Record<string, readonly string[]>>;

export interface MountContents {
  /** @internal The mounts as they were classified before the backup, so that the checks exclude the same paths. */
  readonly mounts?: readonly DataMount[];
  /** By the name of the volume or bind mount. */
  readonly volumes: Readonly<Record<string, FileManifest>>;
  /** The same for each node, if several use it. */
  readonly replicas?: Readonly<Record<string, Replicas | undefined>>;
  /** The data of servers without SQL, by the name of their volume. */
  readonly servers?: Readonly<Record<string, ServerData>>;
  /** The mounts that could not be read, by name. */
  readonly unread?: Readonly<Record<string, Uncompared>>;
  readonly leaveOut: LeaveOut;
}

/** SQL servers have their own checks. The first data directory of any other server stands for all of them. */
const withoutSqlServers = (all: readonly DataMount[]): DataMount[] =>
  all.filter(
    (mount) =>
      !mount.server ||
      mount.disposable !== undefined ||
      (!runsSql(mount.server) && siblingsOf(mount, all)[0] === mount),
  );

const siblingsOf = ({ server }: DataMount, all: readonly DataMount[]): DataMount[] =>
  all.filter((one) => one.server === server && one.disposable === undefined);

/** @throws DrillError `usage` for a name that no stack has */
function resolveLeaveOut({ stacks }: Session, leaveOut: LeaveOut): (mount: DataMount) => readonly string[] {
  const bySource = new Map(
    Object.entries(leaveOut).map(([name, paths]) => [
      sourceOf(findPath(name, stacks), stacks, 'contents'),
      paths,
    ]),
  );
  return ({ source }) => bySource.get(source) ?? [];
}

/** Returns what is left out of the volumes of a database server. */
export const leftOutOfServers =
  (session: Session, leaveOut: LeaveOut) =>
  ({ fullName }: ServiceFacts): string[] =>
    listDataMounts(session)
      .filter(({ server }) => server?.fullName === fullName)
      .flatMap(resolveLeaveOut(session, leaveOut));

export async function readMountContents(session: Session, leaveOut: LeaveOut): Promise<MountContents> {
  const leftOutOf = resolveLeaveOut(session, leaveOut);
  const volumes: Record<string, FileManifest> = {};
  const replicas: Record<string, Replicas | undefined> = {};
  const servers: Record<string, ServerData> = {};
  const unread: Record<string, Uncompared> = {};
  const read = async (mount: DataMount): Promise<void> => {
    const { name, server } = mount;
    const found =
      whyUnread(mount) ??
      (server
        ? await readServerData(session, server, leftOutOf(mount)).catch(asUnreadable)
        : await readMountFiles(session, mount, leftOutOf(mount)));
    if ('reason' in found) unread[name] = found;
    else if ('files' in found) [volumes[name], replicas[name]] = [found.files, found.replicas];
    else servers[name] = found;
  };
  const mounts = listDataMounts(session);
  await Promise.all(withoutSqlServers(mounts).map(read));
  return { mounts, volumes, replicas, servers, unread, leaveOut };
}

const asUnreadable = (error: unknown): Uncompared => ({
  reason: `is unreadable (${unasked(error).message})`,
});

function whyUnread({ disposable, place, isWritable }: DataMount): Uncompared | undefined {
  if (disposable !== undefined) return { reason: `is disposable (${disposable})`, isAccepted: true };
  if (place.role !== 'backup') return undefined;
  return { reason: 'is only used by a backup sidecar', ...(!isWritable && { isAccepted: true }) };
}

export function mountChecks(session: Session, baseline: MountContents, policy: Policy): Check[] {
  const leftOutOf = resolveLeaveOut(session, baseline.leaveOut);
  const all = baseline.mounts ?? listDataMounts(session);
  const checks: Check[] = [];
  const uncompared = new Map<DataMount, Uncompared>();
  for (const mount of withoutSqlServers(all)) {
    const { name, server } = mount;
    const leaveOut = leftOutOf(mount);
    const [files, data] = [baseline.volumes[name], baseline.servers?.[name]];
    if (files) {
      const own = mountFileChecks(
        session,
        mount,
        { files, replicas: baseline.replicas?.[name] },
        { leaveOut, policy },
      );
      checks.push(...own);
      if (own.length === 0) uncompared.set(mount, explainEmpty(session, mount, files, leaveOut));
    } else if (server && data && sizeOf(data) > 0) {
      const read = (): Promise<ServerData> => readServerData(session, server, leaveOut);
      const ifEmpty = adviceIfEmpty(siblingsOf(mount, all));
      checks.push(serverDataMatches({ name: nameOf(server, session.stacks), ifEmpty }, data, read, policy));
    } else if (data) {
      const reason =
        'had no permanent data before the backup, so its restore was not tested. Fill it in `seed`';
      for (const one of siblingsOf(mount, all)) uncompared.set(one, { reason });
    } else uncompared.set(mount, baseline.unread?.[name] ?? { reason: 'is not in the baseline' });
  }
  return uncompared.size > 0 ? [...checks, otherData(uncompared)] : checks;
}
