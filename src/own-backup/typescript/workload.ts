// A user's stacks as the workload of a drill: deployed from their own compose files, restored in the right order, and compared with what
// they were before the backup.
import { dirname } from 'node:path';
import { callingFile } from '../../drill/drill.ts';
import type { Application, Restored, StoredContext } from '../../drill/plan.ts';
import type { ExecOptions } from '../../lab/engine/start-process.ts';
import type { ImageRecipe, NamedImage } from '../../lab/lab.ts';
import { removeVolume } from '../../containers/empty-volume.ts';
import { evictAndEmptyVolume } from '../../containers/evict.ts';
import type { Volume } from '../../containers/volume.ts';
import type { Check } from '../../model/check.ts';
import { monotonic, seconds } from '../../support/clock.ts';
import { waitUntil } from '../../support/poll.ts';
import { readText } from '../../support/read-text.ts';
import { step } from '../../support/trace.ts';
import type { Inventory } from '../../swarm/inventory.ts';
import type { Topology } from '../../swarm/name-nodes.ts';
import type { Node } from '../../swarm/node/node.ts';
import type { Swarm } from '../../swarm/swarm.ts';
import type { Started } from '../application/application.ts';
import type { ServiceFacts } from '../compose/facts.ts';
import { asWritten } from '../compose/names.ts';
import { runsSql } from '../../databases/recognise.ts';
import { startLabel } from '../deploy/adapt.ts';
import { constrainServices } from '../deploy/deploy.ts';
import { readExternalValues } from '../deploy/externals.ts';
import { createBindSources } from '../deploy/host-files.ts';
import { awaitServers, awaitContainers } from '../deploy/running.ts';
import {
  imagesOf,
  readStacks,
  servicesOf,
  type Session,
  type Stacks,
  volumeOf,
  areProjects,
  servicesToStart,
} from '../deploy/session.ts';
import { removeStrayVolumes } from '../deploy/strays.ts';
import { type BackupDrillInput, parseRunbook } from '../drill-file/definition.ts';
import { findService } from '../places/lookup.ts';
import type { ProjectPath } from '../places/project.ts';
import { findForeign } from '../runbook/foreign.ts';
import { stoppedError } from '../runbook/judge.ts';
import { readBroughtAlong } from '../runbook/brought-along.ts';
import { planRunbook } from '../runbook/plan.ts';
import { followRunbook } from '../runbook/follow-runbook.ts';
import { deploymentOf } from '../deploy/deployment.ts';
import { listStarted } from '../deploy/containers.ts';
import { composeImage } from '../../lab/image/recipes.ts';
import { commandToStart } from '../runbook/start-services.ts';
import {
  type ChecksOptions,
  type LeaveOut,
  readStackContents,
  stackChecks,
  type StackContents,
} from './stack-contents.ts';
import { databaseTarget, type DatabaseTarget } from './stack-database.ts';
import { imagesForRunbook, type NeededImages } from './images-for-runbook.ts';
import { checksOfStored, type Restore } from './stored-checks.ts';
import { startWithoutData } from '../runbook/without-backup.ts';
import { findMounted } from './mounted.ts';
import { findRecordStorage, type RecordCommands, type RecordStorage, recordsOf, runIn } from './records.ts';

/** The fields of a drill file about the stacks, and commands that write and read the drill's own records. */
export type StackOptions = Pick<BackupDrillInput, 'env' | 'secrets' | 'configs' | 'images' | 'leave-out'> &
  Partial<RecordCommands> & {
    /**
     * Role of the node that gets the data of services whose constraints leave the choice. On a worker, it can be lost without the swarm.
     * Default `manager`.
     */
    readonly dataOn?: 'manager' | 'worker';
    /**
     * Says of mounted paths whether the lab gets them: `{ './conf': { project: 'settings' }, './cache': { empty: 'rebuilt at start' } }`. Default:
     * what services can only read, and what a fresh clone has.
     */
    readonly mounts?: Readonly<Record<string, { readonly project: string } | { readonly empty: string }>>;
  };

/** Artifacts of any method to restore, by the names of the compose files. */
export interface StackData {
  /** By volume, restored while nothing uses it. */
  readonly volumes?: Readonly<Record<string, RestoresInto<Volume>>>;
  /** By service, restored into its running, new server. */
  readonly databases?: Readonly<Record<string, RestoresInto<DatabaseTarget>>>;
}

interface RestoresInto<Target> {
  /** @param session what a stored backup has to know of the stack */
  restoreInto(target: Target, session?: Session): Promise<unknown>;
}

type RunbookFields = NonNullable<BackupDrillInput['runbook']>;
type PlaceField = NonNullable<RunbookFields['place']>[string];

