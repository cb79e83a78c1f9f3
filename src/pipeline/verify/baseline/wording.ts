// The words of the checks at the top of this folder.
import type { FieldDifference } from '../../../lab/swarm/differences.ts';
import { defineFindings } from '../../../model/finding.ts';

type InventoryObject = { kind: string; subject: string };
/** The subject is a path and a service: `/run/secrets/key in web`. */
type MountedFile = { subject: string };

export const found = defineFindings({
  'attempt-failed-differently': ({ expected, error }: { expected: string; error: string }) =>
    `expected it to fail with ${expected}, got: ${error}`,

  'inventory-object-missing': ({ kind, subject }: InventoryObject) => `${kind}: ${subject} is missing`,
  'inventory-object-unexpected': ({ kind, subject }: InventoryObject) =>
    `${kind}: ${subject} was not there before`,
  'inventory-object-changed': ({ kind, subject, field, difference }: InventoryObject & FieldDifference) =>
    `${kind}: ${subject}${field}: ${difference}`,

  'mounted-file-missing': ({ subject }: MountedFile) => `mounted file: ${subject} is missing`,
  'mounted-file-unexpected': ({ subject }: MountedFile) => `mounted file: ${subject} was not there before`,
  'mounted-file-changed': ({ subject }: MountedFile) => `mounted file: ${subject}: its content has changed`,
  'mounted-file-unreadable': ({ subject, difference }: MountedFile & { difference: string }) =>
    `mounted file: ${subject}: ${difference}`,

  'kernel-lacks-ipvs': () =>
    'the kernel has no IPVS (ip_vs): virtual IPs and the routing mesh carry no traffic here',
  'routing-mesh-not-answering': ({ error }: { subject: string; error: string }) => error,

  'service-lacks-tasks': ({ difference }: { subject: string; difference: string }) => difference,
  'tasks-not-converged': ({ error }: { error: string }) => error,
});

export const DOES_NOT_PROVE = {
  attemptFailed: 'that it fails on other versions of the engine',
  inventory: 'the bytes in volumes, the values of secrets, or that tasks run',
  mountedFiles:
    'the values of secrets that no running service mounts; of a template, names of nodes, and what depends on the number of its task',
  routingMesh: 'that a load balancer in front of it finds the nodes',
  tasks:
    'that the programs in them work: the application checks do; or what a finished task did, which raft remembers without its data',
} as const;

export const describeTasks = (running: number, finished: number): string =>
  `${running} tasks run, ${finished} have finished`;

/** What a baseline has in place of the digest of a secret or a config. */
export const WHY_UNREAD = {
  noTask: 'no task runs',
  noContainer: 'no container',
  missing: 'missing',
  empty: 'empty',
  failed: (exitCode: number | null, error: string | undefined): string =>
    `unreadable: exit code ${exitCode}, ${error ?? 'no reason'}`,
} as const;

export type UnreadFile = { readonly file: string; readonly reason: string };

export const describeUnread = ({ file, reason }: UnreadFile): string => `${file} (${reason})`;
