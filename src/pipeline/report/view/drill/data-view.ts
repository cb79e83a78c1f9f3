// The table of restored data: a row for each database and volume, with what was expected, the newest record and a trend.
import { type Basis, describeBasis } from '../../../../drill/verdict/basis.ts';
import type { CheckResult } from '../../../../model/check.ts';
import type { DataFact } from '../../../../model/data.ts';
import type { PartFact } from '../../../../model/part.ts';
import { singularOf } from '../../../../support/count.ts';
import { formatSize } from '../../../../support/size.ts';
import { isPartialLoss } from '../../job-failure.ts';
import type { Report } from '../../schema.ts';
import { type Bar, drawBars, MOST_BARS } from '../bars.ts';
import { formatInteger, formatMinute, pluralize } from '../format.ts';
import { openGapsOf } from './restore-view.ts';

export interface DataRow {
  readonly name: string;
  /** `20,150 rows`. */
  readonly restored: string;
  /** `4 tables`, `2.9 MB`, or empty. */
  readonly size: string;
  /** Empty if nothing says what to expect. */
  readonly expected: string;
  /** `20,120 rows`, for output without column headings. */
  readonly expectedWithUnit: string;
  readonly expectedFrom: string;
  /** Why the two numbers differ, or what they hide: `3 missing, 1 changed`. May be empty. */
  readonly explanation: string;
  readonly newest: string;
  readonly newestIn: string;
  readonly trend: Trend | null;
  readonly hasFailed: boolean;
  /** Why it was not restored. The page has that in a section of its own. */
  readonly reason?: string;
}

interface Trend {
  readonly words: string;
  readonly bars: readonly Bar[];
}

const FROM: Readonly<Record<NonNullable<DataFact['expected']>['from'], string>> = {
  fixtures: 'in the fixtures',
  production: 'in production',
  'previous backup': 'in the previous backup',
};

const UNCOUNTED = 'read from the backup, contents not counted';

/** An artifact is named after its target and its path in the backup. */
export const targetOf = ({ name }: Report['artifacts'][number]): string => name.split(': ')[0] ?? '';

/** Failed rows first. What was read and not counted has only its size. */
export function listData(report: Report): DataRow[] {
  const { checks, stored, artifacts } = report;
  const withData = checks.flatMap(({ data, ...check }) => (data ? { ...check, data } : []));
  // Several checks may count the same database or volume.
  const counted = [...Map.groupBy(withData, ({ subject, data }) => subject ?? data.name).values()].flatMap(
    (own) =>
      own
        .toSorted((a, b) => rankOf(a) - rankOf(b))
        .slice(0, 1)
        .map((check) => rowOf(check, check.data, report)),
  );
  const uncounted = (stored ? artifacts : []).flatMap((artifact): DataRow[] => {
    const name = targetOf(artifact);
    return counted.some((row) => row.name === name)
      ? []
      : [{ ...emptyRow(name, report), restored: formatSize(artifact.bytes), size: UNCOUNTED }];
  });
  const restored = [...counted, ...new Map(uncounted.map((row) => [row.name, row])).values()];
  // Without these rows, the table of a drill that skips a volume would look complete.
  const skipped = openGapsOf(report)
    .filter(({ subject }) => !restored.some(({ name }) => name === subject))
    .map(({ subject, detail }) => ({
      ...emptyRow(subject, report),
      restored: 'not restored',
      reason: detail,
    }));
  const rows = [...restored, ...skipped].map((row) => {
    const part = stored?.parts?.find(({ of }) => of === row.name);
    return part ? asPartial(row, part, checks) : row;
  });
  return rows.sort((a, b) => Number(b.hasFailed) - Number(a.hasFailed));
}

/** Other checks count the whole backup. The fact has no file of a part that failed its check, so that check has the number. */
function asPartial(row: DataRow, { of, restored, all }: PartFact, checks: readonly CheckResult[]): DataRow {
  const failed = checks.find(({ kind, subject }) => kind === 'part-arrived' && subject === of)?.data;
  return {
    ...row,
    restored: `${formatInteger(failed?.restored ?? restored.files)} of ${formatCount(all.files, 'files')}`,
    size: `partial restore, as the drill file requests (whole backup: ${formatSize(all.bytes)})`,
  };
}

