// A node of a swarm, as one of two types: running or stopped. It is only accessed through `docker exec`, so it opens no port.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Duplex } from 'node:stream';
import type { Labels } from '../../engine/api.ts';
import { connect, connectInside } from '../../engine/connect.ts';
import type { Engine } from '../../engine/engine.ts';
import { ignoreNotFound } from '../../engine/errors.ts';
import { completedOutput, dialThrough, execInContainer } from '../../engine/process.ts';
import type { ContainerProcess, ExecOptions } from '../../engine/start-process.ts';
import { requireEngineVersion } from '../../image/engine-versions.ts';
import { imageReference } from '../../image/images.ts';
import { DRILL_LABEL, OWNER_LABEL, RUN_LABEL } from '../../labels.ts';
import type { LabFacts, EngineVersion } from '../../lab.ts';
import { startTool, type ToolOptions, type VolumeAccess } from '../../tool-container.ts';
import { type Seconds, seconds } from '../../../support/clock.ts';
import { commandReason } from '../../../support/program/command-reason.ts';
import { reasonOf } from '../../../support/errors.ts';
import { waitUntil } from '../../../support/poll.ts';
import { step } from '../../../support/trace.ts';
import { nodeContainer, startNodeContainer, type NodeRole, type NodeSpec } from './container.ts';

const ENGINE_LIMIT = seconds(60);
/** Lines of log to show if the container exits. */
const LOG_LINES = 20;

/** A program beside a node, for what the node image lacks, or if the node does not answer. */
interface HelperOptions extends Pick<ToolOptions, 'argv' | 'input'> {
  /**
   * `network`: the node's addresses and firewall, which it may change. `processes`: the processes of the node and its tasks, and its file
   * systems below `/proc/1/root`.
   */
  readonly shares: 'network' | 'processes';
}

/** A helper is neither a node nor a part with a log, so it gets no other labels of the node. */
const HELPER_LABELS = [RUN_LABEL, DRILL_LABEL, OWNER_LABEL];
const labelsOfHelper = ({ labels }: NodeSpec): Labels =>
  Object.fromEntries(HELPER_LABELS.map((label) => [label, labels[label] ?? '']));

interface NodeParts {
  readonly lab: LabFacts;
  readonly spec: NodeSpec;
  /** Id of the node's container. */
  readonly id: string;
  /** The lab's engine, which runs that container. */
  readonly outer: Engine;
  /** See `beforeDiskRemoval`. */
  readonly onDiskRemoval?: readonly (() => Promise<void>)[];
}

/** What a node has whether it runs or not. */
class AnyNode {
  readonly name: string;
  readonly role: NodeRole;
  /** Id of the node's container in the lab's engine. */
  readonly id: string;
  protected parts: NodeParts;
  #isDestroyed = false;

  constructor(parts: NodeParts) {
    this.name = parts.spec.name;
    this.role = parts.spec.role;
    this.id = parts.id;
    this.parts = parts;
  }

  /** Name of the volume that is its disk. */
  get volume(): string {
    return this.parts.spec.volume;
  }

  /** @internal Whether it was started with `dataDisks`. */
  get hasDataDisk(): boolean {
    return this.parts.spec.hasDataDisk === true;
  }

  /** Cuts the power, and removes the disk. */
  async destroy(): Promise<void> {
    const { outer, spec, id, onDiskRemoval = [] } = this.parts;
    await step(`destroy ${spec.name}`, async () => {
      await outer.containers.remove(id);
      for (const read of onDiskRemoval) await read();
      if (spec.diskHelper !== undefined) await ignoreNotFound(outer.containers.remove(spec.diskHelper));
      await outer.volumes.remove(spec.volume, { force: true });
    });
    this.#isDestroyed = true;
  }

  /** @internal Has `destroy` call `read` when the power is cut and the disk is still there. */
  beforeDiskRemoval(read: () => Promise<void>): void {
    this.parts = { ...this.parts, onDiskRemoval: [...(this.parts.onDiskRemoval ?? []), read] };
  }

  get isDestroyed(): boolean {
    return this.#isDestroyed;
  }

  /** Connects to it after it was started from outside, with a new client: connections to the old engine are dead. */
  reconnect(): Promise<Node> {
    return new Node(this.parts).answering();
  }
}

/** A node whose engine answers. */
export class Node extends AnyNode {
  readonly address: string;
  /** The node's own engine. */
  readonly engine: Engine;
  /** When its container started; nothing in it can be older. */
  get startedAt(): Date {
    return this.#startedAt;
  }
  #startedAt = new Date();

  /** @internal use `Node.start` */
  constructor(parts: NodeParts, engine = connectInside(parts.outer, parts.id, parts.lab.root)) {
    super(parts);
    this.address = parts.spec.address;
    this.engine = engine;
  }

  static async start(lab: LabFacts, spec: NodeSpec): Promise<Node> {
    const id = await startNodeContainer(lab, spec);
    return new Node({ lab, spec, id, outer: connect(lab.host) }).answering();
  }

  /** @internal Waits until its engine answers. */
  async answering(): Promise<this> {
    const { outer } = this.parts;
    await waitUntil(
      `the engine of ${this.name}`,
      async () => {
        const { State } = await outer.containers.inspect(this.id);
        if (!State.Running) return this.#exited(State.ExitCode);
        // Its first tasks may have started before this program notices.
        this.#startedAt = new Date(State.StartedAt);
        await this.engine.ping();
        return { done: true };
      },
      { limit: ENGINE_LIMIT },
    );
    const { engineVersion } = this.parts.spec;
    if (engineVersion !== undefined)
      requireEngineVersion(this.name, engineVersion, (await this.engine.info()).ServerVersion);
    return this;
  }

