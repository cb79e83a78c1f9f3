// The words of the checks of a swarm's managers, nodes and identity.
import { defineFindings } from '../../../../model/finding.ts';
import { describeUnread, type UnreadFile } from '../wording.ts';

type About = { subject: string };
type WithError = About & { error: string };
type InState = About & { state: string };
type AtAddress = About & { address: string };
type NewNetwork = { leader: string; subnet: string; subnetSize: number; pools: readonly string[] };

export const found = defineFindings({
  'subnet-outside-pool': ({ leader, subnet, subnetSize, pools }: NewNetwork) =>
    `new network with ${leader} as leader: expected a /${subnetSize} of ${pools.join(', ')}, got ${subnet}`,

  'identity-missing': ({ subject }: About) => `identity: ${subject} is missing`,
  'identity-unexpected': ({ subject }: About) => `identity: ${subject} was not there before`,
  'identity-changed': ({ subject, difference }: About & { difference: string }) =>
    `identity: ${subject}: ${difference}`,
  'root-certificate-changed': () => 'expected the same root certificate, got another one',
  'root-certificate-rotating': () => 'expected no rotation of the root certificate, one is in progress',

  'manager-not-active': ({ subject, state }: InState) =>
    `${subject}: expected its swarm to be active, it is ${state}`,
  'autolock-off': () => 'expected autolock on, got off',
  'manager-key-not-encrypted': ({ subject }: About) => `${subject}: its key is not encrypted`,
  'manager-not-locked': ({ subject, state }: InState) =>
    `${subject}: expected it to be locked after a restart, it is ${state}`,
  'unlock-key-rejected': ({ subject, error }: WithError) =>
    `${subject}: the unlock key of the swarm does not open it: ${error}`,

  'raft-has-wrong-address': ({ subject, expected, address }: AtAddress & { expected: string }) =>
    `raft: expected ${subject} at ${expected}, got ${address || 'none'}`,
  'raft-lists-lost-manager': ({ subject, address }: AtAddress) =>
    `raft: expected ${subject} at no address, it is gone, got ${address || 'none'}`,
  'node-knows-no-manager': ({ subject }: About) => `${subject}: knows no manager`,
  'node-has-wrong-manager-address': ({ subject, address }: AtAddress) =>
    `${subject}: looks for a manager at ${address}, but no manager has that address`,

  'no-manager-reachable': ({ expected, error }: { expected: number; error: string }) =>
    `expected ${expected} reachable managers, got 0: ${error}`,
  'manager-count-wrong': ({ expected, reachable }: { expected: number; reachable: readonly string[] }) =>
    `expected ${expected} reachable managers, got ${reachable.length} (${reachable.join(', ')})`,
  'replaced-manager-in-quorum': ({ subject, nodeId }: About & { nodeId: string }) =>
    `${subject}: the manager that it replaced still counts for the quorum: docker node demote ${nodeId}`,
  'leader-count-wrong': ({ leaders }: { leaders: number }) => `expected one leader, got ${leaders}`,
  'only-one-manager': ({ subject }: About) => `${subject}: is the only manager`,
  'no-write-after-leader-loss': ({ subject, error }: WithError) =>
    `without ${subject} no write was accepted: ${error}`,

  'new-task-not-running': ({ error }: WithError) => error,
  'baseline-lacks-mounted-files': ({ files }: { files: readonly UnreadFile[] }) =>
    `the baseline has no file's bytes: ${files.map(describeUnread).join(', ')}`,

  'engine-version-wrong': ({ subject, expected, version }: About & { expected: string; version: string }) =>
    `${subject}: expected engine ${expected}, got ${version}`,
  'node-not-active': ({ subject, state, error }: InState & WithError) =>
    `${subject}: expected active, got ${state} ${error}`.trimEnd(),
  'node-certificate-expired': ({ subject, expiredAt }: About & { expiredAt: string }) =>
    `${subject}: its certificate has expired on ${expiredAt}`,
});

export const DOES_NOT_PROVE = {
  addressPool: 'that the pool is the same on managers that never were the leader',
  identity: 'that another machine has not the same identity: fence what is left of the old swarm',
  rootCertificate: 'that a rotation which is started later ends',
  locked: 'that anyone has written the unlock key down',
  managerAddresses: 'that clients outside of the swarm use these addresses',
  managers: 'that they stay reachable, or run on different machines',
  leaderLoss: 'that two may be lost at once',
  newTask: 'that other services can start tasks, or that nodes can that have none of this one',
  engine: 'that another build of this version, such as that of another distribution, behaves the same',
  nodesActive: 'that their tasks run',
  certificates: 'that they are renewed before they end',
} as const;

export const describeLeaderLoss = (leader: string, other: string): string =>
  `${leader} was the leader and lost its power; ${other} accepted a write`;
