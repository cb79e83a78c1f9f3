// Provides the storage that a backup job writes to, under production's addresses and inside the lab.
import { posix } from 'node:path';
import { text } from 'node:stream/consumers';
import { quoteForShell } from '../../../support/program/shell.ts';
import { step } from '../../../support/trace.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Reach } from '../../deploy/reach.ts';
import { homeOf, type Session } from '../../deploy/session.ts';
import { usersOf } from '../../../project/mounts/lookup.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import type { BucketNote } from '../../restore/runbook/servers/bucket-notes.ts';
import { reachServers } from '../../restore/runbook/servers/reach.ts';
import { openServers } from '../../restore/runbook/servers/open-servers.ts';
import type { ServerDirectory } from '../../restore/runbook/servers/server.ts';
import type { Target } from '../../../project/drill-file/targets.ts';
import { openMonitors, type Ping } from './pings.ts';
import type { Interval } from './ageing/age.ts';
import { type AgedStore, ageStore, isPartOf } from './ageing/age-store.ts';
import { collectStore } from './collect.ts';
import { besideServer, type InDirectory, inHelper, onNode, onServer } from './directories.ts';
import { createEmptyRepository } from './empty-repository.ts';
import type { Location, NodeLocation } from './locations.ts';
import type { PlannedStore, StoragePlan } from './plan-storage.ts';

export interface OpenStorage {
  readonly reach: Reach;
  /** What is not as in production, one sentence each. */
  readonly differences: string[];
  /** Returns what the S3 server has noted about the job's calls. Call it before `collect`. */
  readNotes(): Promise<BucketNote[]>;
  /** Returns the job's requests to the hosts under `pings` since the last call. */
  takePings(): Promise<Ping[]>;
  /** Copies all stores to where `localDrill(directory)` reads them. @throws DrillError `nothing-stored`, a finding */
  collect(directory: string): Promise<void>;
  /** Counts the files of all stores, and changes nothing that a job sees. */
  countFiles(): Promise<number>;
  /** Makes all stores older. @param targets all of the drill */
  age(targets: readonly Target[], interval: Interval): Promise<AgedStore[]>;
}

type OpenStore = Pick<OpenStorage, 'collect' | 'age' | 'countFiles'>;

const UNPACK = 'tar --extract --same-permissions --ignore-zeros';
/** In production, somebody has answered this question at the first backup. */
const KNOWN_TO_BORG = { BORG_UNKNOWN_UNENCRYPTED_REPO_ACCESS_IS_OK: 'yes' };

const isOnNodes = (location: Location): location is NodeLocation =>
  location.kind === 'path' || location.kind === 'volume';

/** Starts the servers, and creates the buckets, directories and repositories. Call it before the stacks are deployed. */
export async function openStorage(session: Session, plan: StoragePlan): Promise<OpenStorage> {
  const { swarm } = session;
  const { stores } = plan;
  const [{ servers, directoryOf, readNotes }, repositories, monitors] = await Promise.all([
    openServers(
      session,
      stores.flatMap(({ location }) => (isOnNodes(location) ? [] : location)),
    ),
    Promise.all((plan.createsRepository ? [] : stores).map((store) => createEmptyRepository(swarm, store))),
    plan.pings.length > 0
      ? step('start a server for the pings', () => openMonitors(swarm, plan.pings))
      : undefined,
  ]);
  const opened: OpenStore[] = [];
  for (const [index, store] of stores.entries()) {
    const { location } = store;
    const repository = repositories[index];
    opened.push(
      isOnNodes(location)
        ? await prepareNodes(session, store, { location, repository, hasScript: plan.hasScript })
        : await prepareServer(session, directoryOf(location) as ServerDirectory, store, repository),
    );
  }
  const reach = await reachServers(swarm, monitors ? [...servers, monitors] : servers);
  return {
    reach: {
      ...reach,
      env: { ...reach.env, ...(stores.some(({ field }) => field === 'borg') && KNOWN_TO_BORG) },
    },
    differences: stores.flatMap(({ address, location }) =>
      isOnNodes(location)
        ? []
        : `${address}: is a server of the lab that accepts any key: production's credentials are not tested`,
    ),
    readNotes,
    takePings: async () => (await monitors?.takePings()) ?? [],
    async collect(directory) {
      for (const store of opened) await store.collect(directory);
    },
    countFiles: () => sum(opened.map((store) => store.countFiles())),
    async age(targets, interval) {
      const aged: AgedStore[] = [];
      const isOutermost = (index: number): boolean =>
        !stores.some((other) => isPartOf(stores[index] as PlannedStore, other));
      for (const store of opened.filter((_, index) => isOutermost(index)))
        aged.push(...(await store.age(targets, interval)));
      return aged;
    },
  };
}

