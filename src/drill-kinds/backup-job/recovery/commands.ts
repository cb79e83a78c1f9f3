// What people type on real machines for each step of a recovery. All of it is typed in one shell, in the
// project's directory on a manager. It has no value of the lab: what differs is a variable.
import { dirname, isAbsolute, relative } from 'node:path';
import { SWARM_PORT } from '../../../lab/swarm/membership.ts';
import { startConstraint } from '../../../lab/swarm/service/hold.ts';
import { DRILL_VARIABLE } from '../../../model/failure.ts';
import type { ReadValue } from '../../../pipeline/deploy/externals.ts';
import type { PlannedNode } from '../../../pipeline/deploy/nodes.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import type { Stacks } from '../../../pipeline/deploy/session.ts';
import type { PlannedRunbook } from '../../../pipeline/restore/runbook/plan.ts';
import type { StackFacts } from '../../../project/compose/facts.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { PROJECT } from '../../../support/project.ts';
import type { StepOptions } from '../../../support/trace.ts';
import {
  describeNode,
  hasOpenRole,
  isPinned,
  type NodeVariable,
  variableOf,
  withoutOpenPins,
} from './node-names.ts';

const RESTORE = `npx swarm-drill restore "$${DRILL_VARIABLE}"`;

const VARIABLES: Readonly<Record<string, string>> = {
  [DRILL_VARIABLE]: 'the drill of your stored backup',
  ADDRESS: 'IP address of the manager on which you type',
  LOST: 'host names of the lost nodes, separated by spaces',
  ROLE: 'manager or worker: the role of the lost node',
  LAST_GOOD: 'name or UTC date of the last good backup, e.g. 2026-12-20',
};

export class Commands {
  readonly #layout: Pick<Stacks, 'nodes' | 'stacks'>;
  /** The manager on which the commands are typed, if it is a new one. */
  #first: PlannedNode | undefined;
  /** The other new nodes. */
  #added: readonly PlannedNode[] = [];

  constructor(layout: Pick<Stacks, 'nodes' | 'stacks'>) {
    this.#layout = layout;
  }

  /** Call it before the commands that name these nodes. */
  replacing(lost: readonly PlannedNode[]): void {
    const managers = this.#layout.nodes.nodes.filter(({ role }) => role === 'manager');
    this.#first = managers.every((one) => lost.includes(one)) ? managers[0] : undefined;
    this.#added = lost.filter((one) => one !== this.#first);
  }

