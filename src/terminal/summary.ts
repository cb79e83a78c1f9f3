// The summary on the terminal: verdict, objectives and measurements, failed checks, and where the report is.
import { join, relative } from 'node:path';
import { detailOf } from '../model/check-messages.ts';
import { countStatus, isRequiredButUnproven } from '../pipeline/report/check-status.ts';
import { describeGain } from '../pipeline/report/concurrency.ts';
import type { Report, Run } from '../pipeline/report/schema.ts';
import { adviseOn, adviseOnRemovedNodes, hasOnlyRemedies } from '../pipeline/report/view/advice.ts';
import { buildChanges } from '../pipeline/report/view/drill/changes-view.ts';
import { describeComparedData, listData } from '../pipeline/report/view/drill/data-view.ts';
import { listJobErrors } from '../pipeline/report/view/drill/job-output-view.ts';
import { briefReason, listDoubts, testsOwnBackup } from '../pipeline/report/view/drill/problems.ts';
import { listFacts } from '../pipeline/report/view/drill/summary-view.ts';
import { buildUpgrade } from '../pipeline/report/view/drill/upgrade-view.ts';
import { formatLongDate, NOT_MEASURED } from '../pipeline/report/view/format.ts';
import { asReachedHere } from '../support/project.ts';
import { formatChecks, isOnlyWarning } from './check-lines.ts';
import { formatRestoreProblems } from './forecast-view.ts';
import type { Palette } from './palette.ts';
import { REDACTED, REDACTED_NOTE, withoutDigests } from './redacted.ts';
import { type Audience, EVERYBODY } from './audience.ts';
import { buildProduction } from '../pipeline/report/view/drill/production-view.ts';
import type { Basis } from '../drill/verdict/basis.ts';
import { countProblems } from '../drill/verdict/verdict.ts';
import { findDecidingUnproven } from '../pipeline/report/verdict-facts.ts';

/** @param directory the run's report directory; null if the report could not be written */
export function formatSummary(
  run: Run,
  directory: string | null,
  colours: Palette,
  audience = EVERYBODY,
): string {
  const isStarted = ({ failure }: Report): boolean => failure?.phase !== 'plan';
  const drills = run.drills
    .filter(isStarted)
    .flatMap((report) => ['', ...formatDrill(report, colours, audience)]);
  const byReason = Map.groupBy(
    run.drills.filter((report) => !isStarted(report)),
    ({ reason }) => reason,
  );
  const unstarted = [...byReason.values()].flatMap((reports) => ['', ...formatUnstarted(reports, colours)]);
  const warnings = run.warnings.flatMap((warning) => ['', colours.yellow(warning)]);
  const gain = describeGain(run.concurrency);
  return [
    ...drills,
    ...unstarted,
    ...warnings,
    ...(gain === null ? [] : ['', gain]),
    '',
    `report: ${directory === null ? 'missing' : relative(process.cwd(), join(directory, 'index.html'))}`,
  ].join('\n');
}

/** The first line has the verdict. */
export function formatDrill(report: Report, colours: Palette, audience: Audience = EVERYBODY): string[] {
  const { name, verdict } = report;
  const result = formatResult(report, colours);
  const shown = result.map((line) => withoutDigests(audience.show(line, name)));
  const forecast = report.stored?.restoreForecast;
  const removed = adviseOnRemovedNodes(report);
  const advice = asReachedHere(adviseOn(report));
  const hasUnprovenAdvice = areUnprovenAdvised(report);
  const isAdvised =
    (verdict === 'recovered' && !report.stored?.upgrade) ||
    hasOnlyRemedies(report) ||
    hasUnprovenAdvice ||
    result.some((line) => line.endsWith(advice));
  // The advice of an unproven check is often to edit this file. The general advice names it, too.
  const file = report.stored && hasUnprovenAdvice ? report.file : undefined;
  const printed = audience
    .lastLines(result.join('\n'), name)
    .flatMap(({ of, lines }) => [`  last lines of ${of}:`, ...lines.map((line) => `    | ${line}`)]);
  return [
    ...shown.slice(0, 1),
    ...(verdict === 'recovered' && forecast?.refusals[0]
      ? [`  ${colours.yellow('warning')}: ${ONLY_IN_LAB}`]
      : []),
    ...explainMasks(shown.join('\n'), audience),
    ...shown.slice(1),
    ...printed,
    ...listJobErrors(report).flatMap(({ lead, errors }) => [
      `  ${lead}:`,
      ...errors.map((line) => `    | ${line}`),
    ]),
    ...(isAdvised ? [] : [`  what to do: ${advice}`]),
    ...(file ? [`  drill file: ${file}`] : []),
    ...(removed === undefined ? [] : [`    ${removed}`]),
    ...formatRealRestore(report, colours).map((line) => audience.show(line, name)),
    ...formatKept(report),
  ];
}

