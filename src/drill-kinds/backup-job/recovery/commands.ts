// What people type on real machines for each step of a recovery. All of it is typed in one shell, in the
// project's directory on a manager. It has no value of the lab: what differs is a variable.
import { relative } from 'node:path';
import { SWARM_PORT } from '../../../lab/swarm/membership.ts';
import { startConstraint } from '../../../lab/swarm/service/hold.ts';
import { DRILL_VARIABLE } from '../../../model/failure.ts';
import { listExternalValues, type ReadValue } from '../../../pipeline/deploy/externals.ts';
import type { PlannedNode } from '../../../pipeline/deploy/nodes.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import type { Stacks } from '../../../pipeline/deploy/session.ts';
import type { PlannedRunbook } from '../../../pipeline/restore/runbook/plan.ts';
import { commandLine } from '../../../support/program/shell.ts';
import { PROJECT } from '../../../support/project.ts';
import type { StepOptions } from '../../../support/trace.ts';
import {
  describeNode,
  hasOpenRole,
  hostsOf,
  isPinned,
  type NodeVariable,
  variableOf,
  withoutPins,
} from './node-names.ts';
import { RESTORE, resumeLines, startLine } from './start-lines.ts';

const VARIABLES: Readonly<Record<string, string>> = {
  [DRILL_VARIABLE]: 'the drill of your stored backup',
  ADDRESS: 'IP address of the manager on which you type',
  LOST: 'host names of the lost nodes, separated by spaces',
  ROLE: 'manager or worker: the role of the lost node',
  ASIDE: 'a directory outside of the share with space for its data',
  LAST_GOOD: 'name or UTC date of the last good backup, e.g. 2026-12-20',
};

export class Commands {
  readonly #layout: Pick<Stacks, 'nodes' | 'stacks'>;
  /** The manager on which the commands are typed, if it is a new one. */
  #first: PlannedNode | undefined;
  /** The other new nodes. */
  #added: readonly PlannedNode[] = [];

  readonly #isAnyManager: boolean;

  /** @param failure its name */
  constructor(layout: Pick<Stacks, 'nodes' | 'stacks'>, failure: string) {
    // The lab has chosen these managers. In production others may be lost, so no command may touch their data or labels.
    this.#isAnyManager = failure === 'manager-lost' || failure === 'quorum-lost';
    this.#layout = this.#isAnyManager ? withoutPins(layout, () => true) : layout;
  }

  /** Call it before the commands that name these nodes. */
  replacing(lost: readonly PlannedNode[]): void {
    const all = this.#layout.nodes.nodes;
    const isLost = ({ name }: PlannedNode): boolean => lost.some((one) => one.name === name);
    const managers = all.filter(({ role }) => role === 'manager');
    this.#first = managers.every(isLost) ? managers[0] : undefined;
    this.#added = all.filter((one) => isLost(one) && one !== this.#first);
  }

