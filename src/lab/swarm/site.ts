// A drill's network, on which its nodes are started.
import { readFile } from 'node:fs/promises';
import type { Duplex } from 'node:stream';
import { connect } from '../engine/connect.ts';
import type { ContainerSpec, Labels } from '../engine/api.ts';
import type { Engine } from '../engine/engine.ts';
import { CHECK_ENGINE_LOG, ignoreNotFound } from '../engine/errors.ts';
import { dialThrough, execInContainer } from '../engine/process.ts';
import type { ExecOptions } from '../engine/start-process.ts';
import {
  DRILL_LABEL,
  KEPT_LABEL,
  OWNER_LABEL,
  ownerOf,
  PART_LABEL,
  ROLE_LABEL,
  RUN_LABEL,
} from '../labels.ts';
import type { LabFacts, EngineVersion } from '../lab.ts';
import { sha256 } from '../../support/sha256.ts';
import { NODE_START } from '../prepare.ts';
import type { Seconds } from '../../support/clock.ts';
import { DrillError, labFailure, reasonOf } from '../../support/errors.ts';
import type { Scope } from '../../support/scope.ts';
import { currentSignal, step } from '../../support/trace.ts';
import { nodeContainer, type NodeIdentity, type NodeSpec } from './node/container.ts';
import { type NodeDisks, openDisks } from './node/disks.ts';
import { Node, StoppedNode } from './node/node.ts';
import { createSiteNetwork, type SiteAddresses } from './site-network.ts';

interface SiteOptions {
  readonly lab: LabFacts;
  /** Run id and drill name, for the labels of every object. */
  readonly run: string;
  readonly drill: string;
  readonly scope: Scope;
  /** Set by `--keep`: nothing is removed at the end. */
  readonly keep?: boolean;
  /** Engine version of new nodes. Default: the lab's own. */
  readonly engineVersion?: EngineVersion | undefined;
}

interface SiteParts {
  readonly engine: Engine;
  readonly addresses: SiteAddresses;
  readonly disks: NodeDisks;
  readonly script: string;
  /** Number of nodes started so far. */
  nodes: number;
}

export interface Server {
  /** That of the lab, which has its container. */
  readonly engine: Engine;
  readonly container: string;
  readonly address: string;
}

/** A network with fixed addresses where nodes can be started. It outlives the swarm: a restore gets the site, never the old swarm. */
export class Site {
  readonly lab: LabFacts;
  /** Name of the Docker network; other objects of the drill are named after it. */
  readonly network: string;
  readonly #options: SiteOptions;
  readonly #parts: SiteParts;

  private constructor(options: SiteOptions, network: string, parts: SiteParts) {
    this.lab = options.lab;
    this.network = network;
    this.#options = options;
    this.#parts = parts;
  }

  /** Creates the network. Closing `scope` removes everything on the site. @throws DrillError `no-subnet` */
  static async open(options: SiteOptions): Promise<Site> {
    const { lab, scope } = options;
    const engine = connect(lab.host);
    const network = `swarm-drill-${options.run}-${inDockerName(options.drill)}`;
    scope.defer('remove the network', () => ignoreNotFound(engine.networks.remove(network)));
    const addresses = await createSiteNetwork(engine, network, siteLabels(options));
    const disks = await openDisks({
      lab,
      engine,
      scope,
      labels: siteLabels(options),
      helper: `${network}-volume-helper`,
      network,
      address: addresses.helper,
    });
    const script = await readFile(NODE_START, 'utf8');
    return new Site(options, network, { engine, addresses, disks, script, nodes: 0 });
  }

  /** Engine version of new nodes; undefined for the lab's own. */
  get engineVersion(): EngineVersion | undefined {
    return this.#options.engineVersion;
  }