/** Whether only unproven checks stand in the way, and each is listed with its advice. */
const areUnprovenAdvised = (report: Report): boolean =>
  findDecidingUnproven(report) !== undefined &&
  report.checks
    .filter(isRequiredButUnproven)
    .every((check) => listDoubts(check).length > 0 || detailOf(check).advice);

/** Unless the verdict is green, the table of data and the unproven checks already say what a real restore would skip. */
function formatRealRestore({ verdict, stored }: Report, colours: Palette): string[] {
  const forecast = stored?.restoreForecast;
  if (!forecast) return [];
  return formatRestoreProblems(verdict === 'recovered' ? forecast : { ...forecast, gaps: [] }, colours);
}

const ONLY_IN_LAB =
  'the restore worked in the lab, but `swarm-drill restore` would refuse to restore this backup on a new machine. The reason is at the end of this summary.';

function explainMasks(text: string, audience: Audience): string[] {
  const masked =
    audience === EVERYBODY
      ? 'may be sensitive. To see the sensitive text, run the drill again with --in-full <file>, and read that file.'
      : 'may be sensitive, such as a password.';
  return [
    ...(text.includes('…') ? [`  note: "…" in this summary replaces text that is long or ${masked}`] : []),
    ...(/ accept .*@[\da-f]{8}\b/.test(text)
      ? [
          '  note: some `accept` commands below identify a hidden path by a short hash after an @ sign. Run them as they are shown.',
        ]
      : []),
    ...(text.includes(REDACTED) ? [`  ${REDACTED_NOTE}`] : []),
  ];
}

function formatResult(report: Report, colours: Palette): string[] {
  const paint = { recovered: colours.green, 'not-recovered': colours.red, inconclusive: colours.yellow }[
    report.verdict
  ];
  const checked = [`  checks: ${formatCounts(report)}`, ...formatChecks(report, colours)];
  return [
    `${paint(colours.bold(report.verdict))}: ${report.name}: ${formatReason(report)}`,
    ...formatFailure(report),
    ...formatFacts(report),
    ...formatUpgrade(report),
    // Problems come last, next to the prompt.
    ...(report.verdict === 'recovered'
      ? [...checked, ...formatChanges(report), ...formatBasis(report, colours)]
      : [...formatBasis(report, colours), ...checked]),
  ];
}

/** The lists of checks have the advice. */
const formatReason = (report: Report): string =>
  hasOnlyRemedies(report) || findDecidingUnproven(report)
    ? briefReason(report, (more) => `. See below for ${more}`)
    : report.reason;

function formatChanges(report: Report): string[] {
  const changes = buildChanges(report);
  if (changes?.since === undefined) return [];
  const { basis, since, rows, more, unchanged } = changes;
  return [
    `  compared with ${basis}; ${rows.length === 0 ? `${unchanged} since ${since}` : `changes since ${since}:`}`,
    ...rows.map(({ text }) => `    ${text}`),
    ...(more ? [`    ${more}`] : []),
  ];
}

/** Each check is in one group, so the numbers add up to the total. */
function formatCounts(report: Report): string {
  const { checks } = report;
  if (checks.length === 0) return 'none ran';
  const warning = checks.filter(isOnlyWarning).length;
  const failed = checks.filter(({ result }) => result === 'fail');
  const problems = failed.reduce((sum, check) => sum + countProblems(check, testsOwnBackup(report)), 0);
  const groups = [
    { number: countStatus(checks, 'pass'), label: 'passed' },
    {
      number: failed.length,
      label: problems > failed.length ? `failed (with ${problems} problems)` : 'failed',
    },
    { number: countStatus(checks, 'unproven'), label: 'unproven' },
    { number: warning, label: 'with only a warning' },
    { number: countStatus(checks, 'not checked') - warning, label: 'not checked' },
  ].filter(({ number }) => number > 0);
  const total = groups.length > 1 ? ` (${checks.length} in total)` : '';
  return `${groups.map(({ number, label }) => `${number} ${label}`).join(', ')}${total}`;
}

function formatFailure({ job, failureClass }: Report): string[] {
  if (!job?.disaster) return [];
  const { notTested } = job.disaster;
  return [`  failure: ${failureClass}`, ...(notTested === undefined ? [] : [`    ${notTested}`])];
}

