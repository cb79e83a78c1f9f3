// Finds where a job may keep files besides its storage, such as dumps that it uploads later. They have to age with the storage.
import { posix } from 'node:path';
import type { Node } from '../../../lab/swarm/node/node.ts';
import type { Tree } from '../../../pipeline/backup/storage/ageing/age.ts';
import { findProjectRoot } from '../../../pipeline/backup/job/project-files.ts';
import { servicesOf, type Session } from '../../../pipeline/deploy/session.ts';
import { SHARED } from '../../../pipeline/scripts/manager-container.ts';
import {
  inspectContainers,
  isRunning,
  type StackContainer,
} from '../../../pipeline/verify/baseline/stack/service-containers.ts';
import type { ServiceFacts } from '../../../project/compose/facts.ts';
import { jobServicesOf } from '../../../project/drill-file/job-fields.ts';
import { isOfHost } from '../../../project/mounts/data.ts';
import { findService } from '../../../project/mounts/lookup.ts';
import { isWithin } from '../../../project/mounts/project.ts';
import { readNames } from '../../../support/dates-in-names.ts';
import type { JobDrill } from '../read-job.ts';

const DATA_ROOT = '/var/lib/docker';
const TWO_DAYS = 2 * 24 * 3600;

/** @param source a path of the node, or the full name of a volume with a path in it */
const onNode = (source: string): string =>
  source.startsWith('/') ? source : source.replace(/^[^/]+/, (name) => `${DATA_ROOT}/volumes/${name}/_data`);

/** Returns the path that the job sees. @param path relative to the tree */
export const pathIn = ({ root }: Tree, path: string): string =>
  posix.join('/', root.replace(/^\/proc\/\d+\/root/, ''), path);

/** The roots are paths in a helper that shares the node's processes. @param since in seconds; older files are not the job's */
export async function findWorkingTrees(
  { read, storage, layout, declarations }: JobDrill,
  session: Session,
  since: number,
): Promise<{ readonly node: Node; readonly trees: readonly Tree[] }[]> {
  // A script can run commands in any service.
  const services = storage.hasScript
    ? servicesOf(session)
    : jobServicesOf(read.drill.backup).map((name) => findService(name, read.stacks, 'backup.in'));
  const ofScript = storage.hasScript ? [...SHARED, (await findProjectRoot(read.base)) ?? []].flat() : [];
  const mounted = services.flatMap((service) => listWritable(service, session));
  const others = [...layout.mounts.map(({ source }) => source), ...(declarations.storagePaths ?? [])].map(
    onNode,
  );
  const containers = (await inspectContainers(session, services)).filter(isRunning);
  const found = session.swarm.nodes.map(async (node, index) => {
    const paths = [...mounted, ...(index === 0 ? ofScript.filter((path) => path !== DATA_ROOT) : [])];
    const layers = await Promise.all(
      containers.filter((one) => one.node === node).map((one) => inLayer(one, since)),
    );
    return { node, trees: [...toTrees(1, paths, others, since), ...layers.flat()] };
  });
  return (await Promise.all(found)).filter(({ trees }) => trees.length > 0);
}

const listWritable = ({ mounts }: ServiceFacts, { stacks }: Session): string[] =>
  mounts.flatMap(({ kind, source, readOnly }) => {
    if (readOnly) return [];
    if (kind === 'bind') return isOfHost(source) ? [] : source;
    const volumes = stacks.flatMap((stack) => stack.volumes).filter(({ name }) => name === source);
    return volumes.map(({ fullName }) => onNode(fullName));
  });

/** Walking a whole image would take too long, so only directories with a new file that has a date of these days count. */
async function inLayer({ node, inspection }: StackContainer, since: number): Promise<Tree[]> {
  const dated = (await node.engine.containers.changes(inspection.Id)).filter(({ Path }) => {
    const [{ date } = {}] = readNames([{ name: posix.basename(Path) }]);
    return date !== undefined && date.at / 1000 > since - TWO_DAYS;
  });
  const mounts = ['/proc', '/sys', '/dev', ...inspection.Mounts.map(({ Destination }) => Destination)];
  return toTrees(
    inspection.State.Pid,
    dated.map(({ Path }) => posix.dirname(Path)),
    mounts,
    since,
  );
}

/** @param pid of a process that sees the paths @param others directories that are not the job's to work in */
const toTrees = (pid: number, paths: readonly string[], others: readonly string[], since: number): Tree[] =>
  [...new Set(paths)]
    .filter(
      (path, _, all) => ![...others, ...all.filter((one) => one !== path)].some((one) => isWithin(path, one)),
    )
    .map((path) => ({
      root: `/proc/${pid}/root${path}`,
      excluded: others.filter((one) => isWithin(one, path)).map((one) => posix.relative(path, one)),
      since,
    }));
