// From when a `frequency` rule counts the time to a drill's next recovery. `status` and `verify` both judge by it.
import type { LedgerEntry } from './ledger.ts';

/** Times in this file are ms since 1970. */
export interface RuleStart {
  /** When a run first recorded the rule. */
  readonly since: number;
  /** The start of the ledger if the rule may be older, because the run before may have had it, too. Otherwise null. */
  readonly perhapsSince: number | null;
}

/**
 * @param first the oldest run that is known to have the rule
 * @param starts the `start` entries of the ledger
 * @param mayHaveRule true if the rules of that run are unknown
 */
export function findRuleStart<Start extends Pick<LedgerEntry, 'run' | 'at'>>(
  first: Pick<LedgerEntry, 'run' | 'at'>,
  starts: readonly Start[],
  mayHaveRule: (start: Start) => boolean,
): RuleStart {
  const before = starts[starts.findIndex(({ run }) => run === first.run) - 1];
  return {
    since: Date.parse(first.at),
    perhapsSince: before && mayHaveRule(before) ? Date.parse(starts[0]?.at ?? '') : null,
  };
}

/**
 * Returns the times from which the rule's interval counts, oldest first. A new rule or a new drill gets one whole interval for its first
 * recovery, and each recovery starts the next.
 * @param recoveries when the last drill of their run ended, oldest first
 * @param begins nothing was due of the drill before
 */
export function listIntervalStarts(
  recoveries: readonly number[],
  { since, perhapsSince }: RuleStart,
  begins: number,
): [number, ...number[]] {
  const earlier = perhapsSince === null ? undefined : recoveries.findLast((at) => at <= since);
  return [earlier ?? Math.max(since, begins), ...recoveries.filter((at) => at > since)];
}
