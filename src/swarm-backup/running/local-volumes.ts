// The volumes that a restored service keeps on the disks of its nodes, and whether this machine has their data.
import type { Member, ServiceInspection } from '../../lab/engine/api.ts';
import { ignoreNotFound } from '../../lab/engine/errors.ts';
import { isNetworkStorage } from '../../lab/engine/volume-storage.ts';
import type { Manager } from '../engine/manager.ts';
import type { Manifest } from '../file/manifest.ts';

const isOnDisk = (driver: string | undefined, options?: Readonly<Record<string, string>> | null): boolean =>
  !isNetworkStorage(driver, options) && options?.['type'] !== 'tmpfs';

/** Returns their names, which may be templates. An anonymous volume, or one named after its task, is new for every task anyway. */
export const localVolumesOf = ({ Spec }: ServiceInspection): string[] =>
  (Spec.TaskTemplate.ContainerSpec?.Mounts ?? []).flatMap(({ Type, Source = '', VolumeOptions }) => {
    const { Name, Options } = VolumeOptions?.DriverConfig ?? {};
    const isKept = Type === 'volume' && Source !== '' && !/\{\{[^}]*\.Task\.(?:ID|Name)/.test(Source);
    return isKept && isOnDisk(Name, Options) ? Source : [];
  });

/** Whether each replica has a volume of its own, as with `db-{{.Task.Slot}}`. */
export const isPerSlot = (volume: string): boolean => /\{\{[^}]*\.Task\.Slot/.test(volume);

/** Fills in a template as Swarm does. A placeholder that is unknown here stays, so that the volume counts as missing. */
export function volumeName(
  template: string,
  service: ServiceInspection,
  node: Member,
  slot?: number,
): string {
  const values: Readonly<Record<string, string>> = {
    'Service.ID': service.ID,
    'Service.Name': service.Spec.Name,
    'Node.ID': node.ID,
    'Node.Hostname': node.Description.Hostname,
    'Task.Slot': slot ? String(slot) : node.ID,
  };
  return template.replaceAll(/\{\{\s*\.([\w.]+)\s*\}\}/g, (all, field: string) => values[field] ?? all);
}

export interface VolumesHere {
  /** The volumes that were here before the swarm started. */
  readonly before: readonly string[];
  readonly manifest: Manifest;
}

/** `shared`: it was created by hand, on network storage. An empty volume has its data only if it is older than the backup. */
export async function lookAtVolume(
  { engine, root }: Pick<Manager, 'engine' | 'root'>,
  name: string,
  { before, manifest }: VolumesHere,
): Promise<'there' | 'missing' | 'shared'> {
  const volume = await ignoreNotFound(engine.volumes.inspect(name));
  if (!volume) return 'missing';
  if (!isOnDisk(volume.Driver, volume.Options)) return 'shared';
  if (!before.includes(name)) return 'missing';
  // The engine leaves out the fraction of a second.
  const isOld = Date.parse(volume.CreatedAt ?? '') + 1000 <= Date.parse(manifest.createdAt);
  return isOld || (await root.list(`volumes/${name}/_data`)).length > 0 ? 'there' : 'missing';
}