/** The same as on the first screen of the report. */
function formatFacts(report: Report): string[] {
  const [backup, recovery, age] = listFacts(report);
  const rows = listData(report);
  const widthOf = (field: 'name' | 'restored'): number => Math.max(...rows.map((row) => row[field].length));
  return [
    ...[backup, recovery, age].flatMap(({ label, value, notes, caveats = [] }) => [
      // After "not measured", the objective would read as the reason.
      `  ${label.toLowerCase()}: ${value === NOT_MEASURED ? value : [value, ...notes].join(', ')}`,
      ...caveats.map((caveat) => `    ${caveat}`),
    ]),
    ...(rows.length > 0 ? ['  data:'] : []),
    ...rows
      .slice(0, MOST_ROWS)
      .map(({ name, restored, size, expectedWithUnit, expectedFrom, explanation, newest, reason }) => {
        const notes = [
          reason && `(${reason})`,
          size,
          expectedWithUnit && `${expectedWithUnit} ${expectedFrom}${explanation && ` (${explanation})`}`,
          newest && `newest data from ${newest}`,
        ];
        return `    ${name.padEnd(widthOf('name'))}  ${restored.padStart(widthOf('restored'))}  ${notes.filter(Boolean).join('; ')}`.trimEnd();
      }),
    ...(rows.length > MOST_ROWS ? [`    and ${rows.length - MOST_ROWS} more`] : []),
  ];
}

const MOST_ROWS = 12;

function formatUpgrade(report: Report): string[] {
  const upgrade = buildUpgrade(report);
  if (!upgrade) return [];
  return [
    ...upgrade.images.map((image) => `  image of ${image}`),
    `  migration: ${upgrade.time}`,
    ...upgrade.databases.flatMap(({ summary, changed }) => {
      const rows = changed ? changed.rows : [];
      return [
        `    ${summary}`,
        ...rows.slice(0, MOST_ROWS).map(({ name, before, after }) => `      ${name}: ${before} → ${after}`),
        ...(rows.length > MOST_ROWS ? [`      and ${rows.length - MOST_ROWS} more`] : []),
      ];
    }),
  ];
}

/** The line of a green verdict already has its basis. A drill that ran no check has compared nothing. */
function formatBasis(report: Report, colours: Palette): string[] {
  const { basis, verdict, production, checks } = report;
  // Next to a failure, the advice to record a manifest would read like its remedy.
  const advice = verdict === 'recovered' && basis?.comparedWith !== 'production' && production?.advice;
  return [
    ...(basis && verdict !== 'recovered' && checks.length > 0 ? formatComparisons(basis, report) : []),
    ...(buildProduction(report)?.images ?? []).flatMap((image) => [
      `  ${colours.yellow('warning')}: ${image.text}`,
      `    what to do: ${image.advice}`,
    ]),
    ...(advice
      ? [`  to compare with production, run before each backup: ${advice.command}`, `    ${advice.note}`]
      : []),
  ];
}

const NOT_FROM_FIXTURES =
  'note: the differences below, and the advice to fix them, apply only if this backup was made from the fixtures. For a backup of other data, such as production, remove the comparison with the fixtures from the drill.';

/** A TypeScript drill of a stored backup may also compare with fixtures, which the basis does not mention. */
function formatComparisons(basis: Basis, report: Report): string[] {
  const rows = basis.subjects ? listData(report) : [];
  const withFixtures = rows.filter(({ expectedFrom }) => expectedFrom.includes('fixtures'));
  const names = withFixtures.map(({ name }) => name).join(', ');
  const fixtures = names === '' ? '' : `compared with the drill's fixtures (${names}); `;
  const kind = basis.comparedWith === 'production' ? 'matches-production' : 'has-all';
  const reasons = report.checks.filter(
    (check) => check.kind === kind && check.notChecked && basis.except?.includes(check.subject ?? ''),
  );
  return [
    `  restored data: ${fixtures}${describeComparedData(basis, rows, report)}`,
    ...(names !== '' && report.verdict === 'not-recovered' ? [`    ${NOT_FROM_FIXTURES}`] : []),
    ...reasons.map(({ subject, detail }) => `    ${subject}: ${detail}`),
  ];
}

function formatKept({ cleanup }: Report): string[] {
  return [
    ...(cleanup?.shellCommand === undefined
      ? []
      : [`  the lab was kept; open a shell with: ${cleanup.shellCommand}`]),
    ...(cleanup?.openCommand === undefined ? [] : [`  open it in a browser with: ${cleanup.openCommand}`]),
    ...(cleanup?.removeCommand === undefined ? [] : [`  remove it with: ${cleanup.removeCommand}`]),
    ...(cleanup?.keptUntil === undefined
      ? []
      : [`  it will be removed automatically on ${formatLongDate(cleanup.keptUntil)}`]),
  ];
}

/** One entry for all drills that were not started for the same reason: a run that is stopped may have many. */
function formatUnstarted(reports: readonly Report[], colours: Palette): string[] {
  const [first] = reports;
  const names = reports.map(({ name }) => name).join(', ');
  const hint = first?.failure?.hint;
  return [
    `${colours.yellow(colours.bold('inconclusive'))}: ${names}: ${first?.reason}`,
    ...(hint === undefined ? [] : [`  what to do: ${hint}`]),
  ];
}
