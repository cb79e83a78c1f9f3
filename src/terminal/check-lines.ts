// The lines of the terminal summary about checks that did not simply pass.
import { HASHED_VALUE } from '../drill/shown-text.ts';
import type { CheckResult } from '../model/check.ts';
import { formatStatus, isNotApplicable, isUnresolved, statusOf } from '../report/check-status.ts';
import { listFindings } from '../report/view/drill/findings-view.ts';
import { colourOfCheck } from './check-colour.ts';
import type { Palette } from './palette.ts';

type Finding = ReturnType<typeof listFindings>[number];

const ABOUT_DOUBTS =
  '    ("unproven" rather than "failed": the drill saw a problem, but cannot tell whether the backup causes it)';

/**
 * Lists failures first, then unproven checks and warnings. Checks that did not apply follow only if no check stands in the way of a green
 * verdict, because they would bury that check. A check with findings is represented by them. Comparisons with earlier backups are left out.
 */
export function formatChecks(checks: readonly CheckResult[], colours: Palette): string[] {
  const listed = checks.filter(hasOwnLine);
  const isBlocked = checks.some(
    ({ result, required }) => result === 'fail' || (result === 'unproven' && required),
  );
  const ofChecks = (matches: (check: CheckResult) => boolean): string[] =>
    listed.filter(matches).map((check) => formatCheck(check, nameCheck(check, checks), colours));
  const findings = listFindings(checks).filter(
    (finding) => !(isWholeResult(finding) && hasOwnLine(finding.source) && finding.accept === undefined),
  );
  const ofFindings = (kind: Finding['is']): string[] =>
    findings.filter(({ is }) => is === kind).flatMap((finding) => formatFinding(finding, colours));
  return [
    ...ofChecks(({ result }) => result === 'fail'),
    ...ofFindings('fault'),
    ...ofFindings('doubt'),
    ...(findings.some(({ is }) => is === 'doubt') ? [ABOUT_DOUBTS] : []),
    ...ofChecks(isUnresolved),
    ...ofFindings('remark'),
    ...(isBlocked ? [] : ofChecks(isNotApplicable)),
  ];
}

function hasOwnLine(check: CheckResult): boolean {
  const { result, notChecked, required, comparison, findings = [] } = check;
  if (notChecked) return required || isNotApplicable(check);
  return result !== 'pass' && !comparison && findings.length === 0;
}

/** Most warnings are not the result of their check, which may have passed. */
const isWholeResult = ({ is, text, source }: Finding): boolean =>
  is === 'remark' && source.notChecked === true && source.detail === text;

/** Expectations are checked in the order of the drill file. The position identifies one whose name is partly hidden. */
function nameCheck(check: CheckResult, all: readonly CheckResult[]): string {
  const { kind, name } = check;
  if (kind !== 'expectation') return `check "${name}"`;
  const expectations = all.filter((one) => one.kind === kind);
  const isAmbiguous = expectations.length > 1 && name.search(HASHED_VALUE) >= 0;
  return `expectation "${name}"${isAmbiguous ? ` (number ${expectations.indexOf(check) + 1} in the drill file)` : ''}`;
}

function formatCheck(check: CheckResult, subject: string, colours: Palette): string {
  const { required, detail } = check;
  const status = statusOf(check);
  const word = colourOfCheck(check, colours)(formatStatus(status));
  if (status === 'unproven' && !required) return `    ${word} (not required): ${subject}: ${detail}`;
  return `    ${word}${status === 'not checked' && required ? ' (required)' : ''}: ${subject}: ${detail}`;
}

function formatFinding(finding: Finding, { red, yellow }: Palette): string[] {
  const { is, check, text, accept } = finding;
  const label = {
    fault: `${red('failed')}: check "${check}"`,
    doubt: `${yellow('unproven')}: check "${check}"`,
    remark: isWholeResult(finding) ? `${yellow('warning')}: check "${check}"` : yellow('warning'),
  }[is];
  return [
    `    ${label}: ${text}`,
    ...(accept === undefined ? [] : [`      if this is expected, run: ${accept}`]),
  ];
}
