// A running swarm: its nodes, and what an operator does with it.
import { join } from 'node:path';
import type { Member } from '../engine/api.ts';
import { unreachableReason } from '../engine/connect.ts';
import { EngineError } from '../engine/errors.ts';
import { execInContainer } from '../engine/process.ts';
import type { ExecOptions } from '../engine/start-process.ts';
import { imageReference } from '../image/images.ts';
import type { LabFacts } from '../lab.ts';
import type { VolumeAccess } from '../tool-container.ts';
import { type Seconds, seconds } from '../../support/clock.ts';
import { count } from '../../support/count.ts';
import { DrillError, labFailure, reasonOf, usage } from '../../support/errors.ts';
import { waitUntil, type Answer, type WaitOptions, writtenOr } from '../../support/poll.ts';
import { isOfMachine } from '../../support/program/machine-failure.ts';
import { commandLine } from '../../support/program/shell.ts';
import { step, operatorCommand } from '../../support/trace.ts';
import { asSettings } from '../../support/program/typed-command.ts';
import { encryptKeys } from './autolock.ts';
import { takeInventory, type Inventory } from './inventory.ts';
import { findMissingTasks, type MissingTasks, firstStarts } from './service/convergence.ts';
import {
  activateNodes,
  editMember,
  type AddressPool,
  findUnreadyNodes,
  initialiseSwarm,
  joinNodes,
  memberIds,
} from './membership.ts';
import { stackDeployOptions } from './docker-cli.ts';
import { nameNodes, type Topology } from './name-nodes.ts';
import type { NodeIdentity } from './node/container.ts';
import type { Node } from './node/node.ts';
import { permanentErrors } from './service/permanent-errors.ts';
import type { Site } from './site.ts';
import { PROJECT_LABEL, serviceOf } from './service/containers.ts';

/** Time for a busy node to list its containers; a frozen one never does. */
export const TASK_ANSWER_LIMIT = seconds(20);

/** A running swarm: its nodes, and what an operator does with it. */
export class Swarm {
  /** @internal */
  readonly lab: LabFacts;
  /** @internal Whether it began empty, and not from a backup of swarm state. */
  isNew = false;
  readonly #site: Site | undefined;
  readonly #nodes: Node[];

  /** @param site real machines have no site, only the facts about their images @param nodes the first is a manager */
  constructor(site: Site | LabFacts, nodes: readonly Node[]) {
    this.#site = 'images' in site ? undefined : site;
    this.lab = 'images' in site ? site : site.lab;
    this.#nodes = [...nodes];
  }

