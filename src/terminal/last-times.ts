// How long drills and their steps took when they last recovered, to show beside the time so far.
import type { LastResults } from '../records/history/drill-history.ts';
import { readReport } from '../records/history/past-run.ts';

/** In seconds. */
export interface LastTimes {
  readonly total: number;
  /** By name; empty if the report is gone. */
  readonly steps: ReadonlyMap<string, number>;
}

/** By drill. One that did not recover may have stopped anywhere. */
export async function readLastTimes(
  reports: string,
  drills: readonly { readonly name: string }[],
  history: LastResults,
): Promise<ReadonlyMap<string, LastTimes>> {
  const times = new Map<string, LastTimes>();
  for (const { name } of drills) {
    const last = history.get(name);
    if (last?.result.verdict !== 'recovered' || last.result.total === null) continue;
    const steps = ((await readReport(reports, last))?.steps ?? []).flatMap((step) => [step, ...step.parts]);
    times.set(name, {
      total: last.result.total,
      steps: new Map(steps.map((step) => [step.name, step.seconds])),
    });
  }
  return times;
}
