// Whether services keep their data in volumes that have a name. What is elsewhere is gone when the task is replaced, and is in no backup.
import { posix } from 'node:path';
import type { LayerChange, ServiceSpec } from '../../../../lab/engine/api.ts';
import { NAMED_RULES } from '../../../../model/check-kinds.ts';
import type { Check } from '../../../../model/check.ts';
import type { Finding } from '../../../../model/finding.ts';
import { observed } from '../../../../model/observation.ts';
import type { Swarm } from '../../../../lab/swarm/swarm.ts';
import { noteNames } from '../../../../support/redaction/file-name.ts';
import { shownPath } from '../../../../support/redaction/path.ts';
import { hasProductionFiles } from '../files/without-names.ts';
import { mountedFilesOf } from '../mounted.ts';
import { isAnonymous, volumeMountsOf } from './mounted-volumes.ts';
import { listServiceContainers, type ServiceContainer } from './service-containers.ts';
import { readVolumeFacts } from './volume-facts.ts';
import { DOES_NOT_PROVE, found } from './wording.ts';

interface DataInVolumesOptions {
  /** Directories whose files may be lost with the task. Default: those for temporary files, caches, logs and settings. */
  readonly ephemeral?: readonly string[];
}

const EPHEMERAL = [
  '/dev',
  '/etc',
  '/proc',
  '/root',
  '/run',
  '/sys',
  '/tmp',
  '/var/cache',
  '/var/log',
  '/var/run',
  '/var/tmp',
];
/** Paths that a sentence names. */
const NAMED = 3;
/** In a volume, root may count everything. */
const ROOT = ['0', '0'];

/**
 * Looks for data outside of named volumes: in volumes that the engine made up, because the service or its image declares a volume
 * without a name (https://github.com/moby/moby/issues/37517), and in files that a task wrote into its own layer, because a mount has
 * another path than the program uses. Ask before the backup, too: what is found then is in no backup.
 */
export const dataInVolumes = (swarm: Swarm, { ephemeral = EPHEMERAL }: DataInVolumesOptions = {}): Check => ({
  name: 'data in named volumes',
  ruleFiles: NAMED_RULES.volumes,
  required: true,
  doesNotProve: DOES_NOT_PROVE.dataInVolumes,
  covers: [],
  async observe() {
    const { engine } = await swarm.manager();
    const specs = new Map((await engine.services.list()).map(({ Spec }) => [Spec.Name, Spec]));
    const containers = await listServiceContainers(swarm);
    const differences: Finding[] = [];
    for (const container of containers)
      differences.push(
        ...(await findAnonymousData(container)),
        ...(await findLayerData(container, specs.get(container.service), ephemeral)),
      );
    return observed({ compared: containers.length, differences });
  },
});

async function findAnonymousData(container: ServiceContainer): Promise<Finding[]> {
  const faults: Finding[] = [];
  for (const { Name, Destination } of volumeMountsOf(container).filter(({ Name }) => isAnonymous(Name))) {
    const { entries } = await readVolumeFacts(container, Name, ROOT);
    if (entries > 0)
      faults.push(found('data-in-anonymous-volume', { subject: container.task, path: Destination, entries }));
  }
  return faults;
}

async function findLayerData(
  { node, task, inspection }: ServiceContainer,
  spec: ServiceSpec | undefined,
  ephemeral: readonly string[],
): Promise<Finding[]> {
  const mounted = [
    ...inspection.Mounts.map(({ Destination }) => Destination),
    ...(spec ? mountedFilesOf(spec).map(({ path }) => path) : []),
  ];
  const written = writtenPaths(await node.engine.containers.changes(inspection.Id), [
    ...ephemeral,
    ...mounted,
  ]);
  if (written.length === 0) return [];
  const first = written.slice(0, NAMED);
  const describe = (paths: readonly string[]): Finding =>
    found('data-outside-volumes', { subject: task, paths, more: written.length - paths.length });
  const finding = describe(hasProductionFiles() ? first.map(shownPath) : first);
  noteNames(describe(first).text, finding.text);
  return [finding];
}

/**
 * Returns the paths that were added or changed, without directories that only lead to them.
 * @param excluded directories and files; so is what leads to them
 */
export function writtenPaths(changes: readonly LayerChange[], excluded: readonly string[]): string[] {
  const isIn = (path: string, directory: string): boolean => `${path}/`.startsWith(`${directory}/`);
  const paths = changes.filter(({ Kind }) => Kind !== 2).map(({ Path }) => Path);
  // The engine lists every directory on the way to a change.
  const parents = new Set(paths.map((path) => posix.dirname(path)));
  return paths.filter(
    (path) => !parents.has(path) && !excluded.some((one) => isIn(path, one) || isIn(one, path)),
  );
}
