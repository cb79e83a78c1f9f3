// Selects the volumes and bind mounts in which containers can keep data.
import { posix } from 'node:path';
import type { ContainerInspection } from '../../lab/engine/api.ts';
import type { MountRecord } from '../../pipeline/verify/production/manifest/format.ts';
import type { LiveContainer } from './live.ts';

export interface LiveMount extends Pick<MountRecord, 'kind' | 'source'> {
  /** Empty if a volume driver does not tell it. */
  readonly hostPath: string;
  readonly volume?: { readonly name: string; readonly subpath: string | undefined };
  readonly uses: readonly { readonly container: LiveContainer; readonly path: string }[];
}

/** Returns each writable mount once. Volumes come first, since a bind mount is more likely to be huge, or on a hung file server. */
export function findMounts(containers: readonly LiveContainer[], dockerRoot: string): LiveMount[] {
  const mounts = new Map<string, LiveMount>();
  for (const type of ['volume', 'bind'])
    for (const container of containers)
      for (const point of container.inspection.Mounts) {
        if (point.Type !== type || !point.RW) continue;
        const mount = describe(point, container.inspection);
        if (type === 'bind' && isSystemPath(mount.source, dockerRoot)) continue;
        const uses = [...(mounts.get(mount.source)?.uses ?? []), { container, path: point.Destination }];
        mounts.set(mount.source, { ...mount, uses });
      }
  return [...mounts.values()];
}

function describe(
  { Name: name, Source, Destination }: ContainerInspection['Mounts'][number],
  { HostConfig }: ContainerInspection,
): Omit<LiveMount, 'uses'> {
  if (!name)
    return { kind: 'bind', source: posix.resolve('/', Source), hostPath: posix.resolve('/', Source) };
  const settings = HostConfig.Mounts?.find(({ Target }) => posix.resolve('/', Target) === Destination);
  const subpath = settings?.VolumeOptions?.Subpath || undefined;
  return {
    kind: /^[\da-f]{64}$/.test(name) ? 'anonymous' : 'volume',
    source: posix.join(name, subpath ?? '.', '.'),
    hostPath: Source && posix.resolve(Source, subpath ?? '.'),
    volume: { name, subpath },
  };
}

/** Removable disks are mounted below `/run/media`. */
const SYSTEM = /^\/(?:$|(?:proc|sys|dev|(?:var\/)?run(?!\/media\/))(?:\/|$))/;

function isSystemPath(path: string, dockerRoot: string): boolean {
  const inDocker = pathBelow(dockerRoot, path);
  return SYSTEM.test(path) || (inDocker !== undefined && !/^volumes\/[^/]+\/_data(?:\/|$)/.test(inDocker));
}

/** Returns the relative path: empty for the directory itself, and undefined for a path outside of it. */
export const pathBelow = (directory: string, path: string): string | undefined =>
  directory !== '' && `${path}/`.startsWith(`${directory}/`) ? path.slice(directory.length + 1) : undefined;
