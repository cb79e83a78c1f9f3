// Whether each drill was compared with the list of earlier backups that the drill before it left. Without it, a loss is the new normal.
import { compareFileDigests } from '../../../formats/runs/ledger.ts';
import { FILES_HERE } from './files.ts';
import type { EndEntry, LedgerEntry, StartEntry } from './ledger.ts';
import type { PlanRecord } from './plan.ts';
import { laterName, listRenames } from './renames.ts';

export interface OtherList {
  readonly directory: string;
  readonly drill: string;
  readonly text: string;
}

/** What the last run of a drill that got to its checks has left. */
interface Left {
  readonly start: StartEntry;
  readonly end: EndEntry;
  /** Its name in that run. */
  readonly drill: string;
  /** Whether another run of it went on at the same time: both lists were joined then. */
  readonly wasJoined: boolean;
  /** Digests of all lists until then. */
  readonly known: Set<string>;
}

const MISSING = 'had no list of earlier backups to compare with, although the run before left one';
const OLDER = 'was compared with an older list of earlier backups than the run before left';
const CHANGED = 'was compared with a list of earlier backups that had changed since the run before';

/**
 * Goes by the order of the ledger: a run whose end was not pushed has left nothing to the next one.
 * @param plannedIn returns the drills in the plan of a run, where its files are here
 */
export function findOtherLists(
  entries: readonly LedgerEntry[],
  plannedIn: (directory: string) => PlanRecord['drills'] | undefined,
): OtherList[] {
  const renames = listRenames(entries);
  const starts = new Map(entries.flatMap((entry) => (entry.event === 'start' ? [[entry.run, entry]] : [])));
  const over = new Set(
    entries.flatMap(({ event, run }) => (event === 'end' || event === 'removed' ? run : [])),
  );
  const killed = [...starts.values()].filter(({ run }) => !over.has(run));
  const left = new Map<string, Left>();
  const found: OtherList[] = [];
  for (const entry of entries) {
    const start = starts.get(entry.run);
    if (!start) continue;
    const today = (drill: string): string => laterName(renames, drill, start.at);
    if (entry.event === 'start')
      for (const drill of entry.drills) {
        const before = left.get(today(drill));
        const text = before && compare(drill, entry, before, plannedIn);
        if (!before || text === undefined) continue;
        const between = killed.find(
          (one) => one.entry > before.end.entry && one.entry < entry.entry && one.drills.includes(drill),
        );
        const excuse =
          between && text === CHANGED ? `: ${between.directory}, which was killed, may have written it` : '';
        found.push({ directory: entry.directory, drill, text: text + excuse });
      }
    if (entry.event !== 'end') continue;
    for (const { drill, proven } of entry.drills) {
      const before = left.get(today(drill));
      const digest = (entry.lists ?? entry.contents)?.[drill];
      // A drill that could not start has passed on whatever it found.
      if (digest === undefined || (proven === null && before)) continue;
      const wasJoined = before !== undefined && before.end.entry > start.entry;
      const known = (before?.known ?? new Set<string>()).add(digest);
      left.set(today(drill), { start, end: entry, drill, wasJoined, known });
    }
  }
  return found;
}

function compare(
  drill: string,
  start: StartEntry,
  before: Left,
  plannedIn: Parameters<typeof findOtherLists>[1],
): string | undefined {
  if (start.lists && start.lists[drill] === undefined) return MISSING;
  const [now, then] = [start.lists?.[drill], before.end.lists?.[before.drill]];
  if (now !== undefined && then !== undefined) {
    if (now === then || before.wasJoined) return undefined;
    return before.known.has(now) ? OLDER : CHANGED;
  }
  const planned = plannedIn(start.directory)?.find(({ name }) => name === drill);
  const isOnBranch = [start, before.start].some(({ files = FILES_HERE }) => files !== FILES_HERE);
  const change =
    planned && compareFileDigests(planned.contents, before.end.contents?.[before.drill], { isOnBranch });
  return change && { missing: MISSING, changed: CHANGED }[change];
}
