// The lists of the terminal summary: failures with their remedies, unproven checks, warnings, and checks that did not apply.
import { HASHED_VALUE } from '../support/redaction/shown-text.ts';
import { detailOf } from '../model/check-messages.ts';
import { adviceOf } from '../model/finding.ts';
import { type CheckResult, labelCheck, summariseDifferences } from '../model/check.ts';
import {
  isNotApplicable,
  isRequiredButUnproven,
  isUnresolved,
  statusOf,
} from '../pipeline/report/check-status.ts';
import type { Report } from '../pipeline/report/schema.ts';
import {
  detailAfter,
  isNamedByUser,
  listDoubts,
  listFaults,
  listRemarks,
  type Problem,
  problemOf,
  reportsDataLoss,
} from '../pipeline/report/view/drill/problems.ts';
import { listDoubtRemedies, listRemedies } from '../pipeline/report/view/remedies.ts';
import { count } from '../support/count.ts';
import { asReachedHere } from '../support/project.ts';
import type { Palette } from './palette.ts';

/** For each check. */
const MOST_PROBLEMS = 10;
const MOST_DIFFERENCES = 4;

/** While a check stands in the way of a green verdict, checks that can't change the verdict are left out, because they would bury it. */
export function formatChecks(report: Report, { red, yellow, dim }: Palette): string[] {
  const { checks } = report;
  // A check with doubts is represented by them.
  const unproven = checks.filter(
    (check) => isUnresolved(check) && !isOnlyWarning(check) && listDoubts(check).length === 0,
  );
  // Once a database or volume has failed a check, its unproven checks cannot change the verdict.
  const failed = new Set(checks.flatMap(({ result, subject }) => (result === 'fail' && subject) || []));
  const required = unproven.filter(
    ({ required: isRequired, subject = '' }) => isRequired && !failed.has(subject),
  );
  const optional = unproven.filter((check) => !required.includes(check));
  const isBlocked = checks.some((check) => check.result === 'fail' || isRequiredButUnproven(check));
  const formatUnproven = (some: readonly CheckResult[]): string[] =>
    formatItems(some.map((check) => listUnproven(check, checks)));
  const listed = [...formatDoubts(report), ...formatUnproven(required)];
  return [
    ...formatList(red('failed'), formatFailures(report)),
    ...formatList(`${yellow('unproven')} (neither passed nor failed)`, listed),
    ...(isBlocked
      ? formatOmitted(optional, listed.length > 0)
      : formatList(`${yellow('unproven')}, but not required for the verdict`, formatUnproven(optional))),
    ...formatList(yellow('warnings'), formatItems(listWarnings(report))),
    ...formatList(
      dim('not checked'),
      isBlocked
        ? []
        : checks
            .filter(isNotApplicable)
            .map((check) => formatItem(leadOf(check) + check.detail + formatPosition(check, checks))),
    ),
  ];
}

const formatList = (heading: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`  ${heading}:`, ...lines];

/** The report has the whole of each checksum. */
const shortenChecksums = (text: string): string => text.replaceAll(/(?<=SHA-256 [\da-f]{8})[\da-f]{56}/g, '');

const formatItem = (text: string): string => `    - ${shortenChecksums(text)}`;

const formatOmitted = ({ length }: readonly CheckResult[], areOthersListed: boolean): string[] => {
  const noun = areOthersListed ? 'more unproven check' : 'unproven check';
  return length === 0
    ? []
    : [`  not listed here: ${count(length, noun)} that cannot change the verdict (see the report)`];
};

/** Such a check did not apply, and its findings are in the list of warnings. */
export const isOnlyWarning = (check: CheckResult): boolean =>
  check.notChecked === true && !check.required && isUnresolved(check) && listDoubts(check).length === 0;

/** A problem, with the lines that belong under it. */
interface Item extends Problem {
  readonly details?: readonly string[];
}

/** Expectations that fail for the same reason share a line. */
const formatFailures = (report: Report): string[] =>
  listRemedies(report).flatMap(({ checks, advice, isConsequence }) => {
    const all = checks
      .flatMap((check) => listFailure(check, report))
      .map((item) => (isConsequence ? { ...item, advice: undefined } : item));
    return formatItems(
      [...new Map(all.map((item) => [`${item.text} ${adviceOf(item)}`, item])).values()],
      advice,
    );
  });

const formatDoubts = (report: Report): string[] =>
  listDoubtRemedies(report).flatMap(({ checks, advice }) => {
    const items = checks.flatMap((check) => limitProblems(listDoubts(check)));
    return formatItems(items, advice);
  });

/**
 * Each advice follows the items that it is for. Items without any advice come last, so that none seems to have that of another.
 * @param usual the advice for items that have none of their own
 */
