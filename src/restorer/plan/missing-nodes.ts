// What people have to do before a swarm can take its data: the commands for each node that is lost, or that the restore can't reach.
import type { Member } from '../../lab/engine/api.ts';
import { startLabel } from '../../lab/swarm/service/hold.ts';
import { dockerOn, type Machine } from '../machine/machine.ts';
import { isReady, membersFor, type Placement } from './placement.ts';

/** Something for a person to do. */
export interface Task {
  readonly text: string;
  /** Each works as it is printed, on the computer of the restore. */
  readonly commands: readonly string[];
  /** What reports and CI show in their place. Default: the same. */
  readonly published?: readonly string[];
}

const nameOf = ({ Description }: Member): string => Description.Hostname;

/** One task for each node that the swarm still lists, and that is gone. */
export const replaceLostNodes = ({ members, machines: [manager] }: Placement): Task[] =>
  members.filter((member) => !isReady(member)).map((lost) => replace(lost, members, manager));

function replace(lost: Member, members: readonly Member[], manager: Machine): Task {
  const name = nameOf(lost);
  const labels = Object.entries(lost.Spec.Labels ?? {})
    .filter(([key]) => !key.startsWith(startLabel('')))
    .flatMap(([key, value]) => ['--label-add', `${key}=${value}`]);
  const takeOver = [
    ...(lost.Spec.Role === 'manager' ? [dockerOn(manager, 'node', 'demote', lost.ID)] : []),
    dockerOn(manager, 'node', 'rm', '--force', lost.ID),
    ...(labels.length > 0 ? [dockerOn(manager, 'node', 'update', ...labels, name)] : []),
  ];
  if (members.some((one) => isReady(one) && nameOf(one) === name))
    return { text: `Replace the lost node with the new ${name}:`, commands: takeOver };
  return {
    text: `Replace the lost node ${name}. Give a new machine that host name, and run the output of the first command there. Then run the other commands here:`,
    commands: [dockerOn(manager, 'swarm', 'join-token', lost.Spec.Role), ...takeOver],
  };
}

/** Returns nothing if each service has a machine. */
export function provideNodes(placement: Placement): Task[] {
  const { homeless, members, machines } = placement;
  if (homeless.length === 0) return [];
  const unknown = homeless.filter((service) => membersFor(service, members).length === 0);
  const wanted = homeless.flatMap((service) =>
    membersFor(service, members)
      .toSorted((a, b) => Number(isReady(b)) - Number(isReady(a)))
      .slice(0, 1),
  );
  const options = [...new Set(wanted.map(nameOf)), ...(unknown.length > 0 ? ['<host>'] : [])]
    .filter((name) => !machines.some((machine) => machine.name === name))
    .map((name) => `--node ssh://<user>@${name}`);
  return [
    ...replaceLostNodes(placement),
    ...unknown.map(({ name, constraints }) => ({
      text: `${name} needs an active node${constraints.length > 0 ? ` with ${constraints.join(' and ')}` : ''}. Label a node (docker node update --label-add), or join a new node with the output of this command:`,
      commands: [dockerOn(machines[0], 'swarm', 'join-token', 'worker')],
    })),
    {
      text: `Run the same restore command again${options.length > 0 ? `. The restore needs access to each of these nodes: ${options.join(' ')}` : '.'}`,
      commands: [],
    },
  ];
}
