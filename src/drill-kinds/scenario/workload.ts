// A user's stacks as the workload of a drill: deployed from their own compose files, restored in the right
// order, and compared with their state before the backup.
import { dirname } from 'node:path';
import { callingFile } from '../../drill/drill.ts';
import { currentRun } from '../../drill/current-run.ts';
import { DEFAULT_LIMIT, patientLimit } from '../../drill/rto.ts';
import { registerWorkload } from '../../drill/workload-defaults.ts';
import type { Volume } from '../../lab/containers/volume.ts';
import type { ImageRecipe, NamedImage } from '../../lab/lab.ts';
import { monotonic } from '../../support/clock.ts';
import { waitUntil } from '../../support/poll.ts';
import { readText } from '../../support/read-text.ts';
import { scaled } from '../../support/timeout-scale.ts';
import { step } from '../../support/trace.ts';
import type { Topology } from '../../lab/swarm/name-nodes.ts';
import type { Swarm } from '../../lab/swarm/swarm.ts';
import { type Filled, newRestored } from '../../pipeline/verify/checks/restored.ts';
import { emptyMount } from '../../pipeline/deploy/empty-mount.ts';
import { readExternalValues, type ReadValue } from '../../pipeline/deploy/externals.ts';
import { orchestratorOf } from '../../pipeline/deploy/orchestrator.ts';
import { inRecovery, ON_EMPTY_VOLUMES } from '../../pipeline/deploy/running.ts';
import {
  imagesOf,
  readStacks,
  type Session,
  type Stacks,
  START_LIMIT,
} from '../../pipeline/deploy/session.ts';
import { type BackupDrillInput, parseRunbook } from '../../project/drill-file/definition.ts';
import type { StoredTarget } from '../../pipeline/locate/find-stored.ts';
import { disposableTargets } from '../../pipeline/verify/baseline/stack/data-mounts.ts';
import type { ProjectPath } from '../../project/mounts/project.ts';
import { restoreData, startOthers } from '../../pipeline/restore/restore-stacks.ts';
import { readBroughtAlong } from '../../pipeline/scripts/brought-along.ts';
import { followRunbook } from '../../pipeline/restore/runbook/follow-runbook.ts';
import { findForeign } from '../../pipeline/restore/runbook/foreign.ts';
import { stoppedError } from '../../pipeline/restore/runbook/judge.ts';
import { planRunbook } from '../../pipeline/restore/runbook/plan.ts';
import { commandToStart } from '../../pipeline/restore/runbook/start-services.ts';
import { DeployedStacks } from './deployed-stacks.ts';
import { imagesForRunbook, type NeededImages } from './images-for-runbook.ts';
import { findMounted } from '../../pipeline/deploy/mounted.ts';
import { findRecordStorage, type RecordCommands, type RecordStorage } from './records.ts';
import { holdExisting, scenarioDeployment, settle } from './scenario-deployment.ts';
import {
  findForRunbook,
  putOnManager,
  resolveData,
  type RestoresInto,
  type StackData,
} from './stack-data.ts';
import { recordArtifacts, reportArtifact } from './stored-artifacts.ts';
import { addStoredChecks } from './stored-checks.ts';
import { joinParts, type RestoredPart, type RestoredParts } from './stored-names.ts';
import { findNewAccounts, isStoredPart, type ScenarioSession } from './stored-part.ts';
import { WrappedParts } from './stored-wrapped.ts';

/** The fields of a drill file about the stacks, and commands that write and read the drill's own records. */
export type StackOptions = Pick<
  BackupDrillInput,
  'env' | 'secrets' | 'configs' | 'images' | 'leave-out' | 'allow' | 'unused' | 'manifest'
> &
  Partial<RecordCommands> & {
    /**
     * Role of the node that gets the data of services whose constraints allow any node. A worker can be
     * destroyed with its data while the swarm survives. Default `manager`.
     */
    readonly dataOn?: 'manager' | 'worker';
    /** Spreads the services over this many nodes, as their constraints say. Default: as few nodes as possible. */
    readonly nodes?: Topology;
    /**
     * Which bind mounts are copied into the lab:
     * `{ './conf': { project: 'settings' }, './cache': { empty: 'rebuilt at start' } }`. Default: read-only
     * mounts, and the files that a fresh clone has. `empty` also declares a volume disposable, so that it is
     * not compared.
     */
    readonly mounts?: Readonly<Record<string, { readonly project: string } | { readonly empty: string }>>;
  };

type RunbookFields = NonNullable<BackupDrillInput['runbook']>;
type PlaceField = NonNullable<RunbookFields['place']>[string];

