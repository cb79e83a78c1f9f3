// Which nodes the stacks need: one, unless their constraints and ports can't all be had on the same node. A backup job drill
// also separates the services that their constraints pin to different nodes, because a job sees only the volumes of its own node.
import { usage } from '../../support/errors.ts';
import type { Topology } from '../../lab/swarm/name-nodes.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { findStorageSharers } from './shared-storage.ts';

/** A node as the constraints of some services want it. */
export interface PlannedNode {
  readonly name: string;
  readonly role: 'manager' | 'worker';
  readonly labels: Readonly<Record<string, string>>;
}

export interface NodePlan {
  readonly topology: Topology;
  readonly nodes: readonly PlannedNode[];
  /** By the full name of a service, the node that can run it; its data is put there. */
  readonly homes: ReadonlyMap<string, string>;
  /** Constraints on production's own nodes, which no node of a drill can meet: by the full name of the service. */
  readonly dropped: ReadonlyMap<string, readonly string[]>;
}

interface Constraint {
  readonly field: string;
  readonly operator: '==' | '!=';
  readonly value: string;
}

/** Host names, addresses, ids and processors are those of production. */
const OF_PRODUCTION = /^node\.(id|hostname|ip|platform\.arch)$|^engine\.labels\./i;
const HOST = /^node\.(id|hostname|ip)$/i;
const LABEL = /^node\.labels\./i;
const ENGINE_LABEL = /^engine\.labels\./i;

/**
 * @throws DrillError `usage` for a service that no node could ever run: waiting for it would take the whole RTO
 * @param given the drill's own number of nodes, if its author says one
 * @param home role of the node that gets the services whose constraints leave the choice
 * @param spread the stacks of the services, if each host name is to get its own node, and each label one of the `given` nodes
 */
export function planNodes(
  services: readonly ServiceFacts[],
  given?: Topology,
  home: PlannedNode['role'] = 'manager',
  spread?: readonly StackFacts[],
): NodePlan {
  const planned = emptyNodes((spread && given) ?? { managers: 1, workers: home === 'worker' ? 1 : 0 });
  const together = findStorageSharers(spread ?? []);
  const pinsOf = ({ constraints }: ServiceFacts): Constraint[] =>
    spread ? constraints.map(parse).filter(isPin) : [];
  // A service that is pinned like one of these has to stay on its node.
  const sharedPins = services.filter(({ fullName }) => together.has(fullName)).flatMap(pinsOf);
  const ordered = services.toSorted(
    (a, b) => pinsOf(b).length - pinsOf(a).length || b.constraints.length - a.constraints.length,
  );
  const indexes = new Map<string, number>();
  const dropped = new Map<string, string[]>();
  // Services with constraints come first: one that runs anywhere joins the node of the one that it shares a volume with.
  for (const service of ordered) {
    const { fullName } = service;
    const all = service.constraints.map((text) => ({ text, ...parse(text) }));
    const lost = all.filter(({ field, operator }) => OF_PRODUCTION.test(field) && operator === '==');
    if (lost.length > 0)
      dropped.set(
        fullName,
        lost.map(({ text }) => text),
      );
    const rules = all.filter(({ field }) => field === 'node.role' || LABEL.test(field));
    requirePossible(service, all);
    const beside = services
      .filter((other) => sharesData(service, other))
      .flatMap((other) => indexes.get(other.fullName) ?? []);
    const pins = pinsOf(service).some((pin) => hasPin(sharedPins, pin)) ? [] : pinsOf(service);
    for (const ports of portsOf(service)) {
      const wanted = [...rules, ...pins.filter(({ field }) => HOST.test(field)), ...ports];
      const [manager = 0, ...workers] = planned.keys();
      const preferred = home === 'worker' ? [...workers, manager] : [manager, ...workers];
      let index = [...nodesFor(pins, planned), ...beside, ...preferred].find(
        (one) => !planned[one]?.some((has) => wanted.some((want) => contradict(has, want))),
      );
      index ??= planned.push(rules.some(({ field }) => field === 'node.role') ? [] : [roleOf('worker')]) - 1;
      planned[index]?.push(...wanted);
      indexes.set(fullName, indexes.get(fullName) ?? index);
    }
  }
  const numbers = { manager: 0, worker: 0 };
  const nodes = planned.map((constraints): PlannedNode => {
    const role = constraints.some(({ field, value }) => field === 'node.role' && value === 'manager')
      ? 'manager'
      : 'worker';
    const labels = constraints
      .filter(({ field, operator }) => LABEL.test(field) && operator === '==')
      .map(({ field, value }) => [field.replace(LABEL, ''), value]);
    return { name: `${role}-${++numbers[role]}`, role, labels: Object.fromEntries(labels) };
  });
  const topology = {
    managers: Math.max(numbers.manager, given?.managers ?? 0),
    workers: Math.max(numbers.worker, given?.workers ?? 0),
  };
  const homes = new Map([...indexes].map(([service, index]) => [service, nodes[index]?.name ?? '']));
  return { topology, nodes, homes, dropped };
}

/**
 * Returns the nodes on which Swarm could start the service, if production had the nodes of the plan. A constraint that the lab can't
 * evaluate, such as one on the processor, excludes no node.
 */
