// What is known of each drill: its last result, its last recoveries, and whether its last run ended.
import { toDrillResults } from '../evidence/format/drill-results.ts';
import { type History, readHistory } from './history.ts';
import { counts, type Occurrence, type PastRun, readReport } from './past-run.ts';
import { DEFAULT_SAMPLES } from './percentile.ts';
import { STARTS } from './usual-interval.ts';

export interface DrillHistory {
  readonly drill: string;
  last?: Occurrence;
  /** A run that was started with it after its last result, and did not end. */
  unended?: PastRun;
  /** Newest first: as many as were asked for, if there are as many. */
  readonly recoveries: Occurrence[];
  /** When the last runs with it began, UTC, newest first. */
  readonly starts: string[];
  /** When the oldest run with it began that was read, UTC. Of a drill without a recovery, all runs are read. */
  firstStart?: string;
  readonly startOfRule: History['startOfRule'];
}

/**
 * Reads runs from the newest on until everything is known about every drill. Returns the drills sorted by name.
 * @param samples how many recoveries of each drill; with 0 only the last results are known
 * @param required drills that have to be there although no run may have been started with them
 */
export function collectDrills(
  history: History,
  samples = DEFAULT_SAMPLES,
  required: readonly string[] = [],
): DrillHistory[] {
  const { startOfRule } = history;
  const names = [...new Set([...history.drillNames, ...required])].sort();
  const drills = new Map(
    names.map((drill): [string, DrillHistory] => [drill, { drill, recoveries: [], starts: [], startOfRule }]),
  );
  for (const run of history.runs().filter(counts)) {
    const isKnown = ({ last, recoveries, starts }: DrillHistory): boolean =>
      last !== undefined && recoveries.length >= samples && (samples === 0 || starts.length >= STARTS);
    if ([...drills.values()].every(isKnown)) break;
    for (const drill of run.state === 'did not end' ? drills.values() : []) {
      const isPlanned = run.planned.includes(drill.drill);
      // A run that could not even record its plan may have had any drill.
      if (!drill.last && (isPlanned || run.planned.length === 0)) drill.unended ??= run;
      if (isPlanned) addStart(drill, run);
    }
    for (const result of run.drills) {
      const drill = drills.get(result.drill);
      if (!drill || result.earlier) continue;
      drill.last ??= { run, result };
      addStart(drill, run);
      if (result.verdict === 'recovered' && drill.recoveries.length < samples)
        drill.recoveries.push({ run, result });
    }
  }
  return [...drills.values()];
}

function addStart(drill: DrillHistory, { startedAt }: PastRun): void {
  drill.firstStart = startedAt;
  if (drill.starts.length < STARTS) drill.starts.push(startedAt);
}

export type LastResults = ReadonlyMap<string, Occurrence>;

/**
 * Returns the last result of each drill, by name. Of a run that was killed, the drills that had ended count, too: they have reports.
 * @param reports the directory with one directory per run; it need not exist
 * @throws what the file system says of a ledger that can't be read
 */
export async function readLastResults(reports: string): Promise<LastResults> {
  const found = collectDrills(await readHistory(reports), 0).map(async ({ drill, last, unended: run }) => {
    const report = run && (await readReport(reports, { run, result: { drill } }));
    const [result] = report ? toDrillResults({ drills: [report], failures: [] }) : [];
    const newest = run && result ? { run, result } : last;
    return newest ? [[drill, newest] as const] : [];
  });
  return new Map((await Promise.all(found)).flat());
}
