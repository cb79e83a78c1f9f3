// The baseline that later recoveries are compared with: what the last recoveries of each drill took, and how fast the machine was.
import { mkdir, readFile } from 'node:fs/promises';
import { dirname } from 'node:path';
import type { Report } from '../../../../pipeline/report/schema.ts';
import { roundToThousandths, utcNow } from '../../../../support/clock.ts';
import { usage } from '../../../../support/errors.ts';
import { parseLoosely } from '../../../../support/parse-loosely.ts';
import { decodeText } from '../../../../support/decode-text.ts';
import { systemReason } from '../../../../support/system-error.ts';
import { writeAtomically } from '../../../../support/write-file.ts';
import { type Occurrence, readReport } from '../../../history/past-run.ts';
import type { DrillHistory } from '../../../history/drill-history.ts';
import { type Percentile, summarize } from '../../../history/percentile.ts';

export const BASELINE_FILE = 'baseline.json';
const SCHEMA = 'swarm-drill/baseline@1';

/** What is compared. All are seconds, and less is better. */
export const METRICS = ['rta', 'rpa', 'proven', 'total'] as const;
export type Metric = (typeof METRICS)[number];

/** What recoveries of a drill took, how fast the machine was, and how much of it the drill had. */
export interface Measured {
  readonly size: string;
  /** Without those that were not measured. */
  readonly metrics: Readonly<Partial<Record<Metric, Percentile>>>;
  /** Median of the time that tar and zstd took for the drill's own data, in seconds; null if no run measured it. */
  readonly packSeconds: number | null;
  /** Mean number of other drills during the recoveries; null if it is not known. */
  readonly others: number | null;
}

interface DrillBaseline extends Measured {
  /** UTC, of the oldest and the newest recovery. */
  readonly from: string;
  readonly to: string;
  readonly engine: string;
}

export interface Baseline {
  readonly schema: typeof SCHEMA;
  /** UTC. */
  readonly savedAt: string;
  readonly drills: Readonly<Record<string, DrillBaseline>>;
}

/** @param recoveries of one drill, newest first @param packTimes of them, in seconds, as far as they are known */
export const measure = (
  recoveries: readonly Pick<Occurrence, 'result'>[],
  packTimes: readonly number[],
): Measured => ({
  size: recoveries[0]?.result.size ?? '',
  metrics: Object.fromEntries(
    METRICS.flatMap((metric) => {
      const summary = summarize(recoveries.flatMap(({ result }) => result[metric] ?? []));
      return summary ? [[metric, summary]] : [];
    }),
  ),
  packSeconds: summarize(packTimes)?.median ?? null,
  others: mean(recoveries.flatMap(({ result }) => result.others ?? [])),
});

/** Returns those with as much data as the newest: a larger one in between would hide that the others got slower. */
export const ofOneSize = (recoveries: readonly Occurrence[]): readonly Occurrence[] =>
  recoveries.filter(({ result }) => result.size === recoveries[0]?.result.size);

const mean = (values: readonly number[]): number | null =>
  values.length === 0
    ? null
    : roundToThousandths(values.reduce((sum, value) => sum + value, 0) / values.length);

/** Describes the recoveries of every drill that has some, with the baseline timings of those whose reports are still there. */
export async function buildBaseline(reports: string, drills: readonly DrillHistory[]): Promise<Baseline> {
  const described = drills.map(async ({ drill, recoveries: all }) => {
    const recoveries = ofOneSize(all);
    const [newest, oldest] = [recoveries[0], recoveries.at(-1)];
    if (!newest || !oldest) return [];
    const times = { from: oldest.run.startedAt, to: newest.run.startedAt, engine: newest.result.engine };
    return [[drill, { ...times, ...measure(recoveries, await readPackTimes(reports, recoveries)) }] as const];
  });
  const byDrill = Object.fromEntries((await Promise.all(described)).flat());
  return { schema: SCHEMA, savedAt: utcNow(), drills: byDrill };
}

export async function writeBaseline(file: string, baseline: Baseline): Promise<void> {
  await mkdir(dirname(file), { recursive: true });
  await writeAtomically(file, `${JSON.stringify(baseline, undefined, 2)}\n`);
}

/** @throws DrillError `usage` for a file that does not exist, or is not a baseline */
export async function readBaseline(file: string): Promise<Baseline> {
  const hint = `Save timings with \`swarm-drill history --save-baseline\` after some runs, or pass an existing file with --baseline.`;
  const bytes = await readFile(file).catch((error: unknown) => {
    throw usage(`${file}: can't read the saved timings of earlier runs: ${systemReason(error)}`, hint);
  });
  const value = parseLoosely(decodeText(bytes, file)) as Partial<Baseline> | null | undefined;
  if (value?.schema !== SCHEMA || typeof value.drills !== 'object')
    throw usage(
      `${file}: expected saved timings (${SCHEMA}), got ${value?.schema ?? 'something else'}`,
      hint,
    );
  return value as Baseline;
}

/** Returns the baseline timings of these recoveries, without those that measured none, or whose report is gone. */
export async function readPackTimes(reports: string, recoveries: readonly Occurrence[]): Promise<number[]> {
  const found = await Promise.all(recoveries.map((one) => readReport(reports, one)));
  return found.flatMap((report) => (report && packSecondsOf(report)) ?? []);
}

export const packSecondsOf = ({ baselineTiming }: Pick<Report, 'baselineTiming'>): number | null =>
  baselineTiming && roundToThousandths(baselineTiming.seconds + baselineTiming.unpackSeconds);
