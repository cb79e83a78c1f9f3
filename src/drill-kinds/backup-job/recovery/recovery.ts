// The application of a backup job drill from the disaster on: which nodes it has, and what has been restored.
import type { RestoreRecorder } from '../../../drill/job-plan.ts';
import type { Node } from '../../../lab/swarm/node/node.ts';
import { orchestratorOf } from '../../../pipeline/deploy/orchestrator.ts';
import type { Session } from '../../../pipeline/deploy/session.ts';
import {
  inspectContainers,
  type StackContainer,
} from '../../../pipeline/verify/baseline/stack/service-containers.ts';
import { isShare } from '../../../restorer/plan/places.ts';
import { usage } from '../../../support/errors.ts';
import { step } from '../../../support/trace.ts';
import type { Seeded } from '../deploy-seeded.ts';
import { joinGroups, type TargetGroup } from '../layout.ts';
import type { Night } from '../nights/later-night.ts';
import type { JobDrill } from '../read-job.ts';
import type { TakenBackup } from '../take-backup.ts';
import { Commands } from './commands.ts';
import { attachShares, type Share } from './network-storage.ts';
import { prepareReplacements, replaceNodes } from './replace-nodes.ts';
import { restoreAll, type RestoredWhole } from './restore-all.ts';
import { type RestoredGroup, restoreGroup } from './restore-group.ts';

export class Recovery {
  readonly drill: JobDrill;
  /** What a restore reads. A later run of the job changes it. */
  backup: TakenBackup;
  /** The containers just before the disaster. */
  readonly containers: readonly StackContainer[];
  session: Session;
  /** The containers just before the first restore, which replaces some. */
  beforeRestore: readonly StackContainer[] | undefined;
  /** Set if everything was restored on new nodes. */
  whole: RestoredWhole | undefined;
  readonly groups: RestoredGroup[] = [];
  readonly commands: Commands;
  /** Whether the job has run after the backup that a restore reads. */
  hasLaterBackup = false;
  readonly #seeded: Seeded;
  readonly #shares: readonly Share[];
  readonly #recorder: RestoreRecorder;
  /** The ids of the nodes that already have their bind mounts and network storage. */
  readonly #prepared: Set<string>;
  readonly #original: readonly Node[];

  constructor(
    drill: JobDrill,
    seeded: Seeded,
    backup: TakenBackup,
    parts: Pick<Recovery, 'containers'> & {
      /** Its name. */
      readonly failure: string;
      readonly shares: readonly Share[];
      readonly recorder: RestoreRecorder;
    },
  ) {
    this.drill = drill;
    this.backup = backup;
    this.containers = parts.containers;
    this.session = seeded.session;
    this.commands = new Commands(seeded.session, parts.failure);
    this.#seeded = seeded;
    this.#shares = parts.shares;
    this.#recorder = parts.recorder;
    this.#original = [...seeded.session.swarm.nodes];
    this.#prepared = new Set(this.#original.map(({ id }) => id));
  }

  get night(): Night {
    return { drill: this.drill, seeded: this.#seeded, backup: this.backup };
  }

  /** The names of the nodes whose disks are gone, also if they have been replaced. */
  get lostNodes(): string[] {
    const { nodes } = this.session.swarm;
    return this.#original.filter(({ id }) => !nodes.some((one) => one.id === id)).map(({ name }) => name);
  }

  /** Does nothing if no node is missing. */
  async replaceNodes(): Promise<void> {
    const { session, commands } = this;
    if (session.swarm.nodes.length > 0) return replaceNodes(session, this.drill, commands);
    commands.replacing(session.nodes.nodes);
    const start = this.#recorder.startNodes;
    const starting = orchestratorOf(session).hasNodes
      ? step('start a new swarm', start, commands.newSwarm())
      : start();
    this.session = { ...session, swarm: await starting };
  }

  /** Gives new nodes their bind mounts and their network storage, also if the user's `recover` started them. */
  async prepareNodes(): Promise<void> {
    const added = this.session.swarm.nodes.filter(({ id }) => !this.#prepared.has(id));
    if (added.length === 0) return;
    await this.#recorder.pause('prepare the new nodes', async () => {
      await prepareReplacements(this.session, added, this.backup);
      for (const node of added) await attachShares(this.session, node, this.#shares);
    });
    for (const { id } of added) this.#prepared.add(id);
  }

  /** @param groups undefined for everything */
  async restore(groups: readonly TargetGroup[] | undefined): Promise<void> {
    const { layout, read } = this.drill;
    const isAllLost =
      !this.whole &&
      this.groups.length === 0 &&
      !this.session.swarm.nodes.some(({ id }) => this.#prepared.has(id));
    if (!groups && !isAllLost && read.runbook)
      throw usage(
        'restore: a runbook needs empty nodes, but some have survived',
        'Destroy every node with `disasters.destroyAllNodes`, or remove `runbook` from the drill.',
      );
    await this.replaceNodes();
    if (!groups && isAllLost) {
      const restore = (): Promise<RestoredWhole> =>
        restoreAll(this.session.swarm, this.backup, this.#recorder);
      const { commands, hasLaterBackup } = this;
      const shares = layout.groups
        .flatMap(({ mounts }) => mounts.map(({ source }) => source))
        .filter((source) => isShare(source, read.stacks));
      const typed = read.runbook
        ? commands.follow(read.runbook)
        : commands.restoreAll(hasLaterBackup, shares);
      this.whole = await step('restore everything', restore, typed);
      this.session = this.whole.stacks.session;
      return;
    }
    await this.prepareNodes();
    this.beforeRestore ??= await inspectContainers(this.session);
    const group = joinGroups(groups ?? layout.groups);
    const { externals } = this.#seeded;
    const { backup, containers, commands } = this;
    const storage = [...this.drill.storage.paths, ...(this.drill.declarations.storagePaths ?? [])];
    const context = { backup, externals, containers, storage, commands, recorder: this.#recorder };
    this.groups.push({ group, ...(await restoreGroup(this.session, group, context)) });
  }
}
