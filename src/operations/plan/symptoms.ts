// What each failure is called in the plan, how people recognise it, and what they do before they type anything.
import type { PlannedFailure } from '../../drill-kinds/backup-job/select-failures.ts';
import { describeNode } from '../../drill-kinds/backup-job/recovery/node-names.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import type { ReadDrill } from '../../pipeline/plan/read-drill.ts';
import { capitalize } from '../../pipeline/report/view/format.ts';
import type { FailureName } from '../../project/drill-file/failure-fields.ts';

export interface Symptom {
  readonly title: string;
  readonly sign: string;
  readonly first?: string;
  /** Replaces the gap between two backups as the data that is lost. */
  readonly loss?: string;
}

interface Subject {
  /** The node or restore target. */
  readonly of: string;
  /** Those that are placed on the node. */
  readonly services: readonly string[];
  readonly isSwarm: boolean;
}

const IN_PLACE =
  'If the machines still run, begin with the restore, and add `--set-aside`, which moves the present data out of the way. `--only <target>` restores less.';

const SYMPTOMS: Readonly<Record<FailureName, (subject: Subject) => Symptom>> = {
  'total-loss': ({ isSwarm }) =>
    isSwarm
      ? { title: 'All nodes are lost', sign: 'No machine of the swarm answers, and their disks are gone.' }
      : { title: 'The machine is lost', sign: 'It does not answer, and its disk is gone.' },
  'data-node-lost': ({ of, services }) => ({
    title: `The ${of} is lost`,
    sign: `Its disk is gone${services.length > 0 ? `, and these services are down: ${services.join(', ')}` : ''}.`,
  }),
  'volume-removed': ({ of }) => ({
    title: `The data of ${of} is gone`,
    sign: `The machines run, but ${of} is empty or missing. No backup was made since.`,
    first: 'Do not let the backup job run before the data is back.',
  }),
  'power-cut': () => ({
    title: 'Power cut',
    sign: 'Every machine has stopped at once. The disks are intact.',
    first: 'Switch the machines on, and wait. Restore nothing.',
  }),
  'manager-lost': () => ({
    title: 'One manager is lost',
    sign: '`docker node ls` works, and shows one manager as unreachable. That machine is gone. A node with data has its own section.',
  }),
  'quorum-lost': () => ({
    title: 'The quorum is lost',
    sign: '`docker node ls` says that the swarm has no leader. Most managers are gone, but one is left.',
    first:
      'If a lost manager had data, follow its section after step 1. Then go on here for the other managers.',
  }),
  'node-cut-off': () => ({
    title: 'A node is cut off',
    sign: '`docker node ls` shows a node as down, but that machine runs, and has its disk.',
    first: 'Repair its network, and wait. Do not remove the node, and restore nothing.',
  }),
  'stack-removed': ({ isSwarm }) => ({
    title: `The ${isSwarm ? 'stack' : 'project'} was removed`,
    sign: `${isSwarm ? '`docker service ls` lacks the services' : 'The containers are gone'}, but the volumes are still there.`,
  }),
  'backup-fails': () => ({
    title: 'Data is lost, and the last backups have failed',
    sign: 'You need a restore, but the newest backup is missing, empty or cut.',
    first: `Stop the backup job, and find the last good backup: \`npx swarm-drill run "$DRILL" --last-good\`. ${IN_PLACE}`,
    loss: 'everything since the last good backup',
  }),
  'noticed-late': () => ({
    title: 'Damage is noticed late',
    sign: 'Data was deleted or encrypted, and the backup job has run since.',
    first: `Stop the backup job, and choose a backup from before the damage. ${IN_PLACE}`,
    loss: 'everything since the last backup before the damage',
  }),
};

export type DescribedFailure = Pick<PlannedFailure, 'name' | 'label' | 'of' | 'symptom'>;

export function symptomOf({ name, label, of = '', symptom }: DescribedFailure, read: ReadDrill): Symptom {
  const node = name === 'data-node-lost' ? read.nodes.nodes.find((one) => one.name === of) : undefined;
  const services = [...read.nodes.homes].flatMap(([service, home]) => (home === node?.name ? service : []));
  const subject = {
    of: node ? describeNode(node, read) : of,
    services,
    isSwarm: orchestratorOf(read).hasNodes,
  };
  const known = Object.entries(SYMPTOMS).find(([key]) => key === name)?.[1](subject);
  return {
    title: capitalize(label),
    sign: 'The drill file does not say.',
    ...known,
    ...(symptom !== undefined && { sign: symptom }),
  };
}
