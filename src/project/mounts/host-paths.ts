// The paths of the host behind a service's bind mounts and volumes.
import { posix } from 'node:path';
import type { ServiceFacts, StackFacts } from '../compose/facts.ts';

/** Any service may read the time zone, so these mounts are not listed. */
const CLOCK = /^\/etc\/(?:localtime|timezone)$/;

/** Returns the paths of the host that the service mounts. */
export const hostPathsOf = ({ mounts }: ServiceFacts, { volumes }: StackFacts): string[] =>
  mounts.flatMap(({ kind, source, readOnly }) => {
    if (kind === 'bind') return readOnly && CLOCK.test(source) ? [] : posix.resolve('/', source);
    return hostPathOf(volumes.find(({ name }) => name === source)) ?? [];
  });

/** Returns the path of the host that a volume stands for, if any. */
export function hostPathOf(volume: StackFacts['volumes'][number] | undefined): string | undefined {
  const { device, type = 'none', o = '' } = volume?.driverOptions ?? {};
  const isRemote = /^(?:nfs4?|cifs|tmpfs)$/.test(type) && !o.includes('bind');
  return device === undefined || isRemote ? undefined : posix.resolve('/', device);
}
