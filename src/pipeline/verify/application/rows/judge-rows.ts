// Decides whether the rows that lack their files are a finding: if they are the newest ones, or more than in earlier backups.
import type { Finding, Judged, Past, Usual } from '../findings.ts';
import { formatDay } from '../folders-in-use.ts';
import type { Shapes } from './find-columns.ts';
import type { Matched } from './match-column.ts';
import { type BackupTimes, type Missing, sortMissing } from './sort-missing.ts';
import { type Dates, describeExisting, found, WRITTEN_AFTER_COPY } from './wording.ts';

/** What the last backup without a finding had in one column. */
interface Before {
  readonly missing: number;
  readonly all: number;
  readonly shapes: Shapes;
}

/** Reads `2 65 id-36:1`. */
export function readBefore(usual: Usual, label: string): Before | undefined {
  const [missing, all, ...shapes] = usual[label]?.split(' ') ?? [];
  const pairs = shapes
    .map((one) => one.split(':'))
    .map(([shape = '', parts]) => [shape, Number(parts)] as const);
  return all === undefined
    ? undefined
    : { missing: Number(missing), all: Number(all), shapes: new Map(pairs) };
}

const writeBefore = ({ missing, all, shapes }: Before): string =>
  [missing, all, ...[...shapes].map(([shape, parts]) => `${shape}:${parts}`)].join(' ');

export function judgeRows(all: readonly Matched[], times: BackupTimes, past: Omit<Past, 'conclude'>): Judged {
  const columns = withoutMentions(all).map((matched) => {
    const { label, shapes } = matched.column;
    const sorted = sortMissing(matched, times);
    const missing = sorted.newest + sorted.gaps;
    const now = { missing, all: matched.found.length + missing, shapes };
    const before = readBefore(past.usual, label);
    const unsettled = findingOf(matched, sorted, now, before);
    const finding = unsettled && past.settle(unsettled);
    // A loss is no measure for the next night.
    return { label, now, late: sorted.late, finding, usual: finding?.is === 'fault' ? before : now };
  });
  const sum = (of: (column: (typeof columns)[number]) => number): number =>
    columns.reduce((total, column) => total + of(column), 0);
  const [values, missing] = [sum(({ now }) => now.all), sum(({ now }) => now.missing)];
  return {
    findings: columns.flatMap(({ finding }) => finding ?? []),
    usual: Object.fromEntries(
      columns.flatMap(({ label, usual }) => (usual ? [[label, writeBefore(usual)]] : [])),
    ),
    sound: columns.flatMap(({ label, finding }) => (finding ? [] : label)),
    compared: values,
    detail: describeExisting(
      values - missing,
      values,
      columns.map(({ label }) => label),
    ),
    excluded: [{ what: WRITTEN_AFTER_COPY, count: sum(({ late }) => late) }],
  };
}

/** Logs and links name the files of another table, and those that were deleted there: of columns with the same files, the most complete one counts. */
function withoutMentions(all: readonly Matched[]): Matched[] {
  const kept: Matched[] = [];
  const best = (a: Matched, b: Matched): number =>
    a.missing.length - b.missing.length ||
    b.found.length - a.found.length ||
    Number(b.isDated) - Number(a.isDated) ||
    Number(b.column.table.describesFiles) - Number(a.column.table.describesFiles);
  for (const one of all.toSorted(best)) {
    const shared = (other: Matched): number =>
      one.files.reduce((sum, isNamed, file) => sum + (isNamed & (other.files[file] ?? 0)), 0);
    if (one.found.length === 0 || kept.every((other) => shared(other) < one.found.length * 0.9))
      kept.push(one);
  }
  return kept;
}

function findingOf(
  matched: Matched,
  { newest }: Missing,
  now: Before,
  before: Before | undefined,
): Finding | undefined {
  const { missing, all } = now;
  if (missing === 0) return undefined;
  const { label } = matched.column;
  const finding = { thing: label, number: missing, coveredBy: Math.floor(missing * 0.9) };
  const counts = { column: label, missingFiles: missing, referencedFiles: all };
  if (newest > 0) {
    const params = { ...counts, missingFiles: newest, ...datesOf(matched) };
    return { ...finding, ...found('newest-referenced-files-missing', params), is: 'fault' };
  }
  if (before && missing > mostUsual(before, all)) {
    const earlier = { missingFiles: before.missing, referencedFiles: before.all };
    return { ...finding, ...found('referenced-files-missing', { ...counts, earlier }), is: 'fault' };
  }
  return { ...finding, ...found('referenced-files-missing', counts), is: 'remark' };
}

/** Two files may be deleted between the dump and the copy, and new rows have gaps as the old ones do. */
const mostUsual = ({ missing, all }: Before, allNow: number): number =>
  missing + 2 + Math.max(0, allNow - all) * Math.min(1, (2 * missing) / Math.max(1, all));

function datesOf({ newestFile, missing, isDated }: Matched): Dates {
  if (newestFile === undefined) return {};
  const filesUntil = formatDay(newestFile);
  if (!isDated) return { filesUntil };
  const rowsUntil = formatDay(missing.at(-1) ?? 0);
  // The dates explain the loss only if the files end before the rows.
  return filesUntil < rowsUntil ? { filesUntil, rowsUntil } : {};
}
