// Translates the arguments of `restoreInto` and `runbook` for the restore sequence that drill files use.
import { hideNamesIn } from '../../pipeline/verify/baseline/files/without-names.ts';
import { removeVolume } from '../../lab/containers/empty-volume.ts';
import { isBindMount, type Volume } from '../../lab/containers/volume.ts';
import { step } from '../../support/trace.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import { isDataDirectory } from '../../databases/recognise.ts';
import type { Filled } from '../../pipeline/verify/checks/restored.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { asWritten } from '../../project/compose/names.ts';
import { mountedBy } from '../../project/drill-file/early-services.ts';
import { emptyMount } from '../../pipeline/deploy/empty-mount.ts';
import { volumeOf } from '../../pipeline/deploy/session.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { findService } from '../../project/mounts/lookup.ts';
import type { Artifacts } from '../../pipeline/restore/restored-data.ts';
import { databaseTarget, type DatabaseTarget } from '../../pipeline/verify/baseline/stack/stack-database.ts';
import { type RestoredPart, withDistinctNames } from './stored-names.ts';
import {
  isStoredPart,
  type RestoreSession,
  type ScenarioSession,
  type UnwrappedPart,
} from './stored-part.ts';
import { WrappedParts } from './stored-wrapped.ts';

export interface RestoresInto<Target> {
  /** @param session for a wrapper to pass on to the part of a stored backup */
  restoreInto(target: Target, session?: RestoreSession): Promise<unknown>;
}

/** Artifacts of any method to restore, by the names of the compose files. */
export interface StackData {
  /** By volume or bind mount, restored while nothing uses it. */
  readonly volumes?: Readonly<Record<string, RestoresInto<Volume>>>;
  /** By service, restored into its running, new server. */
  readonly databases?: Readonly<Record<string, RestoresInto<DatabaseTarget>>>;
}

interface Resolved {
  readonly stored: readonly StoredTarget[];
  readonly artifactsFor: (restoring: RestoreSession) => Artifacts;
  /** The mounts and servers whose data is replaced. The caller has to empty the mounts first. */
  readonly replaced: NonNullable<Filled['replaced']>;
}

/** @throws DrillError `usage` for an unknown name; a finding for a part that the backup lacks */
export async function resolveData(session: ScenarioSession, data: StackData): Promise<Resolved> {
  const { swarm, stacks } = session;
  const volumes = Object.entries(data.volumes ?? {}).map(([name, from]) => ({
    volume: volumeOf(session, name),
    from,
  }));
  const servers = Object.entries(data.databases ?? {}).map(([name, from]) => ({
    name,
    service: findService(name, stacks, 'service'),
    from,
  }));
  const stored = await Promise.all([
    ...volumes.flatMap(({ volume, from }) => (isStoredPart(from) ? from.findFor(volume.name, session) : [])),
    ...servers.flatMap(({ service, from }) => (isStoredPart(from) ? from.findFor(service, session) : [])),
  ]);
  for (const { target } of stored) if (target.kind === 'files') hideNamesIn(target.source);
  // A server that has started too early has to initialise its data directory again.
  const ofServers = servers.flatMap(({ service }) => dataMountsOf(service, stacks));
  const replaced = [
    ...volumes.map(({ volume }) => volume),
    ...ofServers.map((name) => volumeOf(session, name)),
  ];
  return {
    stored: withDistinctNames(stored),
    replaced: {
      mounts: [...new Map(replaced.map((volume) => [volume.name, volume])).values()],
      servers: servers.map(({ service }) => service),
    },
    artifactsFor: (restoring) => ({
      volumes: volumes
        .filter(({ from }) => !isStoredPart(from))
        .map(({ volume, from }) => ({
          name: asWritten(volume.name, stacks),
          async restore() {
            // The deployment has copied the project's committed files into a bind mount, so empty it again.
            if (isBindMount(volume)) await emptyMount(volume);
            await from.restoreInto(volume, restoring);
          },
        })),
      servers: servers
        .filter(({ from }) => !isStoredPart(from))
        .map(({ name, service, from }) => ({
          name,
          service,
          restore: async () => from.restoreInto(await databaseTarget(swarm, service), restoring),
        })),
    }),
  };
}

/** Returns the full names of the server's volumes, and the path of its data directory if that is a bind mount. */
function dataMountsOf(service: ServiceFacts, stacks: readonly StackFacts[]): string[] {
  const mounts = service.mounts.filter(
    ({ kind, target }) => kind === 'volume' || isDataDirectory(service, target),
  );
  return mountedBy(
    { ...service, mounts },
    stacks.filter(({ services }) => services.includes(service)),
  );
}

const STAGING_VOLUME = 'drill-backup';

/**
 * Returns the part as a directory of the first manager, where a runbook expects it. A tar is unpacked, as for
 * a volume.
 */
export async function findForRunbook(
  session: ScenarioSession,
  path: string,
  part: UnwrappedPart<unknown>,
): Promise<StoredTarget> {
  return placedAt(path, await part.findFor(STAGING_VOLUME, session));
}

function placedAt<T extends StoredTarget>(path: string, found: T): T {
  const forRunbook = { address: { kind: 'manager', path }, isRepository: false } as const;
  return { ...found, target: { ...found.target, name: path, source: path, forRunbook } };
}

/** Restores the artifact of a volume to a directory of the first manager. @returns the stored parts that it wraps */
export async function putOnManager(
  session: ScenarioSession,
  path: string,
  artifact: RestoresInto<Volume>,
  drillFile: string,
): Promise<RestoredPart[]> {
  const { swarm } = session;
  const wrapped = new WrappedParts(session, drillFile);
  const [node] = swarm.nodes as readonly [Node];
  const volume = { swarm, node, name: STAGING_VOLUME };
  await step(`put the backup into ${path}`, async () => {
    await artifact.restoreInto(volume, wrapped);
    const { Mountpoint } = await node.engine.volumes.inspect(volume.name);
    await node.exec(['sh', '-euc', 'mkdir -p "$1" && cp -a "$0/." "$1"', Mountpoint, path]);
    await removeVolume(volume);
  });
  return wrapped.restored.map((one) => placedAt(path, one));
}