  /** @param workers those that still belong to the lost swarm */
  newSwarm(workers: readonly PlannedNode[] = []): StepOptions {
    const first = this.#first ? [this.#first] : [];
    return this.#typed(
      `Switch off the lost machines. Start a new swarm on machines that have Docker.${this.#hostNotes}`,
      [
        ...workers.map((node) => `${this.#dockerOn(node)} swarm leave --force`),
        'docker swarm init --advertise-addr "$ADDRESS"',
        ...this.#joinLines([...this.#added, ...workers]),
        ...this.#labelLines([...first, ...this.#added, ...workers]),
      ],
    );
  }

  /** Restarts Docker in the two cases in which `forceNewCluster` does. */
  forceCluster(): StepOptions {
    const force = 'docker swarm init --force-new-cluster --advertise-addr "$ADDRESS"';
    const probe = 'swarm-drill-probe';
    return this.#typed(
      'Switch off the lost managers, and make this one the only manager. These lines restart Docker, with its containers, if it has no leader after a minute, or if it refuses an overlay network. If the swarm is locked, add `--autolock` to `swarm init`, and run `docker swarm unlock` after a restart.',
      [
        force,
        `timeout 60 sh -c '${AWAIT_LEADER}' ||`,
        `  { systemctl restart docker && ${force}; }`,
        AWAIT_LEADER,
        `if docker network create --driver overlay ${probe}; then docker network rm ${probe}`,
        `else systemctl restart docker && ${AWAIT_LEADER}; fi`,
      ],
    );
  }

  /** @param withData full names of the services whose data is lost @param hasQuorum whether lost managers are still members of raft */
  removeLost(withData: readonly string[], hasQuorum: boolean): StepOptions {
    const services = this.#isAnyManager ? [] : withData;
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
      ...services.map(holdLine),
    ]);
  }

  join(): StepOptions {
    return this.#typed(
      `Join new machines that have Docker.${this.#isAnyManager ? ' Give them the labels of the lost ones.' : this.#hostNotes}`,
      [...this.#joinLines(this.#added), ...this.#labelLines(this.#added)],
    );
  }

  /** @param held full names of the services whose data is yet to be restored @param missing the external objects that the swarm lacks */
  deploy(
    held: readonly string[] = [],
    missing: readonly Pick<ReadValue, 'kind' | 'name'>[] = [],
    networks: readonly string[] = [],
  ): StepOptions {
    // All of them are named, so that a variable means the same in every section of the plan.
    const variables = nameVariables([...listExternalValues(this.#layout.stacks), ...missing]);
    const files = missing.map(({ kind, name }) => ({
      line: commandLine(['docker', kind, 'create', name]),
      name: variables.get(`${kind}_${name}`) as string,
      about: `file with the value of the ${kind} ${name}`,
    }));
    const lines = [
      ...files.map(({ line, name }) => `${line} "$${name}"`),
      ...networks.map((name) =>
        commandLine(['docker', 'network', 'create', '--driver', 'overlay', '--attachable', name]),
      ),
      ...this.#layout.stacks.map((stack) => startLine(stack, held)),
    ];
    return this.#typed(
      held.length > 0
        ? 'Deploy the application. The services without data wait for the restore.'
        : 'Start the application.',
      lines,
      files,
    );
  }

  /** @param isEarlier whether the newest backup is bad @param shares the volumes on network storage that it fills */
  restoreAll(isEarlier: boolean, shares: readonly string[] = []): StepOptions {
    const ofShares = shares.map(
      (name) =>
        ` The drill has assumed that ${name} is lost, too. If that share still has data, the restore refuses, and says how to keep or remove it.`,
    );
    return this.#typed(`Restore everything. ${AFTER_RESTORE}${ofShares.join('')} ${PRACTISE}`, [
      this.#restoreLine(isEarlier ? ['--at "${LAST_GOOD:?}"'] : []),
    ]);
  }

  follow({ file, fields }: PlannedRunbook): StepOptions {
    const before = fields['starts-empty'] ? 'Start the services without data. ' : '';
    const after = fields['starts-after'] ? ' Then start the services.' : '';
    return this.#typed(`${before}Follow your runbook ${relative(PROJECT, file)}.${after}`, []);
  }

  /** @param shares full names of volumes @param users full names of the services that mount them */
  vacate(shares: readonly string[], users: readonly string[]): StepOptions {
    const { hasNodes } = orchestratorOf(this.#layout);
    const lines = shares.flatMap((name) => {
      const running = commandLine(['docker', 'ps', '--quiet', '--filter', `volume=${name}`]);
      const move = `${commandLine(['docker', 'run', '--rm', '--volume', `${name}:/share`])} --volume "\${ASIDE:?}":/aside ${commandLine(['debian:stable-slim', 'sh', '-c', MOVE_AWAY, name])}`;
      // With a name that it does not know, Docker would create a local volume.
      return [
        `${running} | xargs -r docker stop`,
        `${commandLine(['docker', 'volume', 'inspect', name])} >/dev/null && ${move}`,
      ];
    });
    return this.#typed(
      `A restore does not replace data on a share, since other hosts may use it. Stop all that uses ${shares.join(' and ')}, and move the data away.${hasNodes ? ' If this manager does not know the volume, type the lines that name it on a node that does.' : ''}`,
      [...(hasNodes ? users.map(holdLine) : []), ...lines],
    );
  }

  /** @param sidecars full names of the services that the restore holds back */
  restoreOnly(targets: readonly string[], sidecars: readonly string[]): StepOptions {
    const only = commandLine(targets.flatMap((name) => ['--only', name]));
    if (this.#isAnyManager)
      return this.#typed(
        `If a lost manager had data, restore it as the recovery plan says for that node. In the drill, that was ${targets.join(' and ')}.`,
        [],
      );
    return this.#typed(`Restore ${targets.join(' and ')}. ${AFTER_RESTORE}`, [
      [
        this.#restoreLine([only, '--set-aside']),
        ...this.#layout.stacks.flatMap((stack) => resumeLines(stack, sidecars)),
      ].join(' &&\n'),
    ]);
  }

  check(): StepOptions {
    const { hasNodes } = orchestratorOf(this.#layout);
    const nodes = this.#others.map((node) => `--node ${this.#addressOf(node)}`);
    return this.#typed(
      `Run the drill's checks, which change nothing. They must pass${hasNodes ? ', and every node must be ready' : ''}.`,
      [...(hasNodes ? ['docker node ls'] : []), [RESTORE, '--check-only', ...nodes].join(' ')],
    );
  }

  /** The nodes that a restore has to reach. A surviving manager without a constraint is like the one in use. */
  get #named(): PlannedNode[] {
    const survivors = this.#layout.nodes.nodes.filter(
      (node) => node !== this.#first && (node.role === 'worker' || isPinned(node, this.#layout)),
    );
    return this.#layout.nodes.nodes.length === 1 ? [] : [...new Set([...this.#added, ...survivors])];
  }

  /** All nodes but the one in use, since any of them may have a task. */
  get #others(): PlannedNode[] {
    const named = this.#named;
    const rest = this.#layout.nodes.nodes.filter((node) => !named.includes(node));
    const inUse = this.#first ?? rest[0];
    return [...named, ...rest.filter((node) => node !== inUse)];
  }

  /** With one lost node, people say which role it had. With more, they join so many of each role, and then label one. */
  #asksRole = (node: PlannedNode): boolean =>
    !this.#first && this.#added.length === 1 && hasOpenRole(node, this.#layout);

  #variableOf(node: PlannedNode): NodeVariable {
    const isByRole = this.#first !== undefined || this.#added.length > 1;
    const among = this.#others.map(({ name }) => name);
    const isNew = this.#first !== undefined || this.#added.includes(node);
    return variableOf(
      node.name,
      among,
      isByRole && isNew ? withoutPins(this.#layout, hasOpenRole) : this.#layout,
    );
  }

  /** A label can be set, but a host name or address must be that of the lost machine. */
  get #hostNotes(): string {
    const hosts = [this.#first ?? [], this.#added].flat().flatMap((node) => hostsOf(node, this.#layout));
    return hosts
      .map(({ text }) => ` One must meet the constraint \`${text}\`, or you must change that.`)
      .join('');
  }

  #addressOf = (node: PlannedNode): string => `"ssh://$${this.#variableOf(node).name}"`;
  #dockerOn = (node: PlannedNode): string => `docker -H ${this.#addressOf(node)}`;

  #restoreLine(options: readonly string[]): string {
    return [
      RESTORE,
      ...options,
      '--replace-production',
      ...this.#named.map((node) => `--node ${this.#addressOf(node)}`),
    ].join(' ');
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
      ...this.#others.map((node) => this.#variableOf(node)),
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
    const layout = withoutPins(this.#layout, hasOpenRole);
    const first = layout.nodes.nodes.find(({ name }) => name === this.#first?.name);
    return first ? `a new ${describeNode(first, layout)}` : 'a manager that runs';
  }
}

