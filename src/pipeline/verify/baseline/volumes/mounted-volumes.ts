// The volumes of running services: which one is mounted where, and whether the service's own user may still read and write it.
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import type { Finding } from '../../../../model/finding.ts';
import { observed } from '../../../../model/observation.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { listServiceContainers, type ServiceContainer } from './service-containers.ts';
import { readProcessUser, readVolumeFacts, type VolumeFacts } from './volume-facts.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

/** A volume as one task has it. */
export interface MountedVolume extends VolumeFacts {
  /** Its name; `anonymous` if the engine made it up. */
  readonly volume: string;
  readonly driver: string;
  /** On how many nodes there is a volume of this name. */
  readonly copies: number;
}

/** By task and path, e.g. `shop_web.1: /srv/files`. */
type MountedVolumes = Readonly<Record<string, MountedVolume>>;

type Mount = ServiceContainer['inspection']['Mounts'][number] & { readonly Name: string };

/** The engine's names for volumes that nothing names. */
export const isAnonymous = (volume: string): boolean => /^[0-9a-f]{64}$/.test(volume);

export const volumeMountsOf = ({ inspection }: ServiceContainer): Mount[] =>
  inspection.Mounts.filter((mount): mount is Mount => mount.Type === 'volume' && mount.Name !== undefined);

/** Reads every volume that a running task mounts, as the user of the task's main process. */
export async function readMountedVolumes(swarm: Swarm): Promise<MountedVolumes> {
  const nodesByVolume = await countCopies(swarm);
  const mounted: [string, MountedVolume][] = [];
  for (const container of await listServiceContainers(swarm)) {
    const mounts = volumeMountsOf(container);
    const user = mounts.length > 0 ? await readProcessUser(container) : [];
    for (const { Name, Destination, Driver = 'local' } of mounts)
      mounted.push([
        `${container.task}: ${Destination}`,
        {
          volume: isAnonymous(Name) ? 'anonymous' : Name,
          driver: Driver,
          copies: nodesByVolume.get(Name) ?? 0,
          ...(await readVolumeFacts(container, Name, user)),
        },
      ]);
  }
  return Object.fromEntries(mounted);
}

async function countCopies({ nodes }: Swarm): Promise<ReadonlyMap<string, number>> {
  const counts = new Map<string, number>();
  for (const { engine } of nodes)
    for (const { Name } of await engine.volumes.list().catch(() => []))
      counts.set(Name, (counts.get(Name) ?? 0) + 1);
  return counts;
}

/**
 * Compares what each task mounts with `baseline`: the volume, owner and mode of its root directory, and what the service's own user may
 * do there. A volume of the same name on more nodes than before is a difference: a service that starts on another node gets an empty
 * volume, without an error.
 */
export const mountedVolumesMatch = (swarm: Swarm, baseline: MountedVolumes): Check => ({
  name: 'mounted volumes match',
  ruleFiles: NAMED_RULES.volumes,
  required: true,
  doesNotProve: DOES_NOT_PROVE.mountedVolumes,
  covers: ['volumes'],
  async observe() {
    const now = await readMountedVolumes(swarm);
    const differences = Object.entries(baseline).flatMap(([place, was]) =>
      volumeDifferences(place, was, now[place]),
    );
    return observed({ compared: Object.keys(baseline).length, differences });
  },
});

/** What a volume must have as it was. */
const SAME = [
  ['volume', 'mounted-volume-replaced'],
  ['driver', 'mounted-volume-driver-changed'],
  ['owner', 'mounted-volume-owner-changed'],
  ['mode', 'mounted-volume-mode-changed'],
] as const;

/** Returns each difference that keeps a service from its data. @param subject the task and the path */
export function volumeDifferences(
  subject: string,
  was: MountedVolume,
  now: MountedVolume | undefined,
): Finding[] {
  if (!now) return [found('mounted-volume-missing', { subject })];
  const differences = SAME.flatMap(([key, code]) =>
    was[key] === now[key] ? [] : [found(code, { subject, before: was[key], now: now[key] })],
  );
  if (was.entries > 0 && now.entries === 0)
    differences.push(found('mounted-volume-empty', { subject, entriesBefore: was.entries }));
  if (was.isWritable && !now.isWritable)
    differences.push(found('mounted-volume-root-unwritable', { subject }));
  for (const [key, code] of [
    ['unreadable', 'mounted-volume-entries-unreadable'],
    ['unwritable', 'mounted-volume-entries-unwritable'],
  ] as const)
    if (now[key] > was[key])
      differences.push(
        found(code, { subject, entries: now.entries, denied: now[key], deniedBefore: was[key] }),
      );
  if (now.copies > was.copies)
    differences.push(
      found('mounted-volume-on-more-nodes', {
        subject,
        volume: now.volume,
        nodes: now.copies,
        nodesBefore: was.copies,
      }),
    );
  return differences;
}
