// The lines of the terminal summary about checks that did not simply pass.
import type { CheckResult } from '../model/check.ts';
import { formatStatus, isNotApplicable, isUnresolved, statusOf } from '../report/check-status.ts';
import { listFindings } from '../report/view/drill/findings-view.ts';
import { colourOfCheck } from './check-colour.ts';
import type { Palette } from './palette.ts';

type Finding = ReturnType<typeof listFindings>[number];

/**
 * Lists failures first, then unproven checks and warnings. Checks that did not apply follow only if no check stands in the way of a green
 * verdict, because they would bury that check. A check with findings is represented by them. Comparisons with earlier backups are left out.
 */
export function formatChecks(checks: readonly CheckResult[], colours: Palette): string[] {
  const listed = checks.filter(
    ({ result, notChecked, required, comparison, findings = [] }) =>
      result !== 'pass' &&
      (notChecked ? required || findings.length === 0 : !comparison && findings.length === 0),
  );
  const isBlocked = checks.some(
    ({ result, required }) => result === 'fail' || (result === 'unproven' && required),
  );
  const ofChecks = (matches: (check: CheckResult) => boolean): string[] =>
    listed.filter(matches).map((check) => formatCheck(check, colours));
  const isRepeated = ({ is, text, accept }: Finding): boolean =>
    is === 'remark' && accept === undefined && listed.some(({ detail }) => detail === text);
  const findings = listFindings(checks).filter((finding) => !isRepeated(finding));
  const isWholeResult = ({ check, text }: Finding): boolean =>
    checks.some(({ name, detail, notChecked }) => notChecked && name === check && detail === text);
  const ofFindings = (kind: Finding['is']): string[] =>
    findings
      .filter(({ is }) => is === kind)
      .flatMap((finding) => formatFinding(finding, colours, { namesCheck: isWholeResult(finding) }));
  return [
    ...ofChecks(({ result }) => result === 'fail'),
    ...ofFindings('fault'),
    ...ofFindings('doubt'),
    ...ofChecks(isUnresolved),
    ...ofFindings('remark'),
    ...(isBlocked ? [] : ofChecks(isNotApplicable)),
  ];
}

function formatCheck(check: CheckResult, colours: Palette): string {
  const { kind, name, required, detail } = check;
  const subject = `${kind === 'expectation' ? 'expectation' : 'check'} "${name}"`;
  const status = statusOf(check);
  const word = colourOfCheck(check, colours)(formatStatus(status));
  if (status === 'unproven' && !required) return `    ${word} (not required): ${subject}: ${detail}`;
  return `    ${word}${status === 'not checked' && required ? ' (required)' : ''}: ${subject}: ${detail}`;
}

function formatFinding(
  { is, check, text, accept }: Finding,
  { red, yellow }: Palette,
  { namesCheck }: { readonly namesCheck: boolean },
): string[] {
  const label = {
    fault: `${red('failed')}: check "${check}"`,
    doubt: `${yellow('unproven')}: check "${check}"`,
    // Most warnings are not the result of their check, which may have passed.
    remark: namesCheck ? `${yellow('warning')}: check "${check}"` : yellow('warning'),
  }[is];
  return [
    `    ${label}: ${text}`,
    ...(accept === undefined ? [] : [`      if this is expected, run: ${accept}`]),
  ];
}
