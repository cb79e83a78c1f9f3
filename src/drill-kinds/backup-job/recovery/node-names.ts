// Names the nodes of a drill as people know them in production: by role and constraint.
import { hostOf, namesRole, type PlannedNode } from '../../../pipeline/deploy/nodes.ts';
import type { Stacks } from '../../../pipeline/deploy/session.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';

type Layout = Pick<Stacks, 'nodes' | 'stacks'>;

interface Pin {
  /** For a sentence. */
  readonly text: string;
  /** For the name of a variable. */
  readonly word: string;
}

/** The shell variable that stands for a machine. */
export interface NodeVariable {
  readonly name: string;
  readonly about: string;
}

const servicesOn = (node: PlannedNode, { nodes, stacks }: Layout): ServiceFacts[] =>
  stacks
    .flatMap(({ services }) => services)
    .filter(({ fullName }) => nodes.homes.get(fullName) === node.name);

const unique = (pins: readonly Pin[]): Pin[] => [...new Map(pins.map((pin) => [pin.text, pin])).values()];

export const hostsOf = (node: PlannedNode, layout: Layout): Pin[] =>
  unique(
    servicesOn(node, layout)
      .flatMap((service) => hostOf(service) ?? [])
      .map(({ field, value }) => ({ text: `${field} == ${value}`, word: value })),
  );

function pinsOf(node: PlannedNode, layout: Layout): Pin[] {
  const labels = Object.entries(node.labels).map(([key, value]) => {
    const isShared = layout.nodes.nodes.some(({ labels: other }) => (other[key] ?? value) !== value);
    return { text: `the label ${key}=${value}`, word: isShared ? `${key}_${value}` : key };
  });
  return [...hostsOf(node, layout), ...labels];
}

export const isPinned = (node: PlannedNode, layout: Layout): boolean => pinsOf(node, layout).length > 0;

/** Whether the lab has chosen the role of a pinned node. In production, it may be a manager or a worker. */
export const hasOpenRole = (node: PlannedNode, layout: Layout): boolean =>
  layout.nodes.topology.workers > 0 &&
  isPinned(node, layout) &&
  !servicesOn(node, layout).some((service) => namesRole(service));

const roleOf = (node: PlannedNode, layout: Layout): string =>
  hasOpenRole(node, layout) ? 'node' : node.role;

/** Returns e.g. `worker with the label db=true`. */
export function describeNode(node: PlannedNode, layout: Layout): string {
  const pins = pinsOf(node, layout).map(({ text }) => text);
  return pins.length === 0 ? node.role : `${roleOf(node, layout)} with ${pins.join(' and ')}`;
}

/** Returns the layout as if some nodes had no constraints, so that they are named by their role in the lab. */
export function withoutPins(
  layout: Layout,
  isChosen: (node: PlannedNode, layout: Layout) => boolean,
): Layout {
  const { nodes } = layout;
  const open = new Set(nodes.nodes.filter((node) => isChosen(node, layout)).map(({ name }) => name));
  return {
    stacks: layout.stacks,
    nodes: {
      ...nodes,
      nodes: nodes.nodes.map((node) => (open.has(node.name) ? { ...node, labels: {} } : node)),
      homes: new Map(nodes.homes.entries().filter(([, home]) => !open.has(home))),
    },
  };
}

/**
 * Nodes that no constraint tells apart are numbered in the order of `among`, since any of them may be the lost one.
 * @param among the names of the nodes that the commands of a recovery name
 */
export function variableOf(name: string, among: readonly string[], layout: Layout): NodeVariable {
  const wordsOf = (one: PlannedNode): string =>
    [roleOf(one, layout), ...pinsOf(one, layout).map(({ word }) => word)]
      .join('_')
      .replaceAll(/\W/g, '_')
      .toUpperCase();
  const node = layout.nodes.nodes.find((one) => one.name === name) as PlannedNode;
  const words = wordsOf(node);
  const described = describeNode(node, layout);
  if (isPinned(node, layout))
    return { name: words, about: `user@host of the ${described}, or of its replacement` };
  const alike = new Set(layout.nodes.nodes.filter((one) => wordsOf(one) === words).map((one) => one.name));
  const number = among.filter((one) => alike.has(one)).indexOf(name) + 1;
  return {
    name: `${words}_${number}`,
    about: `user@host of ${number === 1 ? 'a' : 'another'} ${described} on which you don't type; new machines come first`,
  };
}