/** The fields of `runbook` in a drill file. */
export interface RunbookOptions extends Omit<RunbookFields, 'place'> {
  /**
   * By path on the manager: a value as in a drill file, or the artifact of a volume, which is restored there
   * as a folder.
   */
  readonly place?: Readonly<Record<string, PlaceField | RestoresInto<Volume>>>;
}

/**
 * Reads the compose files of one or several stacks, by the names that they are deployed under.
 * @param files by the name of the stack, relative to the calling file
 * @throws DrillError `usage` for a file that is missing or no compose file, and if the drill has nowhere to
 * write its markers
 */
export async function stack(
  files: NonNullable<BackupDrillInput['stack']>,
  options: StackOptions = {},
): Promise<StackWorkload> {
  return readWorkload(callingFile(), { stack: files }, options);
}

/**
 * Reads a Compose project, which a drill can use like the result of `stack`. It runs on the first node.
 * @param files as `compose` in a drill file, relative to the calling file
 * @throws DrillError as `stack`, and if Compose refuses the project
 */
export async function composeProject(
  files: NonNullable<BackupDrillInput['compose']>,
  options: Omit<StackOptions, 'dataOn' | 'nodes'> = {},
): Promise<StackWorkload> {
  return readWorkload(callingFile(), { compose: files }, options);
}

async function readWorkload(
  file: string,
  files: Pick<BackupDrillInput, 'stack' | 'compose'>,
  options: StackOptions,
): Promise<StackWorkload> {
  const base = dirname(file);
  const stacks = await readStacks({ ...options, ...files, spreads: options.nodes && true }, base);
  const workload = new StackWorkload(stacks, options, file, {
    ofProject: await findMounted(stacks, options.mounts),
    images: imagesForRunbook(await readText(file)),
  });
  registerWorkload(file, workload);
  return workload;
}

/**
 * The stacks of some compose files, for a drill: which nodes and images they need, and how they are deployed
 * and restored.
 */
export class StackWorkload {
  /** The nodes that the constraints of the services need. */
  readonly topology: Topology;
  readonly images: readonly (ImageRecipe | NamedImage)[];
  readonly #stacks: Stacks & Pick<Session, 'disposable'>;
  readonly #options: StackOptions;
  readonly #file: string;
  readonly #base: string;
  readonly #records: RecordStorage;
  readonly #ofProject: readonly ProjectPath[];
  /** New swarms to which the restore has deployed the stacks. */
  readonly #rebuilt = new WeakSet<Swarm>();