/** For a container with the share at /share. $0 is the name of the volume. */
export const MOVE_AWAY =
  'to=$(mktemp -d "/aside/$0.XXXXXX") && cp -a /share/. "$to" && find /share -mindepth 1 -delete';

/** Returns a shell variable for each `<kind>_<name>`. Names such as `a-b` and `a_b` get different ones. */
function nameVariables(values: readonly Pick<ReadValue, 'kind' | 'name'>[]): Map<string, string> {
  const variables = new Map<string, string>();
  for (const key of new Set(values.map(({ kind, name }) => `${kind}_${name}`))) {
    const plain = key.replaceAll(/\W/g, '_').toUpperCase();
    const taken = new Set(variables.values());
    let variable = plain;
    for (let number = 2; taken.has(variable); number++) variable = `${plain}_${number}`;
    variables.set(key, variable);
  }
  return variables;
}

const holdLine = (service: string): string =>
  commandLine(['docker', 'service', 'update', '-d', '--constraint-add', startConstraint(service), service]);

const AWAIT_LEADER = 'until docker node ls; do sleep 2; done';
const AFTER_RESTORE = 'Confirm the plan, and then follow the list "Left to do".';
/** Only for new machines: the steps of other recoveries change what production uses, such as a share. */
const PRACTISE =
  'To practise on other machines while production runs, use `--trial` in place of `--replace-production`.';
