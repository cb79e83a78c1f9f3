// The stacks of a drill, which every part of a recovery works on.
import type { NamedImage } from '../../lab/lab.ts';
import type { Volume } from '../../lab/containers/volume.ts';
import { resolvePath } from '../../sources/tool.ts';
import { minutes, type Seconds } from '../../support/clock.ts';
import type { Topology } from '../../lab/swarm/name-nodes.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import type { ServiceFacts, StackFacts } from '../../project/compose/facts.ts';
import { withoutGuessedSidecars } from '../../project/compose/roles.ts';
import { readStack } from '../../project/compose/read-stack.ts';
import { type BackupDrillInput, namesStacks, type Source } from '../../project/drill-file/definition.ts';
import type { AddedVolumes } from '../../project/drill-file/targets.ts';
import type { MissingEntry } from '../locate/origins/missing-entries.ts';
import { findPath, findService, sourceOf, usersOf } from '../../project/mounts/lookup.ts';
import type { ProjectPath } from '../../project/mounts/project.ts';
import { readComposeProject } from '../../project/compose/project/read-project.ts';
import { storesOf } from '../locate/find-stored.ts';
import type { ReadValue } from './externals.ts';
import { type NodePlan, type PlannedNode, planNodes } from './nodes.ts';
import { readDrillVariables, requireNotWithheld } from '../locate/backed-up/drill-variables.ts';
import { readBackedUp } from '../locate/backed-up/read-backed-up.ts';
import { isInBackup } from '../../project/drill-file/in-backup.ts';
import { jobServicesOf } from '../../project/drill-file/job-fields.ts';
import type { Reach } from './reach.ts';
import { readTestEnvFiles, type TestFields, withTestObjects } from './test-files.ts';

/** What is known before a node starts. */
export interface Stacks {
  readonly stacks: readonly StackFacts[];
  /** Values for the variables of the compose files. */
  readonly env: Readonly<Record<string, string>>;
  /** Full names of services that must not run in a drill. */
  readonly leftOut: ReadonlySet<string>;
  /** The keys of `allow`: these services stay privileged. Default none. */
  readonly allowed?: readonly string[] | undefined;
  readonly nodes: NodePlan;
}

/** The stacks on the swarm of a drill. */
export interface Session extends Stacks {
  readonly swarm: Swarm;
  readonly addedVolumes?: AddedVolumes;
  /** Volumes and directories into which the drill copies files, before any service sees them. */
  readonly copied?: readonly string[];
  /** What the lab gets from this machine. */
  readonly ofProject?: readonly ProjectPath[];
  /** Places with data that nothing brings back. Undefined if nobody has looked for them: a drill may make its own data. */
  readonly missingEntries?: readonly MissingEntry[];
  /** Full names of database servers whose accounts no backup has brought: their image has created them anew. */
  readonly newAccounts?: Set<string> | undefined;
  /** Volumes and bind mounts that a TypeScript drill declares `empty`, as it names them, each with the reason. */
  readonly disposable?: ReadonlyMap<string, string>;
  /** Full names or host paths of the mounts that `restoreInto` has filled from a backup. */
  readonly restoredMounts?: readonly string[];
  /** Single files that are mounted, and restored by the drill. */
  readonly restoredFiles?: readonly string[];
  /** Set on a real machine, and in a TypeScript drill. Default: that of a drill file. */
  readonly deployment?: Deployment;
  /** Set while a backup job runs: every service can reach the lab's storage servers. */
  readonly reach?: Reach | undefined;
  readonly composeUp?: ComposeUp | undefined;
}

/** Runs `docker compose up` for these services, and those that they depend on. Returns what it has printed if it failed, and else undefined. */
export type ComposeUp = (
  stack: StackFacts,
  mode: '--detach' | '--no-start',
  services: readonly ServiceFacts[],
) => Promise<string | undefined>;

/** How the services of a session come to run. */
export interface Deployment {
  /**
   * Creates what the files call external, and makes all services ready to start. None starts yet.
   * @param lacking the stacks without the external objects that a restored swarm has already. Default: as they are
   * @returns what is not as in the user's files, one sentence each
   */
  deploy(values: readonly ReadValue[], lacking?: readonly StackFacts[]): Promise<string[]>;
  /** Returns what a deployment changes in the user's files, one sentence each. */
  describeChanges(): Promise<string[]>;
  /**
   * Lets services start. They need not run when it returns.
   * @param limit how long they may wait for each other @param services full names. Default: all
   */
  release(limit: Seconds, services?: readonly string[]): Promise<void>;
  /** Kills every container, and lets none start. */
  hold(): Promise<void>;
}

type StackFields = Pick<
  BackupDrillInput,
  'stack' | 'compose' | 'env' | 'leave-out' | 'allow' | 'folder' | 'backup'
> &
  TestFields & {
    readonly from?: Source | undefined;
    readonly nodes?: Topology | undefined;
    readonly dataOn?: PlannedNode['role'] | undefined;
    /** Separates the services as their constraints say. `backup` implies it. */
    readonly spreads?: true | undefined;
  };

/**
 * Reads the compose files that a drill names, and plans the nodes that they need.
 * @param base directory of the drill file
 * @param at an older backup than the newest, for files that are in it
 * @throws DrillError `usage` for a file that is missing or no compose file, and for a name that no stack has
 */