  /** @internal @param file the drill file @param ofProject what the lab gets from this machine */
  constructor(
    stacks: Stacks,
    options: StackOptions,
    file: string,
    { ofProject, images }: { readonly ofProject: readonly ProjectPath[]; readonly images: NeededImages },
  ) {
    this.#ofProject = ofProject;
    const disposable = Object.entries(options.mounts ?? {}).flatMap(([name, one]) =>
      'empty' in one ? [[name, one.empty] as const] : [],
    );
    this.#stacks = { ...stacks, disposable: new Map(disposable) };
    this.#options = options;
    this.#file = file;
    this.#base = dirname(file);
    this.#records = findRecordStorage(this.#stacks, options);
    this.topology = stacks.nodes.topology;
    this.images = [
      ...images.recipes,
      ...orchestratorOf(stacks).images,
      ...imagesOf(stacks, options.images, this.#base, images.names),
    ];
  }

  /** Creates the external networks, secrets and configs, deploys the stacks and waits for their services. */
  async deploy(swarm: Swarm): Promise<DeployedStacks> {
    const session = this.#sessionOn(swarm);
    const deployment = scenarioDeployment(session);
    await deployment.deploy(await this.#readExternals());
    this.#noteDeployment(swarm);
    await deployment.release(scaled(DEFAULT_LIMIT));
    await settle(session, ON_EMPTY_VOLUMES);
    return awaitAnswer(this.on(swarm));
  }

  /**
   * Restores the data, and first deploys the stacks if the swarm lacks them. It restores the volumes, loads
   * the dumps into their running servers, and then starts the other services. No service starts on a volume
   * that is still empty.
   */
  async restoreInto(swarm: Swarm, what: StackData): Promise<DeployedStacks> {
    const began = monotonic();
    const { stored, artifactsFor, replaced } = await resolveData(this.#sessionOn(swarm), what);
    const plain = { ...this.#sessionOn(swarm, stored), newAccounts: await findNewAccounts(stored) };
    const isDeployed = await holdExisting(plain);
    if (!isDeployed) this.#noteDeployment(swarm);
    await Promise.all(replaced.mounts.map(emptyMount));
    const session = {
      ...plain,
      deployment: scenarioDeployment(plain, { isDeployed }),
      restoredMounts: replaced.mounts.map(({ name }) => name),
    };
    const found = { stored, externals: isDeployed ? [] : await this.#readExternals(), swarm: undefined };
    const wrapped = new WrappedParts(session, this.#file);
    const limit = patientLimit(undefined, START_LIMIT);
    const data = await recordArtifacts(stored, (onArtifact) =>
      restoreData(session, found, { onArtifact, artifacts: artifactsFor(wrapped), limit }),
    );
    const parts = joinParts({ stored, data }, wrapped.restored);
    await this.#addChecks(parts, { session, replaced, seconds: monotonic() - began });
    await startOthers(session, limit);
    await settle(session, inRecovery(limit));
    return awaitAnswer(this.#appOf(session));
  }

  /**
   * Follows the team's own restore script or page on the first manager of a new swarm.
   * @param fields as in a drill file; paths start from the calling file, and `place` also takes artifacts of volumes
   * @throws DrillError `runbook-stopped`, a finding, for a line that fails, also if the runbook goes on
   */
  async runbook(swarm: Swarm, { place = {}, ...fields }: RunbookOptions): Promise<DeployedStacks> {
    const session = this.#sessionOn(swarm);
    const began = monotonic();
    const { stacks } = session;
    const others: Record<string, PlaceField> = {};
    const stored: StoredTarget[] = [];
    const wrapped: RestoredPart[] = [];
    for (const [path, one] of Object.entries(place))
      if (typeof one !== 'object' || !('restoreInto' in one)) others[path] = one;
      else if (isStoredPart(one)) stored.push(await findForRunbook(session, path, one));
      else wrapped.push(...(await putOnManager(session, path, one, this.#file)));
    const runbook = await planRunbook(parseRunbook({ ...fields, place: others }), this.#base);
    const broughtAlong = await readBroughtAlong(runbook.fields, { base: this.#base, stacks });
    const followed = await followRunbook(
      session,
      { stored, externals: [] },
      {
        runbook,
        limit: undefined,
        onArtifact: reportArtifact,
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
    const { trouble, data } = followed;
    if (trouble.length > 0) throw stoppedError(trouble);
    const seconds = monotonic() - began;
    await this.#addChecks(joinParts({ stored, data }, wrapped), { session, seconds, runbook: followed });
    return awaitAnswer(new DeployedStacks(session, this.#records, { isRebuilt: true }));
  }

  /** Returns the stacks on a swarm that has them, e.g. on the nodes that survived. */
  on(swarm: Swarm): DeployedStacks {
    return this.#appOf(this.#sessionOn(swarm));
  }

  #appOf(session: Session): DeployedStacks {
    return new DeployedStacks(
      session,
      this.#records,
      this.#rebuilt.has(session.swarm) ? { isRebuilt: true } : {},
    );
  }

  /**
   * Only a new swarm counts as rebuilt. One that was restored from its state must keep its identity, even if
   * it has lost the services.
   */
  #noteDeployment(swarm: Swarm): void {
    if (swarm.isNew && currentRun()?.phase === 'restore') this.#rebuilt.add(swarm);
  }

  /** @param stored the restored parts. Their bind mounts get no files from the project */
  #sessionOn(swarm: Swarm, stored: readonly StoredTarget[] = []): ScenarioSession {
    const sources = stored.flatMap(({ target }) => (target.kind === 'files' ? target.source : []));
    return {
      ...this.#stacks,
      swarm,
      at: currentRun()?.options.at,
      ofProject: this.#ofProject.filter(({ path }) => !sources.includes(path)),
      restoredFiles: stored.flatMap(({ target, mounted }) => (mounted ? target.name : [])),
    };
  }

  #readExternals(): Promise<ReadValue[]> {
    const { secrets = {}, configs = {} } = this.#options;
    return readExternalValues(this.#stacks.stacks, { secrets, configs, base: this.#base });
  }

  /** Describes the restore as the table of checks needs it. @throws as `addStoredChecks` */
  async #addChecks(
    { stored, data }: RestoredParts,
    filled: Pick<Filled, 'seconds' | 'runbook' | 'replaced'> & { readonly session: ScenarioSession },
  ): Promise<void> {
    const empty = disposableTargets(filled.session);
    const restore = Object.fromEntries(empty.map(({ name, reason }) => [name, { empty: reason }]));
    const restored = newRestored({
      ...filled,
      data,
      drill: { restore, unused: this.#options.unused, manifest: this.#options.manifest },
      targets: [...stored.map(({ target }) => target), ...empty],
      found: { stored, externals: [], swarm: undefined, at: filled.session.at },
    });
    await addStoredChecks(restored, this.#file);
  }
}

async function awaitAnswer(deployed: DeployedStacks): Promise<DeployedStacks> {
  await step('the stack answers', () =>
    waitUntil('the first answer', async () => ({ done: await deployed.present(['']) }), { refused: true }),
  );
  return deployed;
}