/** As `describeBasis`, but "except" would mislead if it covered every row. The comparison has then only found data that was not restored. */
export function describeComparedData(basis: Basis, rows: readonly DataRow[], { checks }: Report): string {
  const skipped = rows.map(({ name }) => name).filter((name) => basis.except?.includes(name));
  if (skipped.length === 0) return describeBasis(basis);
  const isAll = skipped.length === rows.length;
  if (basis.comparedWith !== 'production')
    return describeBasis(isAll ? { ...basis, comparedWith: 'nothing' } : basis);
  // Whatever the manifest lists has a check, but all databases share one. An unproven check gives its own reason.
  const isExplained = checks.some(
    ({ kind, result, excluded, subject = '' }) =>
      kind === 'matches-production' &&
      (result === 'unproven' ||
        (subject === 'databases' && excluded.length > 0) ||
        skipped.some((name) => `${subject}/`.startsWith(`${name}/`))),
  );
  const names = skipped.map((name) => `"${name}"`).join(', ');
  if (!isAll)
    return describeBasis(basis) + (isExplained ? '' : `; production's manifest does not list ${names}`);
  const reason = isExplained
    ? ''
    : `, because production's manifest does not list ${skipped.length === 1 ? 'it' : 'them'}`;
  return `the contents of ${names} were not compared with production${reason}`;
}

/** The count of a failed check says most, then one that is too low, then one that has an expected count. */
function rankOf({ result, data }: CheckResult): number {
  if (result === 'fail') return 0;
  if (!data?.expected) return 3;
  return data.restored < data.expected.count ? 1 : 2;
}

function emptyRow(name: string, { stored, checks }: Report, subject = name): DataRow {
  const record = stored?.newestRecords?.find(({ of }) => of === subject);
  const newest = record ?? stored?.newestFiles?.find(({ of }) => of === subject);
  return {
    name,
    restored: '',
    size: '',
    expected: '',
    expectedWithUnit: '',
    expectedFrom: '',
    explanation: '',
    newest: newest ? formatMinute(newest.changedAt) : '',
    newestIn: record?.column ?? '',
    trend: null,
    hasFailed: checks.some((one) => one.subject === subject && one.result === 'fail'),
  };
}

const formatCount = (count: number, unit: string): string =>
  `${formatInteger(count)} ${count === 1 ? singularOf(unit) : unit}`;

function rowOf({ subject, result }: CheckResult, data: DataFact, report: Report): DataRow {
  const { restored, unit, tables, bytes, expected } = data;
  // A stored backup has the names of the compose file in `data`, and the node's path in `subject`.
  const row = emptyRow(report.stored ? data.name : (subject ?? data.name), report, subject ?? data.name);
  // "0 of 0" would look like a match.
  if (result === 'fail' && restored === 0 && expected?.count === 0 && expected.from === 'fixtures')
    return {
      ...row,
      restored: isPartialLoss(report.job?.disaster) ? 'not found' : 'not restored',
      hasFailed: true,
    };
  return {
    ...row,
    restored: formatCount(restored, unit),
    size: tables === undefined ? (bytes === undefined ? '' : formatSize(bytes)) : pluralize(tables, 'table'),
    expected: expected ? formatInteger(expected.count) : '',
    expectedWithUnit: expected ? formatCount(expected.count, unit) : '',
    expectedFrom: expected ? FROM[expected.from] : '',
    explanation: explainCounts(data, result, report),
    trend: buildTrend(data),
    hasFailed: row.hasFailed || result === 'fail',
  };
}

/** "The previous backup" explains a difference by itself. */
function explainCounts(data: DataFact, result: CheckResult['result'], { job }: Report): string {
  const isPartial = isPartialLoss(job?.disaster);
  const found = isPartial ? 'found' : 'restored';
  const { restored, expected } = data;
  const surplus = restored - (expected?.count ?? restored);
  if (expected?.from === 'production')
    return surplus !== 0 && result === 'pass' ? 'counted at another time than the backup' : '';
  // A check that only counts gives the difference of the totals.
  const isCounted = expected?.from === 'fixtures' && (data.missing ?? data.added) === undefined;
  const parts = [
    [data.missing, 'missing'],
    [data.changed, isPartial ? 'changed' : 'restored with differences'],
    [data.added, 'added'],
    [isCounted ? Math.abs(surplus) : 0, `${surplus > 0 ? 'more' : 'fewer'} ${found}`],
    [data.notCompared, 'more not compared'],
  ] as const;
  return parts.flatMap(([number, label]) => (number ? `${formatInteger(number)} ${label}` : [])).join(', ');
}

function buildTrend({ history = [], restored, unit }: DataFact): Trend | null {
  const counts = [...history.map(({ count }) => count), restored].slice(-MOST_BARS);
  if (counts.length < 2) return null;
  return {
    words: `${unit} in the last ${counts.length} backups: ${counts.map(formatInteger).join('; ')}`,
    bars: drawBars(counts),
  };
}
