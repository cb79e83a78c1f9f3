// The last results of the drills of a run that begins, for the trend on its pages.
import type { EarlierResult, EarlierResults } from '../../pipeline/report/earlier-results.ts';
import { MOST_BARS } from '../../pipeline/report/view/bars.ts';
import type { History } from './history.ts';
import { counts } from './past-run.ts';

/** The last bar is the result of the run itself. */
const MOST = MOST_BARS - 1;

/** Leaves out the results that can't be compared: those of an earlier backup, and those with another amount of data than `size`. */
export function collectEarlierResults(
  history: History,
  drills: readonly string[],
  size: string,
): EarlierResults {
  const open = new Set(drills.filter((drill) => history.drillNames.has(drill)));
  const found = new Map<string, EarlierResult[]>();
  for (const run of history.runs().filter(counts)) {
    if (open.size === 0) break;
    for (const { drill, verdict, rta, earlier, size: then } of run.drills) {
      // A drill that never started has no size.
      if (!open.has(drill) || earlier || ![size, ''].includes(then)) continue;
      const results = [{ verdict, rta }, ...(found.get(drill) ?? [])];
      found.set(drill, results);
      if (results.length === MOST) open.delete(drill);
    }
  }
  return found;
}
