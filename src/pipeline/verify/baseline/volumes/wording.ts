// The words of the checks of volumes.
import { defineFindings } from '../../../../model/finding.ts';
import { count } from '../../../../support/count.ts';

/** The subject is a task and a path: `shop_web.1: /srv/files`. */
type Mount = { subject: string };
type Changed = Mount & { before: string; now: string };
type Denied = Mount & { entries: number; denied: number; deniedBefore: number };
type Copies = Mount & { volume: string; nodes: number; nodesBefore: number };
type WithVolumes = { subject: string; volumes: readonly string[] };

const changed =
  (what: string) =>
  ({ subject, before, now }: Changed): string =>
    `${subject}: ${what}: expected ${before}, got ${now}`;

const deniedTo =
  (verb: string) =>
  ({ subject, entries, denied, deniedBefore }: Denied): string =>
    `${subject}: the service's user can't ${verb} ${denied} of ${entries} entries (${deniedBefore} before)`;

export const found = defineFindings({
  'data-in-anonymous-volume': ({
    subject,
    path,
    entries,
  }: {
    subject: string;
    path: string;
    entries: number;
  }) =>
    `${subject}: ${path} is an anonymous volume, with ${count(entries, 'file or directory', 'files and directories')}: it is removed with the task`,
  'data-outside-volumes': ({
    subject,
    paths,
    more,
  }: {
    subject: string;
    paths: readonly string[];
    more: number;
  }) =>
    `${subject}: ${paths.join(', ')}${more > 0 ? ` and ${more} more` : ''}: written outside of every volume, and gone when the task is replaced`,

  'mounted-volume-missing': ({ subject }: Mount) => `${subject}: no running task mounts a volume there`,
  'mounted-volume-replaced': changed('volume'),
  'mounted-volume-driver-changed': changed('driver'),
  'mounted-volume-owner-changed': changed('owner of its root directory'),
  'mounted-volume-mode-changed': changed('mode of its root directory'),
  'mounted-volume-empty': ({ subject, entriesBefore }: Mount & { entriesBefore: number }) =>
    `${subject}: is empty (${entriesBefore} entries before)`,
  'mounted-volume-root-unwritable': ({ subject }: Mount) =>
    `${subject}: the service's user can't create files in its root directory`,
  'mounted-volume-entries-unreadable': deniedTo('read'),
  'mounted-volume-entries-unwritable': deniedTo('write'),
  'mounted-volume-on-more-nodes': ({ subject, volume, nodes, nodesBefore }: Copies) =>
    `${subject}: volume ${volume} exists on ${nodes} nodes (${nodesBefore} before): one of them has data that the service does not see`,

  'no-node-meets-constraints': ({ subject, volumes }: WithVolumes) =>
    `${subject}: no active node meets its constraints, so it does not start (its data is in ${volumes.join(', ')})`,
  'service-not-pinned': ({ subject, nodes, volumes }: WithVolumes & { nodes: readonly string[] }) =>
    `${subject}: may start on ${nodes.join(', ')}, and finds an empty ${volumes.join(', ')} on all but one of them`,
});

export const DOES_NOT_PROVE = {
  dataInVolumes: 'that a backup has these volumes, or that data of tasks that do not run is in one',
  mountedVolumes: 'the bytes in the volumes, or anything about tasks that do not run',
  pinned: 'that the data is on that node, or that a node which joins later does not meet the constraint, too',
} as const;

export const ON_ONLY_NODE = 'services without placement constraints, in a swarm of one node';