export async function readStacks(
  fields: StackFields,
  base: string,
  at?: string,
  open = storesOf(base),
): Promise<Stacks> {
  const backup = { base, at, from: fields.from, folder: fields.folder, open };
  const testFiles = await readTestEnvFiles(fields, base);
  const { env, withheld } = await readDrillVariables(
    fields.env,
    { isOfProject: fields.compose !== undefined, testFiles },
    backup,
  );
  const isBackedUp = (files: string | readonly string[]): boolean => [files].flat().some(isInBackup);
  const plain = await Promise.all([
    ...Object.entries(fields.stack ?? {}).map(([name, files]) =>
      isBackedUp(files)
        ? readBackedUp({ kind: 'stack', name, files }, env, backup)
        : readStack(name, pathsFrom(base, files), env, testFiles),
    ),
    ...projectsOf(fields.compose).map(([name, files]) =>
      isBackedUp(files)
        ? readBackedUp({ kind: 'project', name, files }, env, backup)
        : readComposeProject(
            typeof files === 'string' ? resolvePath(base, files) : pathsFrom(base, files),
            env,
            name,
            { oneShots: jobServicesOf(fields.backup), testFiles },
          ),
    ),
  ]);
  requireNotWithheld(withheld, plain);
  const read = await withTestObjects(plain, fields, base);
  const stacks = fields.backup
    ? read.map((stack) => withoutGuessedSidecars(stack, jobServicesOf(fields.backup)))
    : read;
  const notRun = Object.keys(fields['leave-out'] ?? {});
  // Without a stack, nobody knows the names before a runbook has started the services.
  const fullNameOf = (name: string): string =>
    namesStacks(fields) ? findService(name, stacks, 'leave-out').fullName : name;
  const leftOut = new Set(notRun.map(fullNameOf));
  return {
    stacks,
    env,
    leftOut,
    allowed: Object.keys(fields.allow ?? {}),
    nodes: planNodes(
      servicesOf({ stacks, leftOut }),
      fields.nodes,
      fields.dataOn,
      (fields.backup ?? fields.spreads) && stacks,
    ),
  };
}

/** A project has a name only if the drill gives it one. */
function projectsOf(
  compose: BackupDrillInput['compose'],
): (readonly [string | undefined, string | readonly string[]])[] {
  if (compose === undefined) return [];
  return typeof compose === 'string' || Array.isArray(compose)
    ? [[undefined, compose]]
    : Object.entries(compose);
}

/** Returns the images of the services, and others. @param archives where to look for them, too */
export const imagesOf = (
  stacks: Stacks,
  archives: BackupDrillInput['images'],
  base: string,
  others: string | readonly string[] = [],
): NamedImage[] => {
  const ofServices = servicesOf(stacks).flatMap(imagesOfService);
  const all = [...ofServices, ...[others].flat().map((name) => ({ name }))];
  const different = new Map(all.map((image) => [JSON.stringify(image), image]));
  return [...different.values()].map((image) => ({
    ...image,
    archives: pathsFrom(base, archives),
    ...(hasNoApplication(stacks) && { isForDump: true }),
  }));
};

function imagesOfService({ image: name, inProject }: ServiceFacts): NamedImage[] {
  if (!inProject) return [{ name }];
  const { platform } = inProject;
  if (!inProject.built) return [{ name, ...(platform !== undefined && { platform }) }];
  const { mayBePulled, from } = inProject.built;
  return [
    { name, built: { mayBePulled }, isOptional: from !== undefined },
    ...(from?.bases ?? []).map((base) => ({ name: base, isOptional: true })),
  ];
}

const pathsFrom = (base: string, paths: string | readonly string[] = []): string[] =>
  [paths].flat().map((path) => resolvePath(base, path));

/** Whether the drill tests dumps alone. */
export const hasNoApplication = ({ stacks }: Pick<Stacks, 'stacks'>): boolean =>
  stacks.some(({ isGenerated }) => isGenerated);

/** Returns the services that run in the drill. */
export const servicesOf = ({ stacks, leftOut }: Pick<Stacks, 'stacks' | 'leftOut'>): ServiceFacts[] =>
  stacks.flatMap(({ services }) => services).filter(({ fullName }) => !leftOut.has(fullName));

/** As `servicesOf`, without those of a project that have `scale: 0`: Compose makes no container for them. */
export const servicesToStart = (session: Pick<Stacks, 'stacks' | 'leftOut'>): ServiceFacts[] =>
  servicesOf(session).filter(({ inProject, replicas }) => !inProject || replicas > 0);

/** Returns the node with the data of these services: that of the first one. */
export function homeOf({ swarm, nodes }: Session, services: readonly string[]): Node {
  const [home] = services.flatMap((service) => nodes.homes.get(service) ?? []);
  return home === undefined ? (swarm.nodes[0] as Node) : swarm.node(home);
}

/** @param written a volume or bind mount, as the compose file or the swarm names it @throws DrillError `usage` */
export function volumeOf(session: Session, written: string): Volume {
  const { swarm, stacks } = session;
  const name = findPath(written, stacks);
  return { swarm, node: homeOf(session, usersOf(name, stacks)), name: sourceOf(name, stacks) };
}

/** Backup sidecars are not part of the application: after the disaster they have no repository, and may exit. */
export function withoutSidecars(session: Session): Session {
  const sidecars = servicesOf(session).filter(({ backsUp }) => backsUp !== undefined);
  return { ...session, leftOut: new Set([...session.leftOut, ...sidecars.map(({ fullName }) => fullName)]) };
}

/** How long the services of an application get to start, unless the RTO is longer. */
export const START_LIMIT = minutes(5);
