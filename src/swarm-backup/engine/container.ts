// A container that acts as a manager, e.g. a node that `run --keep` left: its engine stops and starts with the container, and
// its data root is reached through a helper that shares its volumes.
import { randomBytes } from 'node:crypto';
import type { ContainerInspection } from '../../lab/engine/api.ts';
import { connect, connectInside, unreachableReason } from '../../lab/engine/connect.ts';
import type { Engine } from '../../lab/engine/engine.ts';
import { isConflict, isNotFound, unlessNotModified } from '../../lab/engine/errors.ts';
import { dialThrough } from '../../lab/engine/process.ts';
import { OWNER_LABEL, ownerIsGone, ownerOf, RUN_LABEL } from '../../lab/labels.ts';
import type { Seconds } from '../../support/clock.ts';
import { DrillError, usage } from '../../support/errors.ts';
import type { Scope } from '../../support/scope.ts';
import { containerDataRoot } from './container-data-root.ts';
import { readPathInContainer } from './host-path.ts';
import { ANSWER_LIMIT, ENGINE_LIMIT, type Manager, waitUntilAnswering } from './manager.ts';
import { GREETING_LIMIT } from '../../lab/swarm/peers.ts';

interface ContainerOptions {
  /** The engine that the container runs on. */
  readonly engine: string;
  /** Name or id. */
  readonly node: string;
  /** In the container. */
  readonly dataRoot?: string | undefined;
  /** See `Manager.limit`. */
  readonly limit?: Seconds | undefined;
  readonly scope: Scope;
}

/** The manager in the container `id` of `outer`. */
export function containerManager(
  outer: Engine,
  id: string,
  { name, root, limit = ENGINE_LIMIT }: Pick<Manager, 'name' | 'root'> & Pick<ContainerOptions, 'limit'>,
): Manager {
  const { containers } = outer;
  const manager: Manager = {
    name,
    engine: connectInside(outer, id).withLimit(ANSWER_LIMIT),
    root,
    limit,
    startCommand: `docker start ${id}`,
    async addresses() {
      // A stopped container has only the address that was reserved for it.
      const { Networks } = (await containers.inspect(id)).NetworkSettings;
      return Object.values(Networks)
        .flatMap(({ IPAddress, IPAMConfig }) => [
          IPAddress,
          (IPAMConfig as { readonly IPv4Address?: string } | null)?.IPv4Address ?? '',
        ])
        .filter(Boolean);
    },
    readPath: (path) => readPathInContainer(outer, id, path),
    dial: (address, port) =>
      dialThrough(outer, id, ['nc', '-w', String(GREETING_LIMIT), address, String(port)]),
    stop: () => containers.stop(id, { grace: limit }).catch(unlessNotModified),
    async start() {
      await containers.start(id).catch(unlessNotModified);
      await waitUntilAnswering(manager);
    },
  };
  return manager;
}

/** @throws DrillError when the engine doesn't answer, there is no such container, or it has no volume for its data root */
export async function openContainerManager(options: ContainerOptions): Promise<Manager> {
  const { engine, node, dataRoot = '/var/lib/docker', scope } = options;
  const outer = connect(engine);
  const reason = await unreachableReason(outer);
  if (reason !== undefined)
    throw new DrillError(`the engine at ${engine} doesn't answer: ${reason}`, {
      code: 'no-engine',
      hint: 'Start Docker, or pass the address of the right Docker engine with --engine.',
    });
  const found = await inspect(outer, node);
  const name = found.Name.slice(1);
  const mount = found.Mounts.find(({ Destination }) => Destination === dataRoot);
  if (!mount)
    throw usage(
      `the container ${name} has no volume at ${dataRoot}`,
      '--node works only with a Docker-in-Docker container that keeps its Docker data in a volume. If that volume is mounted at another path, pass the path with --data-root.',
    );
  const helper = await startHelper(outer, found, scope);
  const paths = { path: dataRoot, localPath: mount.Source };
  const root = containerDataRoot({ engine: outer, helper, mountedAt: dataRoot }, paths);
  return containerManager(outer, found.Id, { name: `the node ${name}`, root, limit: options.limit });
}

async function inspect(outer: Engine, node: string): Promise<ContainerInspection> {
  try {
    return await outer.containers.inspect(node);
  } catch (cause) {
    if (!isNotFound(cause)) throw cause;
    const names = (await outer.containers.list({ all: true })).map(({ Names }) => Names[0]?.slice(1));
    throw usage(
      `the Docker engine has no container named "${node}"`,
      `Pass one of this engine's containers with --node (${names.join(', ') || 'it has none'}), or choose another Docker engine with --engine.`,
    );
  }
}

/** On a helper: the id of the node whose volumes it holds. */
export const HELPER_LABEL = 'swarm-drill.helper-of';

/** Starts a container that only mounts the node's volumes. @returns its id */
async function startHelper(outer: Engine, node: ContainerInspection, scope: Scope): Promise<string> {
  const filters = { label: [`${HELPER_LABEL}=${node.Id}`] };
  for (const { Id, Labels, Created } of await outer.containers.list({ all: true, filters }))
    // Left by a command that was killed; it would hold the volumes for ever.
    if (ownerIsGone(Labels[OWNER_LABEL] ?? '', Created * 1000))
      await outer.containers.remove(Id, { keepVolumes: true }).catch(ignoreGone);
  const name = `swarm-drill-helper-${process.pid}-${randomBytes(3).toString('hex')}`;
  scope.defer('remove the helper', () => outer.containers.remove(name, { keepVolumes: true }));
  const container = await outer.containers.create({
    name,
    Image: node.Image,
    Entrypoint: ['sleep', 'infinity'],
    Labels: { [RUN_LABEL]: 'swarm-file', [OWNER_LABEL]: ownerOf(process.pid), [HELPER_LABEL]: node.Id },
    HostConfig: { VolumesFrom: [node.Id], NetworkMode: 'none' },
  });
  await outer.containers.start(container);
  return container;
}

/** 404: it is removed; 409: another process is removing it. */
function ignoreGone(error: unknown): void {
  if (!isNotFound(error) && !isConflict(error)) throw error;
}