  /** @param workers those that still belong to the lost swarm */
  newSwarm(workers: readonly PlannedNode[] = []): StepOptions {
    const first = this.#first ? [this.#first] : [];
    return this.#typed('Switch off the lost machines. Start a new swarm on machines that have Docker.', [
      ...workers.map((node) => `${this.#dockerOn(node)} swarm leave --force`),
      'docker swarm init --advertise-addr "$ADDRESS"',
      ...this.#joinLines([...this.#added, ...workers]),
      ...this.#labelLines([...first, ...this.#added, ...workers]),
    ]);
  }

  forceCluster(): StepOptions {
    return this.#typed(
      'Switch off the lost managers, and make this one the only manager. If the swarm is locked, add `--autolock` to the first command. If no node is listed after a minute, restart Docker.',
      ['docker swarm init --force-new-cluster --advertise-addr "$ADDRESS"', AWAIT_LEADER],
    );
  }

  /** @param services full names of those whose data is lost @param hasQuorum whether lost managers are still members of raft */
  removeLost(services: readonly string[], hasQuorum: boolean): StepOptions {
    const demote = [
      'docker node demote $LOST',
      "while docker node inspect -f '{{json .ManagerStatus}}' $LOST | grep -qvx null; do sleep 1; done",
    ];
    const hold = services.length > 0 ? ', and hold their services until the restore starts them' : '';
    return this.#typed(`Switch off the lost nodes. Remove them from the swarm${hold}.`, [
      ...(hasQuorum ? [AWAIT_LEADER] : []),
      ...(hasQuorum && this.#added.some((node) => node.role === 'manager' || this.#asksRole(node))
        ? demote
        : []),
      'docker node rm --force $LOST',
      ...services.map((name) =>
        commandLine(['docker', 'service', 'update', '-d', '--constraint-add', startConstraint(name), name]),
      ),
    ]);
  }

  join(): StepOptions {
    return this.#typed('Join new machines that have Docker.', [
      ...this.#joinLines(this.#added),
      ...this.#labelLines(this.#added),
    ]);
  }

  /** @param missing the external objects that the swarm lacks */
  deploy(
    missing: readonly Pick<ReadValue, 'kind' | 'name'>[] = [],
    networks: readonly string[] = [],
  ): StepOptions {
    const files = missing.map(({ kind, name }) => ({
      line: commandLine(['docker', kind, 'create', name]),
      name: `${kind}_${name}`.replaceAll(/\W/g, '_').toUpperCase(),
      about: `file with the value of the ${kind} ${name}`,
    }));
    const lines = [
      ...files.map(({ line, name }) => `${line} "$${name}"`),
      ...networks.map((name) =>
        commandLine(['docker', 'network', 'create', '--driver', 'overlay', '--attachable', name]),
      ),
      ...this.#layout.stacks.map(startLine),
    ];
    return this.#typed('Start the application.', lines, files);
  }

  /** @param isEarlier whether the newest backup is bad */
  restoreAll(isEarlier: boolean): StepOptions {
    return this.#typed(`Restore everything. ${AFTER_RESTORE}`, [
      this.#restoreLine(isEarlier ? ['--at "${LAST_GOOD:?}"'] : []),
    ]);
  }

  follow({ file, fields }: PlannedRunbook): StepOptions {
    const before = fields['starts-empty'] ? 'Start the services without data. ' : '';
    const after = fields['starts-after'] ? ' Then start the services.' : '';
    return this.#typed(`${before}Follow your runbook ${relative(PROJECT, file)}.${after}`, []);
  }

  restoreOnly(targets: readonly string[]): StepOptions {
    const only = commandLine(targets.flatMap((name) => ['--only', name]));
    // The restore starts only the containers that it has stopped.
    const projects = this.#layout.stacks.filter(({ project }) => project);
    return this.#typed(`Restore ${targets.join(' and ')}. ${AFTER_RESTORE}`, [
      this.#restoreLine([only, '--set-aside']),
      ...projects.map(startLine),
    ]);
  }

  check(): StepOptions {
    return orchestratorOf(this.#layout).hasNodes
      ? this.#typed(
          'You are done when every node is ready, every service has its replicas, and the application responds.',
          ['docker node ls && docker service ls'],
        )
      : this.#typed(
          'You are done when every service runs, and the application responds.',
          this.#layout.stacks.map((stack) => inFolder(stack, composeWords(stack, ['ps', '--all']))),
        );
  }

  /** The nodes that a restore has to reach. A surviving manager without a constraint is like the one in use. */
  get #named(): PlannedNode[] {
    const survivors = this.#layout.nodes.nodes.filter(
      (node) => node !== this.#first && (node.role === 'worker' || isPinned(node, this.#layout)),
    );
    return this.#layout.nodes.nodes.length === 1 ? [] : [...new Set([...this.#added, ...survivors])];
  }

  /** With one lost node, people say which role it had. With more, they join so many of each role, and then label one. */
  #asksRole = (node: PlannedNode): boolean =>
    !this.#first && this.#added.length === 1 && hasOpenRole(node, this.#layout);

  #variableOf(node: PlannedNode): NodeVariable {
    const isByRole = this.#first !== undefined || this.#added.length > 1;
    const among = this.#named.map(({ name }) => name);
    const isNew = this.#first !== undefined || this.#added.includes(node);
    return variableOf(node.name, among, isByRole && isNew ? withoutOpenPins(this.#layout) : this.#layout);
  }

  #addressOf = (node: PlannedNode): string => `"ssh://$${this.#variableOf(node).name}"`;
  #dockerOn = (node: PlannedNode): string => `docker -H ${this.#addressOf(node)}`;

  #restoreLine(options: readonly string[]): string {
    return [RESTORE, ...options, ...this.#named.map((node) => `--node ${this.#addressOf(node)}`)].join(' ');
  }

  #joinLines(nodes: readonly PlannedNode[]): string[] {
    return nodes.map((node) => {
      const token = `"$(docker swarm join-token -q ${this.#asksRole(node) ? '"$ROLE"' : node.role})"`;
      return `${this.#dockerOn(node)} swarm join --token ${token} "$ADDRESS:${SWARM_PORT}"`;
    });
  }

  #labelLines(nodes: readonly PlannedNode[]): string[] {
    return nodes.flatMap((node) => {
      const options = Object.entries(node.labels).flatMap(([key, value]) => [
        '--label-add',
        `${key}=${value}`,
      ]);
      if (options.length === 0) return [];
      const isHere = node === this.#first && !hasOpenRole(node, this.#layout);
      const docker = isHere ? 'docker' : `docker -H "ssh://$${variableOf(node.name, [], this.#layout).name}"`;
      return `${commandLine(['docker', 'node', 'update', ...options])} "$(${docker} info -f '{{.Swarm.NodeID}}')"`;
    });
  }

  #typed(
    note: string,
    lines: readonly string[],
    more: readonly { readonly name: string; readonly about: string }[] = [],
  ): StepOptions {
    const line = lines.join('\n');
    const ofNodes = [
      ...this.#named.map((node) => this.#variableOf(node)),
      ...this.#layout.nodes.nodes
        .filter((node) => isPinned(node, this.#layout))
        .map(({ name }) => variableOf(name, [], this.#layout)),
    ];
    const known = [
      ...Object.entries(VARIABLES),
      ...[...ofNodes, ...more].map(({ name, about }) => [name, about] as const),
    ];
    const variables = known.filter(([name]) => new RegExp(`\\$\\{?${name}\\b`).test(line));
    return { command: { on: this.#machine, line, note, variables: Object.fromEntries(variables) } };
  }

  get #machine(): string {
    if (!orchestratorOf(this.#layout).hasNodes) return this.#first ? 'the new machine' : 'the machine';
    const layout = withoutOpenPins(this.#layout);
    const first = layout.nodes.nodes.find(({ name }) => name === this.#first?.name);
    return first ? `a new ${describeNode(first, layout)}` : 'a manager that runs';
  }
}

const AWAIT_LEADER = 'until docker node ls; do sleep 2; done';
const AFTER_RESTORE = 'Confirm the plan, and then follow the list "Left to do".';

const composeWords = ({ project }: StackFacts, words: readonly string[]): string[] => [
  ...['docker', 'compose', ...(project?.options ?? [])],
  ...words,
];

function startLine(stack: StackFacts): string {
  const files = stack.files.flatMap((file) => ['--compose-file', file]);
  return inFolder(
    stack,
    stack.project
      ? composeWords(stack, ['up', '--detach'])
      : ['docker', 'stack', 'deploy', ...files, '--with-registry-auth', stack.name],
  );
}

/** Runs it beside the compose files, with production's values of their variables. */
function inFolder({ project, files: [file = ''], variables }: StackFacts, words: readonly string[]): string {
  const folder = project?.folder ?? dirname(file);
  const path = relative(PROJECT, folder);
  const before = [
    ...(variables.length > 0 ? [`values=$(${RESTORE} --print-env)`, 'eval "$values"'] : []),
    ...(path === '' ? [] : [commandLine(['cd', path])]),
  ];
  const line = commandLine(words.map((word) => (isAbsolute(word) ? relative(folder, word) || '.' : word)));
  return before.length === 0 ? line : `(${[...before, line].join(' && ')})`;
}
