// What the functions of a failure can do with the application, in addition to commands, HTTP and SQL.
import { recoveryLimit } from '../../drill/rto.ts';
import type { ExecOptions } from '../../lab/engine/start-process.ts';
import type { Node } from '../../lab/swarm/node/node.ts';
import type { Aftermath } from '../../model/disaster.ts';
import { RunningApp } from '../../pipeline/deploy/app/running-app.ts';
import { awaitRunning } from '../../pipeline/deploy/running.ts';
import { homeOf } from '../../pipeline/deploy/session.ts';
import type { Names } from '../../pipeline/destroy/objects.ts';
import type { Targets } from '../../pipeline/destroy/targets.ts';
import { minutes } from '../../support/clock.ts';
import { step } from '../../support/trace.ts';
import { runFailingNight } from './nights/failing-night.ts';
import { requireFirstNightKept, requireLeft, tryJob } from './nights/later-night.ts';
import { ruinData } from './nights/ruin-data.ts';
import { groupsOf, joinGroups, targetsOnDisks } from './layout.ts';
import type { Recovery } from './recovery/recovery.ts';
import { removeData, removeStacks } from './remove-data.ts';

/** The application of a backup job drill, from the disaster until it has recovered. A target is a key of `restore`. */
export class DrilledApp extends RunningApp {
  readonly #recovery: Recovery;

  /** @internal */
  constructor(recovery: Recovery) {
    super(() => recovery.session);
    this.#recovery = recovery;
  }

  /** @internal */
  get recovery(): Recovery {
    return this.#recovery;
  }

  /**
   * Runs a command in a container of the service, and first waits for one: a recovery may just have started
   * it.
   * @returns its standard output
   */
  override async run(
    service: string,
    command: string | readonly string[],
    options: ExecOptions = {},
  ): Promise<string> {
    const facts = this.service(service);
    const isRunning = await this.swarm.taskContainer(facts.fullName).then(
      () => true,
      () => false,
    );
    if (!isRunning) await awaitRunning(this.swarm, [facts], { limit: recoveryLimit(), patience: minutes(1) });
    return await super.run(service, command, options);
  }

  /**
   * Returns the name of the node that has the data of the service, also after that node is lost.
   * @throws DrillError `usage`
   */
  nodeOf(service: string): string {
    const { fullName } = this.service(service);
    const { session } = this.#recovery;
    return session.nodes.homes.get(fullName) ?? homeOf(session, []).name;
  }

  /** Returns the targets whose data is on the disks of these nodes, and not on network storage. */
  targetsOn(nodes: Targets): string[] {
    const names = [nodes].flat().map((one: Node | string) => (typeof one === 'string' ? one : one.name));
    return targetsOnDisks(this.#recovery.drill.layout, names);
  }

  /**
   * A disaster: removes the volumes of the targets with their containers, and empties their bind mounts.
   * @throws DrillError `usage`
   */
  async removeData(targets: Names): Promise<Aftermath<unknown>> {
    const { drill, session } = this.#recovery;
    return await removeData(
      session,
      joinGroups(groupsOf(drill.layout, [targets].flat(), 'removeData')).mounts,
    );
  }

  /** A disaster: runs `docker stack rm` or `docker compose down` for everything that the drill has deployed. */
  removeStacks(): Promise<Aftermath<unknown>> {
    return removeStacks(this.#recovery.session);
  }

  /**
   * Runs the backup job again, a day later. `restore` then needs the backup from before the disaster to be
   * still in the storage. Call it before any node is destroyed.
   * @returns whether the job exited with code 0
   * @throws DrillError a finding if the job has overwritten or deleted that backup
   */
  async runBackupJob(): Promise<boolean> {
    const { night } = this.#recovery;
    const points = await night.seeded.calendar.advance(1);
    const hasSucceeded = await tryJob(night);
    this.#recovery.backup = await requireLeft(night, points);
    this.#recovery.hasLaterBackup = true;
    return hasSucceeded;
  }

  /** @internal For a command that may have changed the storage, as the job does. */
  async checkStorage(): Promise<void> {
    this.#recovery.backup = await requireLeft(this.#recovery.night);
  }

  /** @internal */
  checkFirstNight(): Promise<void> {
    return requireFirstNightKept(this.#recovery.night);
  }

  /** @internal Runs the job while the database servers refuse connections. */
  async runFailingJob(): Promise<void> {
    this.#recovery.backup = await runFailingNight(this.#recovery.night);
    this.#recovery.hasLaterBackup = true;
  }

  /** @internal */
  ruinData(): Promise<void> {
    return step('overwrite all files, and delete all rows', () => ruinData(this.#recovery.night));
  }

  /**
   * Replaces the destroyed nodes with empty ones of the same names and labels. Without a quorum it forces a
   * new cluster first, and without any manager it creates a new swarm, which the surviving workers join.
   */
  replaceNodes(): Promise<void> {
    return this.#recovery.replaceNodes();
  }

  /**
   * Restores targets from the job's backup, with `swarm-drill restore --only`: it stops the services that
   * use them, sets their data aside, restores them, and starts the services again. Targets that share a volume or a server are
   * restored together. It first replaces destroyed nodes, and deploys the stacks again if they are gone.
   * @param targets default: all
   * @throws DrillError `usage` for an unknown name
   */
  async restore(targets?: Names): Promise<void> {
    const { layout } = this.#recovery.drill;
    await this.#recovery.restore(
      targets === undefined ? undefined : groupsOf(layout, [targets].flat(), 'restore'),
    );
  }
}
