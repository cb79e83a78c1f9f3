// Reads a digest of every row and file of the data set: before the job, after the job, and after the restore.
import { mkdir } from 'node:fs/promises';
import { outputOrThrow, runSidecar } from '../../../../lab/containers/sidecar.ts';
import { isCountable, runsSql } from '../../../../databases/recognise.ts';
import { DrillError } from '../../../../support/errors.ts';
import { askOwn } from '../../../../support/own-question.ts';
import { currentSignal } from '../../../../support/trace.ts';
import type { Node } from '../../../../lab/swarm/node/node.ts';
import type { Session } from '../../../deploy/session.ts';
import { readServerData } from '../stack/server-data.ts';
import { inspectContainers } from '../stack/service-containers.ts';
import { withServer } from './connect.ts';
import type { DataSet, Mount, Server } from './data-set.ts';
import { locate } from './locate.ts';
import { type MountContents, readMounts } from './read-mounts.ts';
import { Spool } from './spool.ts';

/** A mount or database that does not exist is absent. */
export interface Snapshot {
  readonly copies: readonly MountCopy[];
  /** By the full name of the service: its databases, or why they could not be read. */
  readonly servers: ReadonlyMap<string, Databases | DrillError>;
}

export interface MountCopy extends MountContents {
  readonly source: string;
  readonly node: string;
}

type Databases = ReadonlyMap<string, Spool>;

/** @param directory must exist until the checks have run. Snapshots may share it. */
export async function readSnapshot(session: Session, data: DataSet, directory: string): Promise<Snapshot> {
  await mkdir(directory, { recursive: true, mode: 0o700 });
  const [copies, ...servers] = await Promise.all([
    askOwn('read the files', () => readCopies(session, data.mounts, directory)),
    ...data.servers.map(
      async (server) =>
        [server.service.fullName, await readServer(session, server, directory).catch(keepError)] as const,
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
async function readCopies(
  session: Session,
  mounts: readonly Mount[],
  directory: string,
): Promise<MountCopy[]> {
  const containers = await inspectContainers(session);
  const readNode = async (node: Node): Promise<MountCopy[]> => {
    const locations = await Promise.all(mounts.map((mount) => locate(node, mount, containers)));
    const sources = locations.map((one) => one?.source);
    const found = mounts.flatMap(({ source, excluded }, index) => {
      const from = sources[index];
      return from === undefined
        ? []
        : [{ source, excluded, from, node: node.name, root: `/mounts/${sources.indexOf(from)}` }];
    });
    if (found.length === 0) return [];
    const volumes = Object.fromEntries(found.map(({ from, root }) => [from, `${root}:ro`]));
    return readMounts(found, directory, async (argv, input, read) => {
      const spec = { image: session.swarm.imageOf('tools'), user: '0:0', argv, volumes, input };
      outputOrThrow('python3', node, 'volume-unreadable', await runSidecar(node, spec, read));
    });
  };
  return (await Promise.all(session.swarm.nodes.map(readNode))).flat();
}

async function readServer(
  session: Session,
  { service, databases, excluded }: Server,
  directory: string,
): Promise<Databases> {
  if (runsSql(service))
    return withServer(session.swarm, service, 'read the rows', async (source) => {
      const found = new Map<string, Spool>();
      for (const { name } of databases) {
        const spool = new Spool(directory);
        const exists = await source.read(name, (digest) => {
          if (digest.kind !== 'row' || !excluded.includes(digest.name)) spool.add(digest);
        });
        if (exists) found.set(name, spool);
      }
      return found;
    });
  if (!isCountable(service)) return new Map();
  const { keys, counts } = await readServerData(session, service, excluded);
  const spool = new Spool(directory);
  for (const [key, value] of keys) spool.add({ kind: 'row', name: '', key, value });
  for (const [name, size] of Object.entries(counts))
    spool.add({ kind: 'counter', name: `the count of ${name}`, value: String(size) });
  return new Map([['', spool]]);
}
