// The words of the check that a swarm came back from its file, and of how production differed from the drill.
import { defineFindings } from '../../../model/finding.ts';
import { count } from '../../../support/count.ts';
import type { Objects } from '../../../swarm-backup/file/manifest.ts';

export const found = defineFindings({
  'swarm-id-changed': ({ expected, id }: { expected: string; id: string }) =>
    `expected the swarm ${expected}, got ${id}`,
  'swarm-object-missing': ({ kind, subject }: { kind: string; subject: string }) =>
    `the ${kind} ${subject} is missing from the restored swarm, although it existed when the backup was made`,
});

export const NAME = 'the swarm state matches its backup';
export const DOES_NOT_PROVE = 'that its secrets have the right values: an expectation can read one in a task';

export const describeSwarmFile = (createdAt: string, { secrets, configs, networks }: Objects): string =>
  `of ${createdAt.slice(0, 10)}, with ${count(secrets.length, 'secret')}, ${count(configs.length, 'config')}, ${count(networks.length, 'network')}`;

export const UNLIKE_PRODUCTION = {
  newService: (service: string): string =>
    `${service}: production had no such service when the swarm was backed up`,
  otherImage: (service: string, ran: string, image: string): string =>
    `${service}: production ran ${ran}, its compose file says ${image}`,
  newLabel: (key: string, value: string): string =>
    `no node of production had the label ${key}=${value}: the drill set it`,
  notStarted: (services: readonly string[]): string =>
    `not started, since no compose file defines them: ${services.join(', ')}`,
} as const;
