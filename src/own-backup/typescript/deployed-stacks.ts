// A user's stacks while they run in a TypeScript drill: commands, backup sources, the baseline and its checks.
import type { Volume } from '../../containers/volume.ts';
import { runsSql } from '../../databases/recognise.ts';
import type { Application, Restored } from '../../drill/plan.ts';
import type { ExecOptions } from '../../lab/engine/start-process.ts';
import type { Check } from '../../model/check.ts';
import { seconds } from '../../support/clock.ts';
import type { Inventory } from '../../swarm/inventory.ts';
import type { Swarm } from '../../swarm/swarm.ts';
import type { ServiceFacts } from '../compose/facts.ts';
import { awaitServers } from '../deploy/running.ts';
import { type Session, volumeOf } from '../deploy/session.ts';
import { findService } from '../places/lookup.ts';
import { type RecordStorage, recordsOf, runIn } from './records.ts';
import {
  type ChecksOptions,
  type LeaveOut,
  readStackContents,
  stackChecks,
  type StackContents,
} from './compare/stack-contents.ts';
import { databaseTarget, type DatabaseTarget } from './compare/stack-database.ts';

/** How long the services may take to start. */
export const START_LIMIT = seconds(300);

/** The stacks on a swarm: what `seed` and `restore` of a plan return. It writes and reads the records with which a drill measures what was lost. */
export class DeployedStacks implements Application, Restored {
  readonly swarm: Swarm;
  readonly app = this;
  readonly #session: Session;
  readonly #records: Application;
  readonly #usual: ChecksOptions;

  /** @internal @param usual of its checks, unless they are asked for with others */
  constructor(session: Session, storage: RecordStorage, usual: ChecksOptions = {}) {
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

  /** Returns the volume or bind mount of that name. @throws DrillError `usage` */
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
