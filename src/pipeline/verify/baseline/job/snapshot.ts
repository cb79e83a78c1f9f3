// Reads a digest of every row and file of the data set: before the job, after the job, and after the restore.
import type { Reading } from '../../../../databases/common/reading.ts';
import { isCountable, runsSql } from '../../../../databases/recognise.ts';
import { DrillError } from '../../../../support/errors.ts';
import { askOwn } from '../../../../support/own-question.ts';
import { currentSignal } from '../../../../support/trace.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import type { Session } from '../../../deploy/session.ts';
import { type FileManifest, readMounts } from '../files/manifest.ts';
import type { Logins } from '../../../deploy/logins.ts';
import { readDatabases } from '../databases/read-databases.ts';
import { readServerData, toReading } from '../stack/server-data.ts';
import { inspectContainers } from '../stack/service-containers.ts';
import { withServer } from './connect.ts';
import type { DataSet, Mount, Server } from './data-set.ts';
import { locateOn } from '../stack/locate-mount.ts';

/** A mount or database that does not exist is absent. */
export interface Snapshot {
  readonly copies: readonly MountCopy[];
  /** By the full name of the service: its databases, or why they could not be read. */
  readonly servers: ReadonlyMap<string, Databases | DrillError>;
}

export interface MountCopy {
  readonly files: FileManifest;
  readonly source: string;
  readonly node: string;
}

type Databases = ReadonlyMap<string, Reading>;

export async function readSnapshot(session: Session, data: DataSet): Promise<Snapshot> {
  const [copies, ...servers] = await Promise.all([
    askOwn('read the files', () => readCopies(session, data.mounts)),
    ...data.servers.map(
      async (server) =>
        [server.service.fullName, await readServer(session, server, data.logins).catch(keepError)] as const,
    ),
  ]);
  return { copies, servers: new Map(servers) };
}

function keepError(error: unknown): DrillError {
  currentSignal().throwIfAborted();
  if (error instanceof DrillError) return error;
  throw error;
}

/** Looks on every node: a restore may put the files on another one. */
async function readCopies(session: Session, mounts: readonly Mount[]): Promise<MountCopy[]> {
  const containers = await inspectContainers(session);
  const readNode = async (node: Node): Promise<MountCopy[]> => {
    const locations = await Promise.all(mounts.map((mount) => locateOn(node, mount, containers)));
    const found = mounts.flatMap((mount, index) => {
      const name = locations[index]?.name;
      return name === undefined ? [] : { ...mount, name };
    });
    if (found.length === 0) return [];
    const read = await readMounts(node, found, { withDatabases: true, isLive: true });
    return found.map(({ source }, index) => ({
      source,
      node: node.name,
      files: read[index] as FileManifest,
    }));
  };
  return (await Promise.all(session.swarm.nodes.map(readNode))).flat();
}

async function readServer(
  session: Session,
  { service, databases, excluded, users }: Server,
  logins: Logins,
): Promise<Databases> {
  const names = databases.map(({ name }) => name);
  if (runsSql(service))
    return withServer(session.swarm, service, 'read the rows', (source) =>
      readDatabases(source, names, logins.passwords, { users, excluded }),
    );
  return new Map(
    isCountable(service) ? [['', toReading(await readServerData(session, service, excluded))]] : [],
  );
}