export function allowedNodes(service: ServiceFacts, { nodes, homes, dropped }: NodePlan): string[] {
  const rules = service.constraints.map(parse);
  if (rules.some((rule) => isHost(rule) || (ENGINE_LABEL.test(rule.field) && rule.operator === '==')))
    return [homes.get(service.fullName) ?? ''];
  const meets = ({ name, role, labels }: PlannedNode, rule: Constraint): boolean => {
    const { field, operator, value } = rule;
    if (field === 'node.role') return value === role;
    if (LABEL.test(field))
      return (
        (labels[field.replace(LABEL, '')]?.toLowerCase() === value.toLowerCase()) === (operator === '==')
      );
    // A node stands for the host that its services are pinned to.
    const pins = [...dropped].flatMap(([other, texts]) =>
      homes.get(other) === name ? texts.map(parse) : [],
    );
    return !pins.some((pin) => isHost(pin) && contradict(pin, rule));
  };
  return nodes.filter((node) => rules.every((rule) => meets(node, rule))).map(({ name }) => name);
}

/** Returns the constraint that names the one host of the service. */
export const hostOf = ({ constraints }: ServiceFacts): Constraint | undefined =>
  constraints.map(parse).find(isHost);

export const namesRole = ({ constraints }: ServiceFacts): boolean =>
  constraints.some((text) => parse(text).field === 'node.role');

/** `node.ip` also takes a subnet. */
const isHost = ({ field, operator, value }: Constraint): boolean =>
  operator === '==' && HOST.test(field) && !value.includes('/');

const emptyNodes = ({ managers, workers }: Topology): Constraint[][] =>
  Array.from({ length: managers + workers }, (_, index) => [roleOf(index < managers ? 'manager' : 'worker')]);

/** Whether the constraint selects particular nodes. */
const isPin = ({ field, operator }: Constraint): boolean =>
  operator === '==' && (LABEL.test(field) || HOST.test(field));

const hasPin = (constraints: readonly Constraint[], pin: Constraint): boolean =>
  constraints.some((one) => isPin(one) && one.field === pin.field && !contradict(one, pin));

/** Returns the indexes of the nodes that already meet one of the pins, then of those to which nothing is pinned. */
function nodesFor(pins: readonly Constraint[], planned: readonly (readonly Constraint[])[]): number[] {
  if (pins.length === 0) return [];
  const all = [...planned.keys()];
  return [
    ...all.filter((index) => pins.some((pin) => hasPin(planned[index] ?? [], pin))),
    // The first manager comes last: it gets the services without constraints.
    ...[...all.slice(1), 0].filter((index) => !planned[index]?.some(isPin)),
  ];
}

/** Returns, for each task that needs a node of its own, the ports that it takes there: one list for all tasks of most services. */
function portsOf({ fullName, ports, mode, replicas }: ServiceFacts): readonly (readonly Constraint[])[] {
  const taken = ports.filter((port) => port.mode === 'host' && port.published !== undefined);
  // A global service has a task on each node anyway.
  if (taken.length === 0 || mode !== 'replicated') return [[]];
  return Array.from({ length: Math.max(1, replicas) }, (_, task) =>
    taken.map(({ published, protocol }) => ({
      field: `port ${published}/${protocol}`,
      operator: '==',
      value: `${fullName}.${task}`,
    })),
  );
}

function requirePossible({ name }: ServiceFacts, all: readonly (Constraint & { text: string })[]): void {
  const others = all.filter(({ field }) => !OF_PRODUCTION.test(field));
  const system = others.find(({ field, operator, value }) => {
    const isLinux = value.toLowerCase() === 'linux';
    return /^node\.platform\.os$/i.test(field) && isLinux !== (operator === '==');
  });
  const wrong = system
    ? [system]
    : others.filter((one) => others.some((other) => other !== one && contradict(one, other)));
  if (wrong.length === 0) return;
  throw usage(
    `service ${name}: no node can satisfy ${wrong.map(({ text }) => text).join(' and ')}`,
    'Correct the placement constraints in the compose file, or add the service to `leave-out`.',
  );
}

const sharesData = (one: ServiceFacts, other: ServiceFacts): boolean =>
  one.mounts.some(
    ({ kind, source }) =>
      source !== '' && other.mounts.some((mount) => mount.kind === kind && mount.source === source),
  );

const roleOf = (value: 'manager' | 'worker'): Constraint => ({ field: 'node.role', operator: '==', value });

function parse(text: string): Constraint {
  const [, field = '', operator = '==', value = ''] = /^\s*(\S+?)\s*(==|!=)\s*(.*?)\s*$/.exec(text) ?? [];
  // There are only two roles: not to be one is to be the other.
  if (/^node\.role$/i.test(field))
    return roleOf((value.toLowerCase() === 'manager') === (operator === '==') ? 'manager' : 'worker');
  return { field, operator: operator as Constraint['operator'], value };
}

/** Whether no node can meet both. As in Docker, values are equal in any case. */
const contradict = (one: Constraint, other: Constraint): boolean =>
  one.field === other.field &&
  (one.operator === '==' || other.operator === '==') &&
  (one.operator === other.operator) !== (one.value.toLowerCase() === other.value.toLowerCase());
