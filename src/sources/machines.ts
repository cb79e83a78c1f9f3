// The machines whose backups a store has, and how messages name them.
import { formatDate } from './wording.ts';
import type { RecoveryPoint } from './store.ts';

/** Docker and Kubernetes name each new container anew: that is the name of no machine. */
const CONTAINER =
  /^(?:[0-9a-f]{12}|[0-9a-f]{64})$|-(?:\d{8,}|[0-9a-f]{8,10})-[bcdfghjklmnpqrstvwxz2456789]{5}$/;

/** Returns the name of the machine that made a backup, if it has one that stays. */
export const nameOfMachine = (points: readonly RecoveryPoint[]): string | undefined =>
  points.find(({ host }) => host !== undefined && !CONTAINER.test(host))?.host;

/** Returns the recovery points of each machine. */
export function machinesOf(points: readonly RecoveryPoint[]): RecoveryPoint[][] {
  const machines = new Set(points.flatMap(({ host = '' }) => (CONTAINER.test(host) ? [] : host)));
  const only = machines.size === 1 ? [...machines][0] : undefined;
  return [...Map.groupBy(points, ({ host = '' }) => (CONTAINER.test(host) ? only : host)).values()];
}

export const describePoint = ({ name, takenAt }: RecoveryPoint): string =>
  takenAt ? `${name} of ${formatDate(takenAt)}` : name;

/** @param machines the newest of each first */
export const describeHosts = (machines: readonly (readonly RecoveryPoint[])[]): string =>
  machines
    .flatMap(([newest]) => newest ?? [])
    .toSorted((a, b) => Number(b.takenAt) - Number(a.takenAt))
    .map(({ host, takenAt }) => `${host ?? 'no host'} (${takenAt ? formatDate(takenAt) : 'undated'})`)
    .join(', ');