  /** Explains with the last lines of the log. */
  async #exited(exitCode: number): Promise<{ giveUp: string; output: string }> {
    const output = await this.parts.outer.containers.logs(this.id, { tail: LOG_LINES }).catch(reasonOf);
    return { giveUp: commandReason('its container exited', exitCode, output), output };
  }

  /** Runs a program on the node, such as `docker`, and returns its standard output. @throws DrillError `command-failed` */
  exec(argv: readonly string[], options: ExecOptions = {}): Promise<string> {
    return execInContainer(this.parts.outer, this.id, argv, options);
  }

  startProcess(argv: readonly string[]): Promise<ContainerProcess> {
    return this.parts.outer.containers.startProcess(this.id, argv);
  }

  /** Connects to a port of the node from the node itself. @param limit after which the connection closes if nothing answers. Default none */
  dial(port: number, address = '127.0.0.1', limit?: Seconds): Promise<Duplex> {
    const timeout = limit === undefined ? [] : ['-w', String(Math.ceil(limit))];
    return dialThrough(this.parts.outer, this.id, ['nc', ...timeout, address, String(port)]);
  }

  /** Runs a program as root in a throwaway container on this node. */
  startTool(options: ToolOptions): Promise<ContainerProcess> {
    return startTool(this.engine, { image: imageReference(this.parts.lab, 'tools'), ...options });
  }

  /** Shuts the node down, with `grace` for its containers. Its disk stays. */
  async stop(grace = seconds(20)): Promise<StoppedNode> {
    await step(`stop ${this.name}`, () => this.parts.outer.containers.stop(this.id, { grace }));
    return new StoppedNode(this.parts);
  }

  /** Kills all its processes. The disk stays, with everything that they have written. */
  async kill(): Promise<StoppedNode> {
    await step(`kill ${this.name}`, () => this.parts.outer.containers.kill(this.id));
    return new StoppedNode(this.parts);
  }

  /** Freezes all processes, including those of tasks: connections stay open, and nothing answers. */
  freeze(): Promise<void> {
    return this.parts.outer.containers.pause(this.id);
  }

  thaw(): Promise<void> {
    return this.parts.outer.containers.unpause(this.id);
  }

  /** `running`, `paused`, `exited`, …; `gone` if it has no container. */
  async containerState(): Promise<string> {
    const found = await ignoreNotFound(this.parts.outer.containers.inspect(this.id));
    return found?.State.Status ?? 'gone';
  }

  /** Starts a program beside the node, even if the node does not answer. */
  startHelper({ shares, ...program }: HelperOptions): Promise<ContainerProcess> {
    const { lab, spec, outer } = this.parts;
    const node = `container:${this.id}`;
    return startTool(
      outer,
      { image: imageReference(lab, 'tools'), ...program },
      {
        Labels: labelsOfHelper(spec),
        HostConfig:
          shares === 'network'
            ? { NetworkMode: node, CapAdd: ['NET_ADMIN'] }
            : { PidMode: node, Privileged: true },
      },
    );
  }

  /** The same to its end; returns its standard output. @throws DrillError `command-failed` */
  async execInHelper(options: HelperOptions & { readonly input?: string }): Promise<string> {
    return completedOutput(await this.startHelper(options), { argv: options.argv, where: this.name });
  }

  /** @internal Returns how a container beside the node, with the image of the tools, gets a directory of the node. */
  async accessBeside(directory: string): Promise<VolumeAccess> {
    const { spec, outer } = this.parts;
    const { State } = await outer.containers.inspect(this.id);
    const program = readFileSync(join(import.meta.dirname, 'attach-directory.py'), 'utf8');
    return {
      engine: outer,
      settings: { Labels: labelsOfHelper(spec), HostConfig: { PidMode: 'host', Privileged: true } },
      wrapper: ['python3', '-I', '-S', '-c', program, String(State.Pid), directory],
    };
  }
}

export class StoppedNode extends AnyNode {
  /** Installs another engine version on the same disk, newer or older. @throws DrillError `no-image` if the lab was opened without that version */
  async changeEngine(engineVersion: EngineVersion): Promise<StoppedNode> {
    const { lab, outer, spec: old } = this.parts;
    const spec = { ...old, engineVersion };
    const container = nodeContainer(lab, spec);
    return step(`install engine ${engineVersion} on ${this.name}`, async () => {
      await outer.containers.remove(this.id, { keepVolumes: true });
      const id = await outer.containers.create(container);
      return new StoppedNode({ ...this.parts, spec, id });
    });
  }

  async isNew(): Promise<boolean> {
    return (await this.parts.outer.containers.inspect(this.id)).State.Status === 'created';
  }

  /** @internal use `Site.moveNode` */
  async moveTo(address: string): Promise<void> {
    const { outer, spec } = this.parts;
    await outer.networks.disconnect(spec.network, this.id);
    await outer.networks.connect(spec.network, this.id, address);
    this.parts = { ...this.parts, spec: { ...spec, address } };
  }

  /** Starts it on its disk, and waits for its engine. */
  async start(): Promise<Node> {
    return step(`start ${this.name}`, async () => {
      await this.parts.outer.containers.start(this.id);
      return this.reconnect();
    });
  }
}
