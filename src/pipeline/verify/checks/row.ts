// What a row of the table of checks declares.
import type { Check } from '../../../model/check.ts';
import type { CheckContext, RestoredStacks } from './restored.ts';

/** Who has restored the backup. `yaml` includes `backupDrill`; `job` is either of them with `backup`, and `dump` with dumps alone. */
export type Runner = 'yaml' | 'dump' | 'job' | 'typescript' | 'restore';

/**
 * - `arrival`: judges what the restore itself has measured, so it needs no running service.
 * - `data`: inspects the restored data, after the recovery time is taken.
 * - `controls`: runs last, because it may destroy that data.
 */
export type Stage = 'arrival' | 'data' | 'controls';

/** Returns a check for each subject, such as each volume. Rows that share a function share its work: it is called once. */
export type MakeChecks = (restored: RestoredStacks, context: CheckContext) => readonly Check[];

export interface CheckRow {
  /** Identifies the check in reports. The row takes those checks of `make` that have this kind. */
  readonly kind: string;
  readonly stage: Stage;
  readonly make: MakeChecks;
  /** Files and folders with its rule, relative to `src/`. After a change to them, `npm run controls` has to test it again. */
  readonly rule: readonly string[];
  /** How it may change data. `restore` never runs such a check. */
  readonly writes?: string;
  /** What `restore` and a job drill run instead. It changes no data. */
  readonly readOnly?: MakeChecks;
  /** Who does not run it, and why. */
  readonly except?: Readonly<Partial<Record<Runner, string>>>;
  /** Translates its advice, which quotes the syntax of a drill file. */
  readonly inTypeScript?: string;
}

/** Returns why the runner skips the row; undefined if it runs it. */
export const exemptionOf = ({ except, writes, readOnly }: CheckRow, runner: Runner): string | undefined =>
  except?.[runner] ??
  (runner === 'dump' ? except?.yaml : undefined) ??
  (runner === 'restore' && !readOnly ? writes : undefined);