/** The fields of `runbook` in a drill file. */
export interface RunbookOptions extends Omit<RunbookFields, 'place'> {
  /** By path on the manager: what a drill file can place there, or the artifact of a volume, which becomes a folder. */
  readonly place?: Readonly<Record<string, PlaceField | RestoresInto<Volume>>>;
}

/** Returns the same places, with nothing to restore. */
const withoutData = (places: object): Record<string, RestoresInto<unknown>> =>
  Object.fromEntries(Object.keys(places).map((name) => [name, { restoreInto: async () => undefined }]));

/** How long the services may take to start. */
const START_LIMIT = seconds(300);

/**
 * Reads the compose files of one or several stacks, by the names that they are deployed under.
 * @param files by the name of the stack, relative to the calling file
 * @throws DrillError `usage` for a file that is missing or no compose file, and if the drill's own records have no place
 */
export async function stack(
  files: NonNullable<BackupDrillInput['stack']>,
  options: StackOptions = {},
): Promise<StackWorkload> {
  return readWorkload(callingFile(), { stack: files }, options);
}

/**
 * Reads a project of `docker compose`, for all that a drill does with `stack`. It runs on the first node.
 * @param files as `compose` in a drill file, relative to the calling file
 * @throws DrillError as `stack`, and if Compose refuses the project
 */
export async function composeProject(
  files: NonNullable<BackupDrillInput['compose']>,
  options: Omit<StackOptions, 'dataOn'> = {},
): Promise<StackWorkload> {
  return readWorkload(callingFile(), { compose: files }, options);
}

async function readWorkload(
  file: string,
  files: Pick<BackupDrillInput, 'stack' | 'compose'>,
  options: StackOptions,
): Promise<StackWorkload> {
  const base = dirname(file);
  const stacks = await readStacks({ ...options, ...files }, base);
  return new StackWorkload(stacks, options, base, {
    ofProject: await findMounted(stacks, options.mounts),
    images: imagesForRunbook(await readText(file)),
  });
}

/** The stacks of some compose files, for a drill: which nodes and images they need, and how they are deployed and restored. */
export class StackWorkload {
  /** The nodes that the constraints of the services need. */
  readonly topology: Topology;
  readonly images: readonly (ImageRecipe | NamedImage)[];
  readonly #stacks: Stacks;
  readonly #options: StackOptions;
  readonly #base: string;
  readonly #records: RecordStorage;
  readonly #ofProject: readonly ProjectPath[];

  /** @internal @param base directory of the drill file @param ofProject what the lab gets from this machine */
  constructor(
    stacks: Stacks,
    options: StackOptions,
    base: string,
    { ofProject, images }: { readonly ofProject: readonly ProjectPath[]; readonly images: NeededImages },
  ) {
    this.#ofProject = ofProject;
    this.#stacks = stacks;
    this.#options = options;
    this.#base = base;
    this.#records = findRecordStorage(stacks, options);
    this.topology = stacks.nodes.topology;
    this.images = [
      ...images.recipes,
      ...(areProjects(stacks) ? [composeImage] : []),
      ...imagesOf(stacks, options.images, base, images.names),
    ];
  }

  /** Creates what the files call external, deploys the stacks and waits for their services. */
  async deploy(swarm: Swarm): Promise<DeployedStacks> {
    const session = { ...this.#stacks, swarm, ofProject: this.#ofProject };
    await this.#create(session);
    return this.#start(session);
  }

  /**
   * Restores the data to a swarm that was itself restored with its services, or to a new one, to which it deploys them: first the volumes,
   * then the dumps into their running servers, then everything else starts. No service finds a volume that is still empty.
   */
  async restoreInto(swarm: Swarm, { volumes = {}, databases = {} }: StackData): Promise<DeployedStacks> {
    const newAccounts = new Set<string>();
    const session = { ...this.#stacks, swarm, ofProject: this.#ofProject, newAccounts, fromStore: [] };
    const began = monotonic();
    await this.#fill(session, { volumes, databases });
    const startedAt = monotonic();
    const startEmpty = async (): Promise<Started> => {
      await this.#fill(session, { volumes: withoutData(volumes), databases: withoutData(databases) });
      await deploymentOf(session).release(START_LIMIT);
      return { session, startedAt: monotonic() };
    };
    return this.#start(session, {
      session,
      startedAt,
      seconds: startedAt - began,
      isByRunbook: false,
      startEmpty,
    });
  }

