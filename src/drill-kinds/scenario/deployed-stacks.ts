// A user's stacks while they run in a TypeScript drill: the drill's records, the baseline and its checks.
import type { Application, Restored } from '../../drill/plan.ts';
import type { Check } from '../../model/check.ts';
import type { Inventory } from '../../lab/swarm/inventory.ts';
import type { Session } from '../../pipeline/deploy/session.ts';
import { type RecordStorage, recordsOf } from './records.ts';
import {
  type ChecksOptions,
  type LeaveOut,
  readStackContents,
  stackChecks,
  type StackContents,
} from '../../pipeline/verify/baseline/stack/stack-contents.ts';
import { RunningApp } from '../../pipeline/deploy/app/running-app.ts';

/**
 * The stacks on a swarm: what `seed` and `restore` of a plan return. It writes and reads the records with
 * which a drill measures what was lost.
 */
export class DeployedStacks extends RunningApp implements Application, Restored {
  readonly app = this;
  readonly #session: Session;
  readonly #records: Application;
  readonly #usual: ChecksOptions;

  /** @internal @param usual the default options of `checks` */
  constructor(session: Session, storage: RecordStorage, usual: ChecksOptions = {}) {
    super(session);
    this.#usual = usual;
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
   * Reads rows, schema and roles of each database, the files of each volume, and the secrets and configs in the tasks.
   * @param leaveOut what the application changes by itself, e.g. `{ uploads: ['tmp'] }`
   */
  contents(leaveOut: LeaveOut = {}): Promise<StackContents> {
    return readStackContents(this.#session, leaveOut);
  }

  /**
   * Returns the checks that compare the stacks with what `contents` returned, and the swarm with its
   * inventory before the backup.
   */
  checks(baseline: StackContents & { readonly inventory: Inventory }, options: ChecksOptions = {}): Check[] {
    return stackChecks(this.#session, baseline, { ...this.#usual, ...options });
  }
}
