// Connects a real restore to the person who has started it: the question, Ctrl-C, the progress, the report and the exit code.
import { setFlagsFromString } from 'node:v8';
import { readLastResults } from '../../records/history/drill-history.ts';
import { withProgress } from '../../lab/progress.mjs';
import { readOf } from '../../drill-kinds/backup-drill.ts';
import type { WithManager } from '../../restorer/change/swarm-state.ts';
import { checkOnly, type CheckOnlyResult } from '../../operations/restore/check-only.ts';
import type { Outcome } from '../../operations/restore/outcome/outcome.ts';
import { type TimedStep, writeReport } from '../../operations/restore/outcome/report.ts';
import { restoreForReal, type Invocation } from '../../operations/restore/restore.ts';
import { type Selection, selectToRestore } from './select.ts';
import { DrillError, hintOf, labFailure, reasonOf } from '../../support/errors.ts';
import { endChildrenWithThisProcess } from '../../support/program/children.ts';
import { withSignal, withTrace } from '../../support/trace.ts';
import { asDrillError } from '../../terminal/command-outcome.ts';
import { EXIT, exitCodeOf } from '../../terminal/exit-codes.ts';
import { onInterrupt } from '../../terminal/interrupt.ts';
import { readLastTimes } from '../../terminal/last-times.ts';
import {
  followRestore,
  outputInFull,
  printCheckOnly,
  printOutcome,
  printPlan,
  printSkipped,
  showInFull,
} from '../../terminal/restore-view.ts';
import { unlockKeyKeeper } from '../commands/swarm/new-unlock-key.ts';
import { type ManagerOptions, withManager } from '../commands/swarm/swarm-manager.ts';
import { requirePurpose, requireYes } from './ask.ts';
import { toShellExports } from '../../pipeline/backup/methods/stack/git-stack/values.ts';

export interface RestoreOptions extends Omit<ManagerOptions, 'node'>, Selection {
  readonly node?: readonly string[];
  readonly dryRun?: true;
  readonly yes?: true;
  readonly setAside?: true;
  readonly setAsideOtherDatabases?: true;
  readonly trial?: true;
  readonly replaceProduction?: true;
  readonly reports: string;
  readonly addressIsFree?: true;
  readonly allowOlderEngine?: true;
  readonly newUnlockKeyFile?: string;
}

export async function runRestore(names: readonly string[], options: RestoreOptions): Promise<void> {
  const { engine, node: nodes = [], at, reports, dryRun, yes, only = [], setAside = false } = options;
  endChildrenWithThisProcess();
  // V8 counts the bytes that pass through against a small heap: it would search all of that after each 15 MB of a dump.
  setFlagsFromString('--heap-growing-percent=300');
  const drills = await selectToRestore(names, options);
  if (options.printEnv)
    return void process.stdout.write(
      drills.map((drill) => toShellExports(readOf(drill)?.env ?? {})).join(''),
    );
  const times = await readLastResults(reports)
    .then((history) => readLastTimes(reports, drills, history))
    .catch(() => undefined);
  await using following = new AsyncDisposableStack();
  const traces = new Map(
    drills.map((drill) => [drill.name, following.use(followRestore(drill, times?.get(drill.name)))]),
  );
  const traceOf = (name: string) => traces.get(name) as ReturnType<typeof followRestore>;
  const stopped = new AbortController();
  using _listening = onInterrupt({
    stopGracefully() {
      console.error('stopping; press Ctrl-C again to stop immediately');
      stopped.abort(labFailure('stopped by a signal', { code: 'stopped' }));
    },
    stopImmediately() {
      console.error('stopped; run the same command again to resume');
      process.exit(EXIT.interrupted);
    },
  });
  const invocation: Invocation = {
    drills: new Map(drills.map((drill) => [drill.name, readOf(drill)])),
    only,
    engine,
    nodes,
    at,
    reports,
    setsAside: setAside,
    setsAsideOthers: options.setAsideOtherDatabases === true,
    purpose: options.trial ? 'trial' : options.replaceProduction && 'replacement',
    isDryRun: dryRun === true,
    withManager: managerOf(options),
    follow: (name, work) =>
      withTrace(traceOf(name), stopped.signal, () =>
        withProgress((doing: string) => console.error(`${name}:   ${doing}`), work),
      ),
    show: printPlan,
    onSkipped(name, finished) {
      printSkipped(name, finished, reports);
      if (EXITS[finished.result] !== 0) process.exitCode = EXITS[finished.result];
    },
    onRollback: (script) => console.log(`rollback script: ${script}`),
    askPurpose: (servers) => withSignal(stopped.signal, () => requirePurpose(servers, { mayAsk: !yes })),
    async ask(plans) {
      if (plans.length > 1) console.log(`Order: ${plans.map(({ request }) => request.name).join(', ')}`);
      if (dryRun)
        console.log(
          'Nothing was changed. To carry out this plan, run the command again without --dry-run. If a helper image was pulled for the plan, it stays until then.',
        );
      else if (!yes) await withSignal(stopped.signal, () => requireYes(plans));
      return !dryRun;
    },
    tell: (outcome) => tell(outcome, reports, traceOf(outcome.plan.request.name).steps),
  };
  const running = options.checkOnly ? checkOnly(invocation).then(tellChecks) : restoreForReal(invocation);
  await running.catch((error: unknown) => {
    throw inFull(asDrillError(error));
  });
}

const managerOf =
  ({ node: _, ...options }: RestoreOptions): WithManager =>
  (body) =>
    withManager(options, async (manager) =>
      body(manager, {
        addressIsFree: options.addressIsFree,
        allowsOlderEngine: options.allowOlderEngine,
        keepUnlockKey: await unlockKeyKeeper({ ...options, json: false }, manager.root),
      }),
    );

const EXITS = {
  restored: 0,
  'check-failed': EXIT.finding,
  unproven: EXIT.inconclusive,
  unfinished: EXIT.inconclusive,
};

function tellChecks(checked: CheckOnlyResult): void {
  printCheckOnly(checked);
  process.exitCode = EXITS[checked.result];
}

async function tell(outcome: Outcome, reports: string, steps: readonly TimedStep[]): Promise<void> {
  printOutcome(outcome);
  const code = outcome.error ? exitCodeOf(outcome.error) : EXITS[outcome.result];
  // A later project must not hide that an earlier one is unproven.
  if (code !== 0) process.exitCode = code;
  const report = await writeReport(reports, outcome, steps).catch(
    (error: unknown) => `not written: ${reasonOf(error)}`,
  );
  console.log(`\nreport: ${report}`);
}

function inFull(error: unknown): unknown {
  if (!(error instanceof DrillError)) return error;
  const { code, blame, node } = error;
  return new DrillError(showInFull(reasonOf(error)), {
    code,
    blame,
    node,
    hint: hintOf(error),
    output: outputInFull(error),
    isOwnOutput: true,
  });
}