function formatItems(items: readonly Item[], usual?: string): string[] {
  return [...Map.groupBy(items, (item) => adviceOf(item) ?? usual)]
    .toSorted(([a], [b]) => Number(a === undefined) - Number(b === undefined))
    .flatMap(([advice, own]) => [
      ...own.flatMap(({ text, details = [] }) => [formatItem(text), ...details.map((one) => `      ${one}`)]),
      ...(advice === undefined ? [] : [formatAdvice(own[0]?.advice ?? [advice], own.length)]),
      ...formatCommands([...new Set(own.flatMap(({ accept }) => accept ?? []))]),
    ]);
}

function formatAdvice(lines: readonly string[], items: number): string {
  const scope = items > 1 ? `(for the ${items} problems just above) ` : '';
  const sentences = lines.flatMap((line) => asReachedHere(line).split('\n')).join('\n        ');
  return `      what to do: ${scope}${sentences.replace(/(?<![.}])$/, '.')}`;
}

const formatCommands = (commands: readonly string[]): string[] =>
  commands.length > 1
    ? ['      to accept one of these as expected:', ...commands.map((command) => `        ${command}`)]
    : commands.map((command) => `      to accept this as expected: ${command}`);

function listFailure(check: CheckResult, report: Report): Item[] {
  const faults = listFaults(check, report);
  if (faults.length === 0) return [describeDifferences(check, report.checks)];
  // The difference of a test suite includes its output. The detail has only the last line of it.
  if (check.kind === 'own-tests') return [detailAfter('', check)];
  const label = reportsDataLoss(check) ? 'data loss: ' : '';
  const position = formatPosition(check, report.checks);
  return limitProblems(faults.map((fault) => ({ ...fault, text: `${label}${fault.text}${position}` })));
}

/** The detail of a check has at most one of its differences. If it only sums them up, a list replaces it. */
function describeDifferences(check: CheckResult, all: readonly CheckResult[]): Item {
  const { detail, mismatched } = check;
  const shown = check.differences.filter((text) => !text.includes('\n')).slice(0, MOST_DIFFERENCES);
  if (shown.length < 2 || detail !== summariseDifferences(check)) {
    const others = shown.filter((text) => !detail.includes(text));
    return { ...describeNamed(check, all), details: others.map((text) => `another difference: ${text}`) };
  }
  const total = `${mismatched} differences${mismatched > shown.length ? `; the first ${shown.length} are` : ''}:`;
  return {
    ...describeNamed({ ...check, detail: total }, all),
    details: shown.map((text) => `  ${shortenChecksums(text)}`),
  };
}

function limitProblems(problems: readonly Problem[]): Problem[] {
  const more = problems.length - MOST_PROBLEMS;
  return [
    ...problems.slice(0, MOST_PROBLEMS),
    ...(more > 0 ? [{ text: `the report lists ${count(more, 'more problem')} of this check` }] : []),
  ];
}

/** The name of an expectation, the log of a service and a cause are too much for one line. */
function listUnproven(check: CheckResult, all: readonly CheckResult[]): Item {
  if (check.kind !== 'expectation' || check.notChecked) return describeUnproven(check, all);
  const { text, cause, advice } = detailOf(check);
  const heading = `the drill cannot judge this expectation${formatPosition(check, all)}: "${check.claim ?? check.name}"`;
  return {
    text: heading,
    advice,
    details: [
      `what happened: ${shortenChecksums(text)}`,
      ...(cause === undefined ? [] : [`possible cause: ${cause}`]),
    ],
  };
}

const describeUnproven = (check: CheckResult, all: readonly CheckResult[]): Problem =>
  isNamedByUser(check)
    ? describeNamed(check, all)
    : detailAfter(check.notChecked ? 'not checked (required): ' : '', check);

function describeNamed(check: CheckResult, all: readonly CheckResult[]): Problem {
  const problem = detailAfter(leadOf(check), check);
  return { ...problem, text: problem.text + formatPosition(check, all) };
}

function leadOf(check: CheckResult): string {
  // A name such as "files match" would otherwise read as the result.
  const result = { fail: ' failed', unproven: ' is unproven', pass: '', 'not checked': '' }[statusOf(check)];
  return `${labelCheck(check)}${result}: `;
}

/** Expectations are checked in the order of the drill file. The position identifies one whose name is partly hidden. */
function formatPosition(check: CheckResult, all: readonly CheckResult[]): string {
  const expectations = all.filter(({ kind }) => kind === 'expectation');
  const isAmbiguous =
    expectations.includes(check) && expectations.length > 1 && check.name.search(HASHED_VALUE) >= 0;
  return isAmbiguous ? ` (entry ${expectations.indexOf(check) + 1} under \`expect\` in the drill file)` : '';
}

/** A green summary lists all changes. Any other has only the losses, so it warns of a table or directory that has halved. */
const listWarnings = ({ checks, verdict }: Report): Problem[] => [
  ...listRemarks(checks),
  ...checks.flatMap((check) =>
    (check.comparison?.changes ?? [])
      .filter(({ isHalved }) => isHalved && verdict !== 'recovered')
      .map(({ text }) => problemOf(check, text)),
  ),
];