  /** Where its nodes are started. */
  get site(): Site {
    if (!this.#site) throw new Error('real machines have no site: nothing may start or destroy their nodes');
    return this.#site;
  }

  /** Starts nodes in parallel; the first manager initialises the swarm, and the others join. */
  static async start(site: Site, topology: Topology, addressPool?: AddressPool): Promise<Swarm> {
    const nodes = nameNodes(topology);
    requireNames(topology, nodes);
    const [first, ...others] = (await step(`start ${count(nodes.length, 'node')}`, () =>
      site.startNodes(nodes),
    )) as [Node, ...Node[]];
    await step('initialise the swarm', () => initialiseSwarm(first, addressPool));
    const swarm = new Swarm(site, [first]);
    swarm.isNew = true;
    if (others.length > 0) await step('join the nodes', () => swarm.joinNodes(others));
    else await swarm.ready();
    return swarm;
  }

  /** @internal Starts the only machine of a project of `docker compose`. Its engine is in no swarm. */
  static async startAlone(site: Site, { dataDisks = false }: Topology): Promise<Swarm> {
    const nodes = nameNodes({ managers: 1, workers: 0, dataDisks });
    return new Swarm(site, await step('start the machine', () => site.startNodes(nodes)));
  }

  /** All nodes except destroyed ones. */
  get nodes(): readonly Node[] {
    return this.#nodes.filter(({ isDestroyed }) => !isDestroyed);
  }

  /** @throws DrillError `no-node` */
  node(name: string): Node {
    const node = this.nodes.find((candidate) => candidate.name === name);
    if (node) return node;
    const names = this.nodes.map((one) => one.name).join(', ');
    throw new DrillError(`there is no node "${name}", only ${names}`, { code: 'no-node' });
  }

  /** @internal after a node was restarted or replaced */
  replace(node: Node): void {
    const index = this.#nodes.findIndex((candidate) => candidate.name === node.name);
    if (index < 0) this.#nodes.push(node);
    else this.#nodes[index] = node;
  }

  get managers(): readonly Node[] {
    return this.nodes.filter(({ role }) => role === 'manager');
  }

  get workers(): readonly Node[] {
    return this.nodes.filter(({ role }) => role === 'worker');
  }

  /**
   * Finds a manager that answers.
   * @throws DrillError `no-manager` with the reason of each; a finding if none runs, or if all engines say that they are no managers
   */
  async manager(): Promise<Node> {
    const errors: unknown[] = [];
    for (const node of this.managers) {
      try {
        await node.engine.swarm.inspect();
        return node;
      } catch (error) {
        errors.push(error);
      }
    }
    const said = this.managers.map(({ name }, index) => `${name}: ${reasonOf(errors[index])}`);
    throw new DrillError(said.length === 0 ? 'no manager runs' : `no manager answers: ${said.join('; ')}`, {
      code: 'no-manager',
      blame: errors.every((error) => error instanceof EngineError) ? 'finding' : 'harness',
    });
  }

  async leader(): Promise<Node> {
    const manager = await this.manager();
    return waitUntil(
      'a raft leader',
      async () => {
        const members = await manager.engine.nodes.list();
        const leader = members.find((member) => member.ManagerStatus?.Leader);
        return leader
          ? { done: this.node(leader.Description.Hostname) }
          : { notYet: 'no manager is reported as the leader' };
      },
      { refused: true },
    );
  }

  /** A manager to stop without moving the lead: a follower that answers and that the others reach, or else the leader. */
  async follower(): Promise<Node> {
    const leader = await this.leader();
    const reachable = (await this.members())
      .filter(({ ManagerStatus }) => ManagerStatus?.Reachability === 'reachable')
      .map(({ Description }) => Description.Hostname);
    for (const node of this.managers)
      if (
        node.name !== leader.name &&
        reachable.includes(node.name) &&
        (await unreachableReason(node.engine)) === undefined
      )
        return node;
    return leader;
  }

  /** Nodes that the swarm knows, including lost ones. */
  async members(): Promise<Member[]> {
    return (await this.manager()).engine.nodes.list();
  }

  /** Turns autolock on, and waits until every manager has encrypted its key. */
  lock(): Promise<void> {
    return step('lock the swarm', () => encryptKeys(this.managers, {}));
  }

  /** Replaces the unlock key, and waits until every manager uses the new one. */
  replaceUnlockKey(): Promise<void> {
    return step('replace the unlock key', () => encryptKeys(this.managers, { rotateManagerUnlockKey: true }));
  }

  async inventory(): Promise<Inventory> {
    return takeInventory(await this.manager(), this.nodes);
  }

  /** Reference of a workload image for a compose file. */
  imageOf(role: string): string {
    return imageReference(this.lab, role);
  }

  /** @internal Returns where this process finds the files of a node's volume or folder; undefined if only a container can reach them. */
  localDirectory(node: Node, source: string): string | undefined {
    const disk = source.startsWith('/') || node.hasDataDisk ? undefined : this.site.localDisk(node.volume);
    return disk && join(disk, 'volumes', source, '_data');
  }

  /** @internal What the kernel of its nodes can do. */
  get kernel(): { readonly hasIpvs: boolean; readonly hasEsp: boolean } {
    const { kernel = [] } = this.lab;
    return { hasIpvs: kernel.includes('ip_vs'), hasEsp: kernel.includes('esp') };
  }

  /** @internal Returns how a container that can mount the folders of this process gets a node's volume or folder; undefined if none can. */
  async accessFromHere(_node: Node, _source: string): Promise<VolumeAccess | undefined> {
    return undefined;
  }

  /** Adds labels to the ready node of that name. */
  async label(name: string, labels: Readonly<Record<string, string>>): Promise<void> {
    if (Object.keys(labels).length === 0) return;
    const manager = await this.manager();
    const added = Object.entries(labels).flatMap(([key, value]) => ['--label-add', `${key}=${value}`]);
    await step(
      `label ${name}`,
      async () => {
        const member = (await manager.engine.nodes.list()).find(
          ({ Description, Status }) => Description.Hostname === name && Status.State === 'ready',
        );
        if (!member)
          throw new DrillError(`expected a ready node "${name}" to label, the swarm has none`, {
            code: 'no-node',
          });
        await editMember(this, member.ID, (spec) => ({ ...spec, Labels: { ...spec.Labels, ...labels } }));
      },
      operatorCommand(manager, commandLine(['docker', 'node', 'update', ...added, name])),
    );
  }

  /** Runs `docker stack deploy` with the images that the nodes have. */
  async deploy(stack: string, compose: string, env: Readonly<Record<string, string>> = {}): Promise<void> {
    const manager = await this.manager();
    await step(
      `deploy the stack ${stack}`,
      async () => {
        const options = [...(await stackDeployOptions(manager)), '--compose-file', '-'];
        await manager.exec(['docker', 'stack', 'deploy', ...options, stack], {
          input: compose,
          env: asSettings(env),
        });
      },
      operatorCommand(
        manager,
        commandLine(['docker', 'stack', 'deploy', '--compose-file', `${stack}.yml`, stack]),
      ),
    );
  }

  /** Starts nodes in parallel and joins them. They take the first free names, including those of lost nodes. */
  async join(added: Partial<Topology>): Promise<void> {
    const nodes = nameNodes(added, new Set(this.nodes.map(({ name }) => name)));
    if (nodes.length === 0) return;
    await this.joinNodes(
      await step(`start ${count(nodes.length, 'node')}`, () => this.site.startNodes(nodes)),
    );
  }

  /** Joins running nodes in their roles, and waits until all nodes are ready. */
  async joinNodes(started: readonly Node[]): Promise<void> {
    const manager = await this.manager();
    // Without services there are no tasks to hold back.
    const holdBack = (await manager.engine.services.list()).length > 0;
    await joinNodes(manager, started, holdBack ? 'drain' : 'active');
    for (const node of started) this.replace(node);
    await this.ready();
    if (holdBack) await this.activate(started);
  }

  /** @internal Activates drained or paused nodes as soon as their networks are ready for tasks. */
  async activate(nodes: readonly Node[]): Promise<void> {
    const manager = await this.manager();
    // A node that is down has no peers.
    const down = await findUnreadyNodes(manager.engine, this.nodes);
    const peers = this.nodes.filter(({ name }) => !down.includes(name)).map(({ address }) => address);
    await step('activate the nodes', () => activateNodes(manager, nodes, peers));
  }

  /** Waits until every node is ready and every manager reachable. @param limit default 60 s */
  async ready(limit?: Seconds): Promise<void> {
    await waitUntil(
      'all nodes',
      async () => {
        const unready = await findUnreadyNodes((await this.manager()).engine, this.nodes);
        return unready.length === 0 ? { done: true } : { notYet: `${unready.join(', ')} not ready` };
      },
      { ...writtenOr(limit, seconds(60)), refused: true },
    );
  }

  /**
   * Removes members whose nodes are gone, and clears the labels of all others, even of a node that came back with its old ones: a service
   * that waits for a label must not start before its data is in place.
   * @returns by host name, the labels to set later: the node's own, or those of the member that it replaces
   */
  async removeLostMembers(): Promise<Record<string, Record<string, string>>> {
    const manager = await this.manager();
    const { engine } = manager;
    const alive = await memberIds(this.nodes);
    const labels: Record<string, Record<string, string>> = Object.fromEntries(
      this.nodes.map(({ name }) => [name, {}]),
    );
    const replace = async ({ ID, Description, Spec }: Member): Promise<void> => {
      const { Hostname } = Description;
      Object.assign(labels[Hostname] ?? {}, Spec.Labels);
      const own = Object.keys(Spec.Labels ?? {});
      if (!alive.has(ID))
        await step(
          `remove the lost node ${Hostname}`,
          () => engine.nodes.remove(ID),
          operatorCommand(manager, `docker node rm --force ${ID}`),
        );
      else if (own.length > 0) {
        const removed = own.flatMap((key) => ['--label-rm', key]);
        await step(
          `clear the labels of ${Hostname}, so that services wait`,
          () => editMember(this, ID, (spec) => ({ ...spec, Labels: {} })),
          operatorCommand(manager, commandLine(['docker', 'node', 'update', ...removed, ID])),
        );
      }
    };
    await Promise.all((await engine.nodes.list()).map(replace));
    return labels;
  }

  /**
   * Waits until all services, or the named ones, have all their tasks on ready nodes.
   * @param limit default 120 s, or during a recovery until the RTO is over if a task is still starting
   * @throws DrillError `wait-timeout`; `wait-given-up` if a task has an error that won't go away. They blame the lab if a node can't start
   * containers
   */
  converged(limit?: Seconds, only?: readonly string[]): Promise<void> {
    return this.waitForTasks(writtenOr(limit, seconds(120)), only);
  }

  /** @internal `converged`, with any options of a wait. */
  async waitForTasks(options: WaitOptions, only?: readonly string[]): Promise<void> {
    const isPermanent = permanentErrors();
    const starts = firstStarts();
    const look = async (): Promise<Answer<true>> => {
      const all = [...(await this.#missingTasks())].filter(([name]) => only?.includes(name) ?? true);
      starts.see(all.flatMap(([, missing]) => missing?.starting ?? []));
      const hopeless = all.find(([name, missing]) => isPermanent(name, missing));
      if (hopeless) return { giveUp: hopeless[1]?.reason ?? '' };
      const [first] = all.flatMap(([, missing]) => missing ?? []);
      return first ? { notYet: first.reason } : { done: true };
    };
    await step('wait for the services', async () => {
      try {
        await waitUntil('the services', look, {
          ...options,
          refused: true,
          isStillStarting: starts.isAnyOngoing,
        });
      } catch (error) {
        throw blameNode(error);
      }
    });
  }

  /** @internal Whether every service has all its tasks now; false if no manager says so. */
  hasAllTasks(): Promise<boolean> {
    return this.#missingTasks().then(
      (all) => [...all.values()].every((missing) => missing === undefined),
      () => false,
    );
  }

  /** Names of the services that have all their tasks now. */
  async listConverged(): Promise<string[]> {
    return [...(await this.#missingTasks())].flatMap(([name, missing]) => (missing ? [] : name));
  }

  /** Why the service lacks tasks, with the error of one if there is any; undefined if it has them all. */
  async explainMissing(service: string): Promise<string | undefined> {
    return (await this.#missingTasks()).get(service)?.reason;
  }

  async #missingTasks(): Promise<ReadonlyMap<string, MissingTasks | undefined>> {
    return findMissingTasks((await this.manager()).engine, this.nodes);
  }

  /**
   * Finds a running task of `service`. The first node that has one answers for all, so a frozen node blocks nothing.
   * @param on the only node to ask
   * @returns also its project, if `docker compose` has started the container
   */
  async taskContainer(service: string, on?: Node): Promise<{ node: Node; id: string; project?: string }> {
    const filters = { status: ['running'] };
    const silent: string[] = [];
    const found = (on ? [on] : this.nodes).map(async (node) => {
      const engine = node.engine.withLimit(TASK_ANSWER_LIMIT);
      const running = await engine.containers.list({ filters }).catch((error: unknown) => {
        // A node that is down runs no task, but others may.
        silent.push(`${node.name}: ${reasonOf(error)}`);
        return [];
      });
      const first = running.find((one) => serviceOf(one) === service);
      if (!first) throw new Error(`${node.name} runs no task of ${service}`);
      const project = 'com.docker.swarm.task.id' in first.Labels ? undefined : first.Labels[PROJECT_LABEL];
      return { node, id: first.Id, ...(project !== undefined && { project }) };
    });
    try {
      return await Promise.any(found);
    } catch {
      const unasked = silent.length > 0 ? `; no answer from ${silent.join('; ')}` : '';
      const reason = (await this.explainMissing(service).catch(() => undefined)) ?? '';
      const isDown = await this.#isScaledDown(service).catch(() => false);
      throw new DrillError(`no node has a running container of the service ${service}${unasked}`, {
        code: 'no-task',
        ...(isDown && {
          hint: `The service ${service} has 0 replicas. Set \`deploy.replicas\` to 1 or more in its compose file, or call \`operator.scaleService(swarm, '${service}', 1)\` earlier in a TypeScript drill.`,
        }),
        ...(isOfMachine(reason) && { blame: 'lab', cause: new Error(reason) }),
      });
    }
  }

  async #isScaledDown(service: string): Promise<boolean> {
    const { Spec } = await (await this.manager()).engine.services.inspect(service);
    return Spec.Mode?.Replicated?.Replicas === 0;
  }

  /**
   * Runs a program in a task of `service` and returns its standard output.
   * @throws DrillError `no-task`; `command-failed` if its exit code is not 0
   */
  async execInTask(service: string, argv: readonly string[], options: ExecOptions = {}): Promise<string> {
    const { node, id } = await this.taskContainer(service);
    return execInContainer(node.engine, id, argv, options);
  }

  /** @throws DrillError `no-task` */
  async nodeOf(service: string): Promise<Node> {
    return (await this.taskContainer(service)).node;
  }
}

/** Returns the error of a wait for services. A node that can't start containers says nothing about them. */
const blameNode = (error: unknown): unknown =>
  error instanceof DrillError && isOfMachine(error.message)
    ? labFailure(error.message, { code: error.code, output: error.output, cause: error })
    : error;

/** @throws DrillError `usage` if `limitedDisks` names an unknown node */
function requireNames({ limitedDisks = {} }: Topology, nodes: readonly NodeIdentity[]): void {
  const names = nodes.map(({ name }) => name);
  const unknown = Object.keys(limitedDisks).filter((name) => !names.includes(name));
  if (unknown.length > 0)
    throw usage(
      `\`topology.limitedDisks\` names a node that the drill does not have: ${unknown.join(', ')}`,
      `In the drill's code, use only these node names in \`topology.limitedDisks\`: ${names.join(', ')}.`,
    );
}