  /** Returns the same site with another engine version for new nodes: for restores on other versions, and upgrades. */
  withEngineVersion(engineVersion: EngineVersion | undefined): Site {
    return new Site({ ...this.#options, engineVersion }, this.network, this.#parts);
  }

  get labels(): Labels {
    return siteLabels(this.#options);
  }

  /** Labels for a container that is not a node. @param part e.g. `vault`; names its log file */
  labelsOf(part: string): Labels {
    return { ...this.labels, [PART_LABEL]: part };
  }

  /** Where nodes reach the gateway to the vault. */
  get gatewayAddress(): string {
    return this.#parts.addresses.gateway;
  }

  /** The address of a node is the same in every swarm of the site. */
  addressOf(node: NodeIdentity): string {
    return this.#parts.addresses.of(node);
  }

  /**
   * Gives a stopped node another address, which later nodes of that name get, too.
   * @param address an earlier one of the node. Default: an unused one
   * @returns the new address
   */
  async moveNode(node: StoppedNode, address?: string): Promise<string> {
    const to = this.#parts.addresses.change(node, address);
    await node.moveTo(to);
    return to;
  }

  /** Starts nodes in parallel. @throws as `startNode` */
  async startNodes(nodes: readonly NodeIdentity[]): Promise<Node[]> {
    return Promise.all(nodes.map((node) => this.startNode(node)));
  }

  /** Starts a node on an empty disk, and waits for its engine. @throws DrillError `node-start`, blaming the lab */
  async startNode(node: NodeIdentity): Promise<Node> {
    return step(`start ${node.name}`, () =>
      blameLab(node, async () => Node.start(this.lab, await this.#createDisk(node))),
    );
  }

  /**
   * Creates a machine that is no node, with a disk at `/vault`, in place of an earlier one of that name. The caller starts it, and it is removed
   * with the site.
   */
  async createServer(name: string, spec: Pick<ContainerSpec, 'Image' | 'Entrypoint'>): Promise<Server> {
    const { engine, addresses } = this.#parts;
    const container = `${this.network}-${name}`;
    const address = addresses.ofServer(name);
    const remove = async (): Promise<void> => {
      await ignoreNotFound(engine.containers.remove(container));
      await ignoreNotFound(engine.volumes.remove(container, { force: true }));
    };
    this.#options.scope.defer(`remove ${name}`, remove);
    await remove();
    await engine.volumes.create({ Name: container, Labels: this.labels });
    await engine.containers.create({
      ...spec,
      name: container,
      Hostname: name,
      Labels: this.labelsOf(name),
      HostConfig: { Binds: [`${container}:/vault`], NetworkMode: this.network, Init: true },
      NetworkingConfig: { EndpointsConfig: { [this.network]: { IPAMConfig: { IPv4Address: address } } } },
    });
    return { engine, container, address };
  }

  /** Destroys whatever runs here: what a failed restore has left has no swarm. */
  clear(): Promise<void> {
    return this.#parts.disks.clear();
  }

  /** Creates a node for a restore to write to: it was never started, and has no swarm state. */
  async createEmptyNode(node: NodeIdentity): Promise<StoppedNode> {
    const { lab } = this;
    const { engine } = this.#parts;
    return blameLab(node, async () => {
      const spec = await this.#createDisk(node);
      const id = await engine.containers.create(nodeContainer(lab, spec));
      return new StoppedNode({ lab, spec, id, outer: engine });
    });
  }

  /** A container on the site's network that runs as long as the site exists. */
  get helper(): string {
    return this.#parts.disks.helper;
  }

  /** Returns a container that mounts the disk of a node, and the disk's path in it. Its `/tmp` is the same for all disks. */
  volumeHelper(volume: string): { readonly container: string; readonly path: string } {
    return this.#parts.disks.helperFor(volume);
  }

  /** Path of a node's disk on this machine; undefined if the lab's engine is elsewhere. */
  localDisk(volume: string): string | undefined {
    return this.#parts.disks.localPath(volume);
  }

  /** Runs a program in the `volumeHelper` of a disk, and returns its standard output. @throws DrillError `command-failed` */
  execInVolumeHelper(volume: string, argv: readonly string[], options: ExecOptions = {}): Promise<string> {
    return execInContainer(this.#parts.engine, this.volumeHelper(volume).container, argv, options);
  }

  /** Connects to a port of a node from the helper container. The connection closes if nothing accepts it. @param limit for connecting */
  dial(address: string, port: number, limit: Seconds): Promise<Duplex> {
    const { engine, disks } = this.#parts;
    const argv = ['socat', '-', `TCP:${address}:${port},connect-timeout=${limit}`];
    return dialThrough(engine, disks.helper, argv);
  }

  /** Container ids of all nodes on the site, running or not. */
  async nodeContainers(): Promise<string[]> {
    return (await this.#containers(ROLE_LABEL)).map(({ Id }) => Id);
  }

  /** Logs of all containers on the site. Those of destroyed nodes are gone. */
  async logs(): Promise<{ readonly name: string; readonly text: string }[]> {
    return Promise.all(
      (await this.#containers(PART_LABEL)).map(async ({ Id, Labels }) => ({
        name: Labels[PART_LABEL] ?? '',
        text: await this.#parts.engine.containers.logs(Id),
      })),
    );
  }

  #containers(label: string) {
    const filters = {
      label: [`${RUN_LABEL}=${this.#options.run}`, `${DRILL_LABEL}=${this.#options.drill}`, label],
    };
    return this.#parts.engine.containers.list({ all: true, filters });
  }

  async #createDisk(node: NodeIdentity): Promise<NodeSpec> {
    const part = `${node.name}-${++this.#parts.nodes}`;
    const volume = `${this.network}-${part}`;
    const diskHelper = await this.#parts.disks.create(volume, node);
    return {
      name: node.name,
      role: node.role,
      hasDataDisk: node.hasDataDisk,
      address: this.addressOf(node),
      network: this.network,
      volume,
      diskHelper,
      engineVersion: this.engineVersion,
      labels: { ...this.labelsOf(part), [ROLE_LABEL]: node.role },
      script: this.#parts.script,
    };
  }
}

/** A new node contains nothing from a backup, so its failure to start says nothing about one. */
async function blameLab<T>({ name }: NodeIdentity, work: () => Promise<T>): Promise<T> {
  try {
    return await work();
  } catch (cause) {
    currentSignal().throwIfAborted();
    const { output, hint, blame } = cause instanceof DrillError ? cause : {};
    if (blame === 'usage') throw cause;
    throw labFailure(`the lab could not start ${name}: ${reasonOf(cause)}`, {
      code: 'node-start',
      node: name,
      cause,
      output,
      hint: hint ?? CHECK_ENGINE_LOG,
    });
  }
}

/** Docker takes only some characters. The digest tells `büro` from `bäro`. */
const inDockerName = (drill: string): string =>
  /^[\w.-]+$/.test(drill) ? drill : `${drill.replaceAll(/[^\w.-]/g, '-')}-${sha256(drill).slice(0, 6)}`;

const siteLabels = ({ run, drill, keep }: SiteOptions): Labels => ({
  [RUN_LABEL]: run,
  [DRILL_LABEL]: drill,
  [OWNER_LABEL]: ownerOf(process.pid),
  ...(keep && { [KEPT_LABEL]: '' }),
});