  /** Fills the volumes and the servers, while no other service runs. */
  async #fill(session: Session, { volumes, databases }: Required<StackData>): Promise<void> {
    const { swarm } = session;
    const deployed = this.on(swarm);
    const servers = Object.keys(databases).map((name) => deployed.service(name));
    const started = await listStarted(swarm);
    const isThere = servicesOf(session).some(({ fullName }) => started.has(fullName));
    await (isThere ? this.#holdBack(session) : this.#create(session));

    const kept = new Map(Object.entries(volumes).map(([name, one]) => [deployed.volume(name).name, one]));
    // A server may have filled its volume before its labels were removed: it has to set it up again.
    const emptied = session.stacks.flatMap(({ services: own, volumes: all }) => {
      const mounts = servers.filter((one) => own.includes(one)).flatMap((one) => one.mounts);
      const sources = mounts.filter(({ kind }) => kind === 'volume').map(({ source }) => source);
      return all.filter(({ name }) => sources.includes(name)).map(({ fullName }) => fullName);
    });
    await Promise.all(
      [...new Set([...kept.keys(), ...emptied])].map((name) =>
        step(`restore ${asWritten(name, session.stacks)}`, async () => {
          const volume = await evictAndEmptyVolume(deployed.volume(name));
          await kept.get(name)?.restoreInto(volume, session);
        }),
      ),
    );
    if (servers.length > 0) {
      await this.#release(session, servers);
      await Promise.all(
        Object.entries(databases).map(([name, dump]) =>
          step(`restore ${name}`, async () => dump.restoreInto(await deployed.database(name), session)),
        ),
      );
    }
  }

