// The lists of the terminal summary: failures with their remedies, unproven checks, warnings, and checks that did not apply.
import { HASHED_VALUE } from '../drill/shown-text.ts';
import type { CheckResult } from '../model/check.ts';
import { isNotApplicable, isUnresolved } from '../report/check-status.ts';
import type { Report } from '../report/schema.ts';
import {
  isNamedByUser,
  listDoubts,
  listFaults,
  type Problem,
  reportsDataLoss,
} from '../report/view/drill/problems.ts';
import { listDoubtRemedies, listRemedies } from '../report/view/remedies.ts';
import { count } from '../support/count.ts';
import { asReachedHere } from '../support/project.ts';
import type { Palette } from './palette.ts';

/** For each check. */
const MOST_PROBLEMS = 10;
const MOST_DIFFERENCES = 3;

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
  const isBlocked = checks.some(
    (check) => check.result === 'fail' || (check.result === 'unproven' && check.required),
  );
  const ofUnproven = (check: CheckResult): string[] => formatUnproven(check, checks);
  const listed = [...formatDoubts(report), ...required.flatMap(ofUnproven)];
  return [
    ...formatList(red('failed'), formatFailures(report)),
    ...formatList(`${yellow('unproven')} (neither passed nor failed)`, listed),
    ...(isBlocked
      ? formatOmitted(optional, listed.length > 0)
      : formatList(`${yellow('unproven')}, but not required for the verdict`, optional.flatMap(ofUnproven))),
    ...formatList(yellow('warnings'), listWarnings(report).map(formatItem)),
    ...formatList(
      dim('not checked'),
      isBlocked ? [] : checks.filter(isNotApplicable).map((check) => formatNamed(check, checks)),
    ),
  ];
}

const formatList = (heading: string, lines: readonly string[]): string[] =>
  lines.length === 0 ? [] : [`  ${heading}:`, ...lines];

const ITEM = '    - ';

/** A line to copy into the drill file stands alone. The report has the whole of each checksum. */
const formatItem = (text: string): string =>
  ITEM +
  text.replace(/: (- \{ .* \})$/, ':\n        $1').replaceAll(/(?<=SHA-256 [\da-f]{8})[\da-f]{56}/g, '');

const formatRemedy = (advice: string, scope = ''): string =>
  `      what to do: ${scope}${asReachedHere(advice)}`;

const formatOmitted = ({ length }: readonly CheckResult[], areOthersListed: boolean): string[] => {
  const noun = areOthersListed ? 'more unproven check' : 'unproven check';
  return length === 0
    ? []
    : [`  not listed here: ${count(length, noun)} that cannot change the verdict (see the report)`];
};

/** Such a check did not apply, and its findings are in the list of warnings. */
export const isOnlyWarning = (check: CheckResult): boolean =>
  check.notChecked === true && !check.required && isUnresolved(check) && listDoubts(check).length === 0;

/** Each remedy follows the failures that it is for. Expectations that fail for the same reason share a line. */
const formatFailures = (report: Report): string[] =>
  listRemedies(report).flatMap(({ checks, advice }) => {
    const lines = [...new Set(checks.flatMap((check) => formatFailure(check, report)))];
    const { length } = lines.filter((line) => line.startsWith(ITEM));
    return [
      ...lines,
      formatRemedy(advice, checks.length > 1 && length > 1 ? `(for the last ${length} failures) ` : ''),
    ];
  });

function formatFailure(check: CheckResult, report: Report): string[] {
  const faults = listFaults(check, report);
  if (faults.length === 0) return [formatNamed(check, report.checks), ...formatOtherDifferences(check)];
  // The difference of a test suite includes its output. The detail has only the last line of it.
  if (check.kind === 'own-tests') return [formatItem(check.detail)];
  const [label, condition] = reportsDataLoss(check)
    ? ['data loss: ', 'the data was deleted on purpose']
    : ['', undefined];
  const position = formatPosition(check, report.checks);
  return formatProblems(
    faults.map((fault) => ({ ...fault, text: `${label}${fault.text}${position}` })),
    condition,
  );
}

/** The detail of a check has only one of its differences. */
const formatOtherDifferences = ({ detail, differences }: CheckResult): string[] =>
  differences
    .filter((text) => !detail.includes(text) && !text.includes('\n'))
    .slice(0, MOST_DIFFERENCES)
    .map((text) => `      also: ${text}`);

const formatDoubts = (report: Report): string[] =>
  listDoubtRemedies(report).flatMap(({ checks, advice }) => [
    ...checks.flatMap((check) => formatProblems(listDoubts(check))),
    formatRemedy(advice),
  ]);

function formatUnproven(check: CheckResult, all: readonly CheckResult[]): string[] {
  return isNamedByUser(check)
    ? [formatNamed(check, all)]
    : [
        formatItem(`${check.notChecked ? 'not checked (required): ' : ''}${check.detail}`),
        `      (name of the check in the report: "${check.name}")`,
      ];
}

function formatProblems(problems: readonly Problem[], condition = 'this is expected'): string[] {
  const more = problems.length - MOST_PROBLEMS;
  return [
    ...problems
      .slice(0, MOST_PROBLEMS)
      .flatMap(({ text, accept }) => [
        formatItem(text),
        ...(accept === undefined ? [] : [`      if ${condition}, run: ${accept}`]),
      ]),
    ...(more > 0 ? [formatItem(`the report lists ${count(more, 'more problem')} of this check`)] : []),
  ];
}

function formatNamed(check: CheckResult, all: readonly CheckResult[]): string {
  const { kind, name, detail } = check;
  const noun = kind === 'expectation' ? 'expectation' : 'check';
  // A name such as "files match" would otherwise read as the result.
  const failed = check.result === 'fail' ? ' failed' : '';
  return formatItem(`${noun} "${name}"${failed}: ${detail}${formatPosition(check, all)}`);
}

/** Expectations are checked in the order of the drill file. The position identifies one whose name is partly hidden. */
function formatPosition(check: CheckResult, all: readonly CheckResult[]): string {
  const expectations = all.filter(({ kind }) => kind === 'expectation');
  const isAmbiguous =
    expectations.includes(check) && expectations.length > 1 && check.name.search(HASHED_VALUE) >= 0;
  return isAmbiguous ? ` (entry ${expectations.indexOf(check) + 1} under \`expect\` in the drill file)` : '';
}

/** A green summary lists all changes. Any other has only the losses, so it warns of a table or directory that has halved. */
const listWarnings = ({ checks, verdict }: Report): string[] =>
  checks.flatMap(({ findings = [], comparison }) =>
    [
      ...findings.filter(({ is }) => is === 'remark'),
      ...(comparison?.changes ?? []).filter(({ isHalved }) => isHalved && verdict !== 'recovered'),
    ].map(({ text }) => text),
  );
