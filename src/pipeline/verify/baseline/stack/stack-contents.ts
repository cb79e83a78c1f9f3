// What the stacks contain, in a form that outlives their swarm, and the checks that compare it with a restored one.
import { inventoryMatches } from '../inventory.ts';
import { compareMounted, mountedFilesMatch, readMountedFiles } from '../mounted.ts';
import { tasksRunning } from '../tasks.ts';
import type { Aspect } from '../../../../model/aspect.ts';
import type { Check } from '../../../../model/check.ts';
import type { Inventory, Objects } from '../../../../lab/swarm/inventory.ts';
import { inWordsOf } from '../../../../project/compose/names.ts';
import { deploymentOf } from '../../../deploy/deployment.ts';
import { orchestratorOf } from '../../../deploy/orchestrator.ts';
import { servicesOf, type Session } from '../../../deploy/session.ts';
import { containersRunning } from './containers-running.ts';
import {
  type LeaveOut,
  leftOutOfServers,
  mountChecks,
  type MountContents,
  readMountContents,
} from './mount-contents.ts';
import { readProjectSecrets } from './project-secrets.ts';
import { rebuiltInventoryMatches } from './rebuilt-inventory.ts';
import { describeProjects, describeSwarm, type ObjectsByKind } from './rebuilt-objects.ts';
import { inspectContainers, isRunning } from './service-containers.ts';
import { readStackDatabases, type StackDatabase, stackDatabaseChecks } from './stack-database.ts';

export type { LeaveOut };

export interface StackContents extends MountContents {
  /** By the name of the service. */
  readonly databases: Readonly<Record<string, StackDatabase>>;
  /** Secrets and configs as tasks see them. */
  readonly mounted: Objects;
  /** The services, networks and volumes of Compose projects, which are no swarm objects. */
  readonly projects?: ObjectsByKind | undefined;
}

type Baseline = StackContents & { readonly inventory: Inventory };

export interface ChecksOptions {
  /** Aspects that the methods do not restore. Default none. */
  readonly loses?: readonly Aspect[];
  /**
   * Whether the stacks were deployed again on a new swarm. Ids, join tokens, subnets and password salts may then differ; services, networks,
   * secrets and roles must not. Default: on a swarm that `restore` has started, after a runbook, and for a Compose project.
   */
  readonly isRebuilt?: boolean;
  /** Whether every difference in files and databases fails, also one that no application would notice, such as a timestamp. Default false. */
  readonly strict?: boolean;
}

const readSecrets = (session: Session): Promise<Objects> =>
  orchestratorOf(session).storesSecrets ? readMountedFiles(session.swarm) : readProjectSecrets(session);

export async function readStackContents(session: Session, leaveOut: LeaveOut): Promise<StackContents> {
  const [mounts, databases, mounted, containers] = await Promise.all([
    readMountContents(session, leaveOut),
    readStackDatabases(session, leftOutOfServers(session, leaveOut)),
    readSecrets(session),
    orchestratorOf(session).creates === 'containers' ? inspectContainers(session) : undefined,
  ]);
  // A runbook need not keep the container of a finished job.
  const projects = containers && describeProjects(containers.filter(isRunning));
  return { ...mounts, databases, mounted, projects };
}

export function stackChecks(
  session: Session,
  baseline: Baseline,
  { loses = [], isRebuilt = !orchestratorOf(session).hasNodes, strict = false }: ChecksOptions,
): Check[] {
  const { databases, mounted } = baseline;
  const policy = { loses, isStrict: strict };
  const checks: Check[] = [
    orchestratorOf(session).creates === 'containers'
      ? containersRunning(session)
      : tasksRunning(session.swarm),
    withAdaptations(session, inventoryCheck(session, baseline, { loses, isRebuilt })),
    ...(Object.keys(mounted).length > 0 ? [secretsMatch(session, mounted)] : []),
    ...stackDatabaseChecks(session, databases, policy, isRebuilt),
    ...mountChecks(session, baseline, policy),
  ];
  return checks.map((check) => inWordsOf(session.stacks, check));
}

function inventoryCheck(
  session: Session,
  { inventory, projects }: Baseline,
  { loses, isRebuilt }: Required<Omit<ChecksOptions, 'strict'>>,
): Check {
  const { swarm } = session;
  // The inventory of a swarm does not include the containers of a Compose project.
  if (!isRebuilt && !projects) return inventoryMatches(swarm, inventory, { loses });
  const read = async (): Promise<ObjectsByKind> =>
    projects
      ? describeProjects(await inspectContainers(session))
      : describeSwarm(await swarm.inventory(), session);
  return rebuiltInventoryMatches(projects ?? describeSwarm(inventory, session), read, loses);
}

function secretsMatch(session: Session, baseline: Objects): Check {
  const check = mountedFilesMatch(session.swarm, baseline);
  return {
    ...check,
    covers: check.covers.filter((kind) =>
      servicesOf(session).some(({ secrets, configs }) => (kind === 'configs' ? configs : secrets).length > 0),
    ),
    observe: async () => compareMounted(baseline, await readSecrets(session)),
  };
}

/** Adds to the check what the drill changed in the user's services. */
const withAdaptations = (session: Session, check: Check): Check => ({
  ...check,
  async observe() {
    const seen = await check.observe();
    if ('unproven' in seen) return seen;
    const differences = await deploymentOf(session).describeChanges();
    const adapted = differences.map((what) => ({ what, count: 1 }));
    return { ...seen, excluded: [...(seen.excluded ?? []), ...adapted] };
  },
});