async function prepareServer(
  { swarm }: Session,
  served: ServerDirectory,
  store: PlannedStore,
  repository: Buffer | undefined,
): Promise<OpenStore> {
  const run = onServer(served);
  await run(repository ? UNPACK : 'true', { input: repository });
  await served.upload?.();
  return {
    async collect(directory) {
      const dropped = (await served.download?.()) ?? [];
      await collectStore(store, directory, { from: [run], seenAs: [served.path], dropped });
    },
    async countFiles() {
      await served.download?.();
      return countIn(run, '.');
    },
    age: async (targets, interval) => [
      await (served.edit?.(() => ageStore(besideServer(swarm, served), store, targets, interval)) ??
        ageStore(run, store, targets, interval)),
    ],
  };
}

interface OnNodes {
  readonly location: NodeLocation;
  readonly repository: Buffer | undefined;
  readonly hasScript: boolean;
}

async function prepareNodes(
  session: Session,
  store: PlannedStore,
  { location, repository, hasScript }: OnNodes,
): Promise<OpenStore> {
  const { swarm, stacks } = session;
  const users = usersOf(location.kind === 'volume' ? location.volume : location.path, stacks);
  // Copies of a restic repository can be merged file by file, and those of a borg repository can't.
  const nodes: readonly Node[] =
    store.field === 'borg' ? [homeOf(session, hasScript ? [] : users)] : swarm.nodes;
  const from = nodes.map((node) => onNode(swarm, node, location));
  if (location.kind === 'path')
    await Promise.all(nodes.map((node) => node.exec(['sh', '-ec', 'umask 0; mkdir -p "$0"', location.path])));
  // Docker gives a volume the owner that the image has there only while it is empty.
  if (repository)
    await Promise.all(from.map((run) => run(`chmod a+rwx /storage; ${UNPACK}`, { input: repository })));
  return {
    collect: (directory) => collectStore(store, directory, { from, seenAs: pathsOf(location, session) }),
    // Mounting the store would create its volume and its directory.
    countFiles: () =>
      sum(nodes.map((node) => countIn(inHelper(node), `/proc/1/root${pathOnNode(location)}`))),
    age: (targets, interval) => Promise.all(from.map((run) => ageStore(run, store, targets, interval))),
  };
}

const sum = async (counts: readonly Promise<number>[]): Promise<number> =>
  (await Promise.all(counts)).reduce((total, one) => total + one, 0);

async function countIn(run: InDirectory, path: string): Promise<number> {
  let printed = '';
  const word = quoteForShell(path);
  await run(`[ ! -e ${word} ] || find ${word} ! -type d | wc -l`, {
    read: async (output) => (printed = await text(output)),
  });
  return Number(printed);
}

const pathOnNode = (location: NodeLocation): string =>
  location.kind === 'path'
    ? location.path
    : `/var/lib/docker/volumes/${location.volume}/_data${location.path}`;

/** Returns the paths of the location on the node and in the containers that mount it. */
function pathsOf(location: NodeLocation, { stacks }: Session): string[] {
  const inContainers = stacks.flatMap(({ services, volumes }) =>
    services
      .flatMap(({ mounts }) => mounts)
      .flatMap(({ kind, source, target }) => {
        if (location.kind === 'path')
          return kind === 'bind' && isWithin(location.path, source)
            ? posix.join(target, posix.relative(source, location.path))
            : [];
        const isSame = volumes.some(({ name, fullName }) => name === source && fullName === location.volume);
        return isSame ? posix.join(target, location.path) : [];
      }),
  );
  return location.kind === 'path' ? [location.path, ...inContainers] : inContainers;
}
