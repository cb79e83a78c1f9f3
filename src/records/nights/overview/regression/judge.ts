// The gate on regressions: of the drills of one run, or of the last recoveries of every drill.
import { toDrillResults } from '../../../evidence/format/drill-results.ts';
import type { Report } from '../../../../pipeline/report/schema.ts';
import type { RunObserver } from '../../observer.ts';
import type { DrillHistory } from '../../../history/drill-history.ts';
import { DEFAULT_SAMPLES } from '../../../history/percentile.ts';
import { type Baseline, measure, ofOneSize, packSecondsOf, readPackTimes } from './baseline.ts';
import { type Comparison, compareWithBaseline } from './compare.ts';

/** Prints what is slower than in the baseline, and what can't be compared. The run fails if a drill is slower; its verdict stays. */
export const failIfSlower = (baseline: Baseline, print: (text: string) => void): RunObserver => ({
  fails({ drills }) {
    const compared = compareRun(drills, baseline);
    const slower = compared.filter(({ outcome }) => outcome === 'slower');
    for (const { drill, detail } of slower) print(`slower than before: ${drill}: ${detail}`);
    for (const { drill, detail } of compared.filter(({ outcome }) => outcome === 'unproven'))
      print(`not compared with the saved timings: ${drill}: ${detail}`);
    return slower.length > 0;
  },
});

/** Compares each drill of a run that recovered: a drill that did not has failed already. */
export function compareRun(reports: readonly Report[], baseline: Baseline): Comparison[] {
  return reports
    .filter(({ verdict }) => verdict === 'recovered')
    .flatMap((report) => {
      const [result] = toDrillResults({ drills: [report], failures: [] });
      const now = measure(result ? [{ result }] : [], [packSecondsOf(report) ?? []].flat());
      return compareWithBaseline(report.name, now, baseline.drills[report.name]);
    });
}

/**
 * Compares the 95th percentile of each drill's last recoveries. The baseline timings of their runs are read only for a drill that seems
 * slower, since they are in its reports.
 */
export async function compareRecoveries(
  reports: string,
  drills: readonly DrillHistory[],
  baseline: Baseline,
  samples = DEFAULT_SAMPLES,
): Promise<Comparison[]> {
  const compared = await Promise.all(
    drills.map(async ({ drill, recoveries: all }) => {
      const last = all.slice(0, samples);
      const recoveries = ofOneSize(last);
      const compare = (packTimes: readonly number[]): Comparison[] =>
        compareWithBaseline(drill, measure(recoveries, packTimes), baseline.drills[drill]);
      const quick = compare([]);
      const seemsSlower = quick.some(({ outcome }) => outcome === 'slower');
      return seemsSlower ? compare(await readPackTimes(reports, recoveries)) : quick;
    }),
  );
  return compared.flat();
}
