// Releases up to 0.4.0 all wrote version 3, and marked their changes with flags in the plan.
import type { JournalEvent } from '../../../drill/events.ts';
import { type EventOf, selectEvents } from '../reader.ts';

interface Version3Plan extends EventOf<'plan'> {
  /** Set from commit 1b8b5ce4 on. A journal without it may have passwords and rows. */
  readonly onlyHarmless?: true;
  /** Set from 0.3.0 on: the report has a `basis`, and the verdict names it. */
  readonly namesBasis?: true;
}

/** Returns undefined for a journal of another version, and for one that stops before its plan. */
export function findVersion3Plan(events: readonly JournalEvent[]): Version3Plan | undefined {
  const [plan] = selectEvents(events, 'plan');
  return plan?.journal === 3 ? plan : undefined;
}