  /**
   * Restores as people do: follows their own script or page on the first manager of a new swarm.
   * @param fields as in a drill file; paths start from the calling file, and `place` also takes artifacts of volumes
   * @throws DrillError `runbook-stopped`, a finding, for a line that fails, also if the runbook goes on
   */
  async runbook(swarm: Swarm, { place = {}, ...fields }: RunbookOptions): Promise<DeployedStacks> {
    const session = { ...this.#stacks, swarm, ofProject: this.#ofProject, fromStore: [] };
    const began = monotonic();
    const { stacks } = session;
    const others: Record<string, PlaceField> = {};
    for (const [path, one] of Object.entries(place))
      if (typeof one === 'object' && 'restoreInto' in one) await this.#putOnManager(session, path, one);
      else others[path] = one;
    const runbook = await planRunbook(parseRunbook({ ...fields, place: others }), this.#base);
    const broughtAlong = await readBroughtAlong(runbook.fields, { base: this.#base, stacks });
    const { trouble } = await followRunbook(
      session,
      { stored: [], externals: [] },
      {
        runbook,
        limit: undefined,
        onArtifact: () => undefined,
        broughtAlong,
        starts: await commandToStart(runbook.fields, { base: this.#base, stacks, env: session.env }),
        startsAfter: await commandToStart(
          runbook.fields,
          { base: this.#base, stacks, env: session.env },
          'starts-after',
        ),
        foreign: findForeign(runbook, { restore: {}, runbook: runbook.fields }, stacks),
      },
    );
    if (trouble.length > 0) throw stoppedError(trouble);
    const startedAt = monotonic();
    const startEmpty = async (): Promise<Started> => {
      await startWithoutData(session, broughtAlong);
      return { session, startedAt: monotonic() };
    };
    const restore = { session, startedAt, seconds: startedAt - began, isByRunbook: true, startEmpty };
    const deployed = new DeployedStacks(session, this.#records, { isRebuilt: true }, restore);
    await step('the stack answers', () =>
      waitUntil('the first answer', async () => ({ done: await deployed.present(['']) }), {
        blame: 'finding',
      }),
    );
    return deployed;
  }

  /** Restores the artifact to a folder of the first manager. */
  async #putOnManager(session: Session, path: string, artifact: RestoresInto<Volume>): Promise<void> {
    const { swarm } = session;
    const [node] = swarm.nodes as readonly [Node];
    const volume = { swarm, node, name: 'drill-backup' };
    await step(`put the backup into ${path}`, async () => {
      await artifact.restoreInto(volume, session);
      const { Mountpoint } = await node.engine.volumes.inspect(volume.name);
      await node.exec(['sh', '-euc', 'mkdir -p "$1" && cp -a "$0/." "$1"', Mountpoint, path]);
      await removeVolume(volume);
    });
  }

  /** Returns the stacks on a swarm that has them, e.g. on the nodes that survived. */
  on(swarm: Swarm): DeployedStacks {
    return new DeployedStacks({ ...this.#stacks, swarm }, this.#records);
  }

  async #create(session: Session): Promise<void> {
    const { swarm, stacks } = session;
    const { secrets = {}, configs = {} } = this.#options;
    const values = await readExternalValues(stacks, { secrets, configs, base: this.#base });
    for (const { name, labels } of session.nodes.nodes) await swarm.label(name, labels);
    await deploymentOf(session).deploy(values);
    if (areProjects(session)) return;
    const { engine } = await swarm.manager();
    for (const name of session.leftOut) await engine.services.remove(name);
  }

  /** Ends the services, and removes the labels that let them start from the nodes, and volumes that are not where the data was. */
  async #holdBack(session: Session): Promise<void> {
    const { swarm, stacks, ofProject = [] } = session;
    await constrainServices(session, true);
    const labels = await step('replace lost members', () => swarm.removeLostMembers());
    for (const [node, own] of Object.entries(labels)) {
      const others = Object.entries(own).filter(([key]) => !key.startsWith(startLabel('')));
      await swarm.label(node, Object.fromEntries(others));
    }
    await deploymentOf(session).hold();
    await removeStrayVolumes(session);
    await Promise.all(
      swarm.nodes.flatMap((node) => stacks.map((stack) => createBindSources(node, stack, { ofProject }))),
    );
  }

  async #release(session: Session, services: readonly ServiceFacts[]): Promise<void> {
    const { swarm } = session;
    const names = services.map(({ fullName }) => fullName);
    await deploymentOf(session).release(START_LIMIT, names);
    await awaitContainers(swarm, services, START_LIMIT);
    await awaitServers(swarm, services.filter(runsSql), START_LIMIT);
  }

  async #start(session: Session, restore?: Restore): Promise<DeployedStacks> {
    await this.#release(session, servicesToStart(session));
    // A task that Swarm had moved creates its volume as soon as its network is there, also if it is to end: that can take half a minute.
    await removeStrayVolumes(session);
    await constrainServices(session, false);
    const { swarm, newAccounts } = session;
    const deployed = new DeployedStacks({ ...this.#stacks, swarm, newAccounts }, this.#records, {}, restore);
    await step('the stack answers', () =>
      waitUntil('the first answer', async () => ({ done: await deployed.present(['']) }), {
        blame: 'finding',
      }),
    );
    return deployed;
  }
}

/** The stacks on a swarm: what `seed` and `restore` of a plan return. It writes and reads the records with which a drill measures what was lost. */
export class DeployedStacks implements Application, Restored {
  readonly swarm: Swarm;
  readonly app = this;
  readonly #session: Session;
  readonly #records: Application;
  readonly #usual: ChecksOptions;
  readonly #restore: Restore | undefined;

  /** @internal @param usual of its checks, unless they are asked for with others @param restore set if the stacks were restored */
  constructor(session: Session, storage: RecordStorage, usual: ChecksOptions = {}, restore?: Restore) {
    this.#restore = restore;
    this.#usual = usual;
    this.swarm = session.swarm;
    this.#session = session;
    this.#records = recordsOf(session, storage);
  }

  write(id: string): Promise<void> {
    return this.#records.write(id);
  }

  present(ids: readonly string[]): Promise<readonly string[]> {
    return this.#records.present(ids);
  }

  /** @internal */
  checksOfStored(context: StoredContext): Check[] {
    return this.#restore ? checksOfStored(this.#restore, context) : [];
  }

  /**
   * Runs a command in a task of the service, e.g. to fill the stack before the backup. @returns what it printed
   * @param command a text is run by the service's shell
   * @throws DrillError `command-failed`, `no-task`
   */
  run(service: string, command: string | readonly string[], options?: ExecOptions): Promise<string> {
    return runIn(this.#session, { in: service, command }, options);
  }

  /** Returns the service of that name. @throws DrillError `usage` */
  service(name: string): ServiceFacts {
    return findService(name, this.#session.stacks, 'service');
  }

  /** Waits for the database server of that name, and returns it for a method that dumps it. @throws DrillError `usage`, `wait-timeout` */
  async database(name: string): Promise<DatabaseTarget> {
    const service = this.service(name);
    if (runsSql(service)) await awaitServers(this.swarm, [service], START_LIMIT);
    return databaseTarget(this.swarm, service);
  }

  /** Returns the volume of that name. @throws DrillError `usage` */
  volume(name: string): Volume {
    return volumeOf(this.#session, name);
  }

  /**
   * Reads rows, schema and roles of each database, the files of each volume, and the secrets and configs in the tasks.
   * @param leaveOut what the application changes by itself, e.g. `{ uploads: ['tmp'] }`
   */
  contents(leaveOut: LeaveOut = {}): Promise<StackContents> {
    return readStackContents(this.#session, leaveOut);
  }

  /** Returns the checks that compare the stacks with what `contents` returned, and the swarm with its inventory before the backup. */
  checks(baseline: StackContents & { readonly inventory: Inventory }, options: ChecksOptions = {}): Check[] {
    return stackChecks(this.#session, baseline, { ...this.#usual, ...options });
  }
}
