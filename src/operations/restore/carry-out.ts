// Carries out the plan of `swarm-drill restore`: the restore that each drill runs, then the checks, and what is left to do.
import { patientLimit } from '../../drill/rto.ts';
import { NOTHING_IN_BACKUP } from '../../formats/released-words.ts';
import type { Helper } from '../../restorer/machine/helper.ts';
import type { RestorePlan } from '../../restorer/plan/plan.ts';
import {
  ranBefore,
  recordDone,
  type RestoreProgress,
  restoreTargets,
} from '../../restorer/restore-targets.ts';
import { describeAside } from '../../restorer/rollback/rollback.ts';
import { orAborted } from '../../support/abort.ts';
import { minutes } from '../../support/clock.ts';
import { DrillError } from '../../support/errors.ts';
import { scaled } from '../../support/timeout-scale.ts';
import { currentSignal, withSignal } from '../../support/trace.ts';
import { listArchivingNow } from './outcome/archiving.ts';
import { listLeftToDo } from './outcome/left-to-do.ts';
import { isFinished, judgeChecks, type Outcome, stoppedBy } from './outcome/outcome.ts';
import { markFinished } from './several/progress.ts';
import { startAndCheck } from './start-and-check.ts';

const CLEAN_UP = minutes(2);

interface Options {
  /** The directory of all runs. */
  readonly reports: string;
  /** Is called before the first change, so that the path is known after a kill. */
  readonly onRollback: (script: string) => void;
}

/** Its helpers run until it is disposed of. */
export interface CarriedOut extends AsyncDisposable {
  readonly outcome: Outcome;
  /** Records a finished restore as such. Until then, the next run is another attempt. */
  readonly conclude: () => Promise<void>;
}

/** @throws DrillError `refused` and `busy`, before it has touched data */
export async function carryOut(plan: RestorePlan, options: Options): Promise<CarriedOut> {
  const progress: RestoreProgress = { helpers: [] };
  const { helpers } = progress;
  const failed = new AbortController();
  const signal = AbortSignal.any([currentSignal(), failed.signal]);
  const ended = await withSignal(signal, () =>
    orAborted(signal, () => runSteps(plan, progress, options)),
  ).catch((error: unknown) =>
    asCleanUp(async () => {
      failed.abort(error);
      if (error instanceof DrillError && ['refused', 'busy'].includes(error.code)) {
        await Promise.allSettled(helpers.map((helper) => helper.stop()));
        throw error;
      }
      await Promise.allSettled([progress.loading?.hold(), ...helpers.map((helper) => helper.stopTools())]);
      return { ...stoppedBy(plan, error), remarks: describeStillStopped(helpers) };
    }),
  );
  const aside = await asCleanUp(() => describeAside(plan, helpers, progress.rollback));
  const outcome = { ...ended, rollback: progress.rollback, leftToDo: [...ended.leftToDo, ...aside] };
  return {
    outcome,
    conclude: () => asCleanUp(() => conclude(helpers, outcome)),
    async [Symbol.asyncDispose]() {
      await asCleanUp(() => Promise.allSettled(helpers.map((helper) => helper.stop())));
    },
  };
}

const asCleanUp = <T>(work: () => Promise<T>): Promise<T> =>
  withSignal(AbortSignal.timeout(scaled(CLEAN_UP) * 1000), work);

async function runSteps(agreed: RestorePlan, progress: RestoreProgress, options: Options): Promise<Outcome> {
  const { request } = agreed;
  const limit = patientLimit(request.drill.rto);
  const remarks: string[] = [];
  const restored = await restoreTargets(agreed, progress, {
    ...options,
    limit,
    onArtifact: ({ name, warnings = [] }) => remarks.push(...warnings.map((text) => `${name}: ${text}`)),
    // They are for the evidence of drills.
    hasDigests: false,
  });
  const { plan, session, data, seconds, missingImages } = restored;
  remarks.push(...data.differences);
  const filled = {
    session,
    // With `--only`, a volume that the drill leaves empty has kept its data.
    targets: restored.request.targets.filter(
      (one) => !(request.only && one.kind === 'empty' && one.reason === NOTHING_IN_BACKUP),
    ),
    drill: request.drill,
    found: request.found,
    gaps: plan.gaps,
    isPartial: request.only !== undefined,
    data: { ...data, differences: [] },
    seconds,
  };
  const checks = await startAndCheck(request, filled, {
    limit,
    reports: options.reports,
    onRemark: (remark) => void remarks.push(remark),
  });
  await restored.deployment.settle();
  const verdict = judgeChecks(plan, checks);
  const archiving = await listArchivingNow(restored.request, session.swarm);
  const ran = progress.helpers.flatMap(ranBefore);
  return {
    plan,
    ...verdict,
    remarks: [...remarks, ...restored.remarks],
    leftToDo: await listLeftToDo(plan, verdict.result, { ran, missingImages, archiving }),
  };
}

function describeStillStopped(helpers: readonly Helper[]): string[] {
  const names = new Set(
    helpers.flatMap(ranBefore).flatMap(({ service, name }) => (service === '' ? name : [])),
  );
  return names.size === 0
    ? []
    : [`stopped for the restore, and possibly still down: ${[...names].join(', ')}`];
}

/** Never fails: the engine may be what has stopped the restore, and the next one removes what is left. */
async function conclude(helpers: readonly Helper[], outcome: Outcome): Promise<void> {
  const isDone = isFinished(outcome) && helpers.every(({ record }) => record.pending.length === 0);
  await Promise.allSettled(
    helpers.map(async (helper) => {
      helper.machine.images.areNeeded = !isDone;
      if (!isDone) return;
      await recordDone(helper);
      if (!outcome.plan.request.only)
        await markFinished(helper, outcome.result === 'restored' ? 'restored' : 'unproven');
    }),
  );
}
