// How a restore has ended, once it has begun to change a machine.
import type { CheckResult } from '../../../model/check.ts';
import { countStatus } from '../../../pipeline/report/check-status.ts';
import { count } from '../../../support/count.ts';
import { causesOf, DrillError, hintOf, reasonOf, wordsOf } from '../../../support/errors.ts';
import { fullDiskIn } from '../../../support/program/machine-failure.ts';
import type { Task } from '../../../restorer/plan/missing-nodes.ts';
import type { RestorePlan } from '../../../restorer/plan/plan.ts';

export interface Outcome {
  readonly plan: RestorePlan;
  /** With the first three, all data is there, and the services were started. After `unfinished`, the same command goes on. */
  readonly result: 'restored' | 'check-failed' | 'unproven' | 'unfinished';
  readonly reason: string;
  /** What has stopped it. */
  readonly error?: DrillError;
  readonly checks: readonly CheckResult[];
  /** What the way from the store has left out, one sentence each. */
  readonly remarks: readonly string[];
  readonly leftToDo: readonly Task[];
  /** The path of the rollback script, if there is an earlier state. */
  readonly rollback?: string | undefined;
}

/** After any other result, the next run is another attempt of the same restore. */
export const isFinished = ({ result }: Outcome): boolean => result === 'restored' || result === 'unproven';

/** In a command of several projects, `--at` would apply to the finished ones, too. */
export const adviseOlderBackup = ({ name, finishedBefore = [] }: RestorePlan['request']): string =>
  finishedBefore.length === 0
    ? 'add --at with an earlier day to restore an older backup'
    : `restore an older backup of this project alone, with \`swarm-drill restore ${name} --at <day>\``;

export type Verdict = Pick<Outcome, 'reason' | 'checks'> & {
  readonly result: Exclude<Outcome['result'], 'unfinished'>;
};

/** @param success what holds if no check has failed or is unproven */
export function verdictOf(checks: readonly CheckResult[], success: string): Verdict {
  const failed = checks.find(({ result }) => result === 'fail');
  if (failed) return { checks, result: 'check-failed', reason: failed.differences[0] ?? failed.detail };
  const open = checks.find(({ result, required }) => result === 'unproven' && required);
  if (open) return { checks, result: 'unproven', reason: `${open.claim ?? open.name}: ${open.detail}` };
  const passed = countStatus(checks, 'pass');
  const skipped = countStatus(checks, 'not checked');
  return {
    checks,
    result: 'restored',
    reason: `${success}, and ${count(passed, 'check')} passed${skipped > 0 ? ` (${skipped} not checked)` : ''}`,
  };
}

export function judgeChecks(
  { request: { only }, gaps }: RestorePlan,
  checks: readonly CheckResult[],
): Verdict {
  const verdict = verdictOf(
    checks,
    only ? `the data of ${[...only].join(', ')} is back` : 'the data is back, the services run',
  );
  if (verdict.result !== 'restored' || gaps.length === 0) return verdict;
  const names = gaps.map(({ name }) => name).join(', ');
  return { ...verdict, reason: `${verdict.reason}. Not restored, as the drill declares: ${names}` };
}

export function stoppedBy(plan: RestorePlan, cause: unknown): Outcome {
  const known = causesOf(cause).filter((one) => one instanceof DrillError);
  const output = known.find((one) => one.output)?.output;
  const isFull = fullDiskIn(`${wordsOf(cause)}\n${output ?? ''}`) !== undefined;
  const isOfBackup = !isFull && known.some(({ blame }) => blame === 'finding');
  const said = reasonOf(cause);
  const reason = isFull && !said.includes('disk is full') ? `the disk is full: ${said}` : said;
  const hint =
    isFull && known[0]?.code !== 'cannot-set-aside'
      ? 'Free some disk space. `docker system df` and `df -h` on that machine show what uses it.'
      : hintOf(cause);
  const again = `Run the same restore command again to resume the restore.${isOfBackup ? ` If the backup is damaged, ${adviseOlderBackup(plan.request)}.` : ''}`;
  return {
    plan,
    result: 'unfinished',
    reason,
    error: new DrillError(reason, {
      code: known[0]?.code ?? 'unexpected',
      blame: isOfBackup ? 'finding' : 'lab',
      output,
    }),
    checks: [],
    remarks: [],
    leftToDo: [hint, again].flatMap((text) => (text === undefined ? [] : { text, commands: [] })),
  };
}
