// The journal of a drill that never started, so that reports list it, with the reason, instead of leaving it out.
import { utcNow } from '../../support/clock.ts';
import { Journal } from '../journal.ts';
import { recordPlan } from '../phases.ts';
import type { RunContext } from '../runtime.ts';

/** Why a drill was stopped, or has no result. */
export interface Cause {
  /** Lower case. */
  readonly reason: string;
  /** Details of the underlying error, such as its stack. Default: the reason. */
  readonly detail?: string | undefined;
  /** What to do: an imperative sentence. */
  readonly hint?: string | undefined;
}

/**
 * Writes a journal whose verdict is `inconclusive`.
 * @param directory the drill's own report directory; it must not have a journal yet
 * @param plan default: the journal has none, so the report has no title
 */
export async function recordUnstarted(
  directory: string,
  { reason, detail = reason, hint }: Cause,
  plan?: Pick<RunContext, 'drill' | 'options'>,
): Promise<void> {
  using journal = new Journal(directory);
  // The drill file may be missing or damaged. The reason must be recorded even without the plan.
  if (plan) await recordPlan({ ...plan, journal }).catch(() => undefined);
  journal.write({ event: 'phase', phase: 'plan', at: utcNow() });
  const blamed = { phase: 'plan', blame: 'harness', reason, detail } as const;
  journal.write({ event: 'failed', ...blamed, ...(hint !== undefined && { hint }) });
  journal.write({ event: 'end', at: utcNow() });
}
