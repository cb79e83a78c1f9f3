// Data in anonymous volumes, which a new container does not get.
import { isDataDirectory } from '../../../../../databases/recognise.ts';
import type { Check } from '../../../../../model/check.ts';
import type { Finding } from '../../../../../model/finding.ts';
import { observed } from '../../../../../model/observation.ts';
import type { ServiceFacts } from '../../../../../project/compose/facts.ts';
import { describePosition } from '../../../../../project/compose/names.ts';
import { isWithin } from '../../../../../project/mounts/project.ts';
import { orchestratorOf } from '../../../../deploy/orchestrator.ts';
import type { Session } from '../../../../deploy/session.ts';
import type { DataSet } from '../data-set.ts';
import { type DataMount, isSamePath, labelOf } from '../../stack/data-mounts.ts';
import {
  hasLostTask,
  inspectContainers,
  isRunning,
  type StackContainer,
} from '../../stack/service-containers.ts';
import { found } from './wording.ts';

export interface AnonymousData {
  readonly container: StackContainer;
  readonly path: string;
  /** The name that Docker or the lab has given it. */
  readonly volume: string;
  /** Undefined for a volume that only the image of a database server declares. */
  readonly mount: DataMount | undefined;
  /** The volume or bind mount that was meant to have the data. It is mounted at a parent of the image's `VOLUME`. */
  readonly above: DataMount | undefined;
}

/** Call it before the failure. @param declared the mounts with data that the compose files show */
export async function findAnonymousData(
  session: Session,
  data: DataSet,
  declared: readonly DataMount[],
): Promise<AnonymousData[]> {
  const all: AnonymousData[] = [];
  for (const container of (await inspectContainers(session)).filter(isRunning)) {
    const { service, node, inspection } = container;
    const isOwn = ({ fullName }: ServiceFacts): boolean => fullName === service.fullName;
    const own = [...declared, ...data.mounts].filter(({ place }) => isOwn(place.service));
    for (const { Name: volume, Destination: path, Source } of inspection.Mounts) {
      if (volume === undefined) continue;
      const isOfImage = !service.mounts.some(({ target }) => isSamePath(target, path));
      const mount = own.find(({ place }) => place.kind === 'anonymous' && isSamePath(place.path, path));
      const above = own.findLast(
        ({ place }) => isOfImage && place.kind !== 'anonymous' && isWithin(path, place.path),
      );
      const isOfServer =
        isOfImage &&
        !session.addedVolumes?.get(service.fullName)?.has(volume) &&
        data.servers.some((server) => isOwn(server.service)) &&
        (above !== undefined || isDataDirectory(service, path));
      if (!mount && !isOfServer) continue;
      // An image's volume stays empty in a sidecar that uses only its tools, or if the server has another data directory.
      if (!isOfImage || (await node.exec(['find', Source, '-type', 'f'])) !== '')
        all.push({ container, path, volume, mount, above });
    }
  }
  return all;
}

/**
 * The comparison would only call such data damaged, or not see the loss at all: the lab names an anonymous volume that has a restore target.
 * @param survivors those that the recovery has not restored
 */
export const anonymousDataSurvives = (session: Session, survivors: readonly AnonymousData[]): Check[] =>
  checkOf(survivors, async () => {
    const now = await inspectContainers(session);
    // Compose hands the anonymous volumes of a container to its replacement.
    const isLost = ({ container, volume }: AnonymousData): boolean =>
      orchestratorOf(session).hasNodes
        ? hasLostTask(container.service, [container], now)
        : !now.some(({ inspection }) => inspection.Mounts.some(({ Name }) => Name === volume));
    return survivors.filter(isLost);
  });

/**
 * For a total loss. Swarm loses such data at each deployment, and a backup of the mount above lacks it. Whoever has a restore target for the
 * anonymous volume knows of it.
 */
export function noVolumeIsAboveData(session: Session, all: readonly AnonymousData[]): Check[] {
  const hidden = all.filter(
    ({ above, mount }) => above && !mount?.hasTarget && (orchestratorOf(session).hasNodes || above.hasTarget),
  );
  return checkOf(hidden, async () => hidden);
}

function checkOf(all: readonly AnonymousData[], findLost: () => Promise<readonly AnonymousData[]>): Check[] {
  const check: Check = {
    name: 'data outlives its containers',
    ruleFiles: ['pipeline/verify/baseline/job/placement/anonymous-volumes.ts'],
    required: true,
    covers: [],
    doesNotProve: 'that data outside of any volume does',
    async observe() {
      // Replicas have the same finding.
      const differences = new Map((await findLost()).map(describe).map((one) => [one.text, one]));
      return observed({ compared: all.length, differences: [...differences.values()] });
    },
  };
  return all.length > 0 ? [check] : [];
}

function describe({ container: { service }, path, above }: AnonymousData): Finding {
  const about = { service: service.name, at: describePosition(service.position), path };
  return above
    ? found('volume-above-data', { ...about, mount: labelOf(above), mountedAt: above.place.path })
    : found('anonymous-volume-lost', about);
}
