// A drill in TypeScript that has restored a stored backup gets the checks of the application, as a drill file does.
import type { StoredContext } from '../../drill/plan.ts';
import type { Check } from '../../model/check.ts';
import { once } from '../../support/once.ts';
import type { RestoredApplication, Started } from '../application/application.ts';
import { checksOfData, checksOfServices } from '../application/checks.ts';
import { describeStored } from '../application/stored.ts';

/** How stacks were restored. */
export interface Restore extends Pick<
  RestoredApplication,
  'session' | 'startedAt' | 'seconds' | 'isByRunbook'
> {
  readonly startEmpty: () => Promise<Started>;
}

/** Returns none if the drill has made its backups itself: it compares with what it had before. */
export function checksOfStored(
  restore: Restore,
  { rpo, rto, mayDestroy, ...memory }: StoredContext,
): Check[] {
  const { session, startedAt, seconds, startEmpty } = restore;
  const { fromStore = [] } = session;
  if (fromStore.length === 0) return [];
  const application = {
    ...describeStored(session, fromStore, restore),
    startedAt,
    seconds,
    rpo,
    rto,
    meantEmpty: [],
    answered: new Set<string>(),
    startEmpty: mayDestroy ? once(startEmpty) : undefined,
  };
  return [...checksOfData(application, memory), ...checksOfServices(application, memory)];
}
