// What a failed or unproven check has found, one problem at a time, for the page and the terminal.
import { splitReason } from '../../../../drill/verdict/verdict.ts';
import { messageOf } from '../../../../model/check-messages.ts';
import { type Message, statementOf } from '../../../../model/finding.ts';
import { readStoredText } from '../../../../model/stored-text.ts';
import type { CheckResult, FindingFact } from '../../../../model/check.ts';
import { CHECK_RULES } from '../../../../model/check-kinds.ts';
import { count } from '../../../../support/count.ts';
import { isRequiredButUnproven } from '../../check-status.ts';
import type { Report } from '../../schema.ts';
import { findDecidingUnproven } from '../../verdict-facts.ts';

export interface Problem {
  /** With its cause. */
  readonly text: string;
  readonly advice?: Message['advice'];
  /** The command that accepts it. */
  readonly accept?: string | undefined;
}

/** @param whole the detail of the check, or the text of one of its differences or findings */
export function problemOf(check: CheckResult, whole: string): Problem {
  const message = messageOf(check, whole);
  return { text: statementOf(message), advice: message.advice };
}

/** Returns the detail of the check as a problem. @param lead stands in front of it */
export function detailAfter(lead: string, check: CheckResult): Problem {
  const problem = problemOf(check, check.detail);
  return { ...problem, text: lead + problem.text };
}

/** Whether the drill tests a user's stored backup or backup job. */
export const testsOwnBackup = ({ stored, job }: Report): boolean => (stored ?? job) !== undefined;

/**
 * Returns the differences of a failed check, if each can be read without the name of the check. That holds for the checks of a user's
 * backup. Otherwise it returns none, and the caller shows the name and the detail.
 */
export function listFaults(check: CheckResult, report: Report): Problem[] {
  const { differences, findings = [], comparison } = check;
  const acceptable = [...findings, ...(comparison?.changes ?? [])];
  // A TypeScript drill runs these checks too, when it restores a stored backup.
  const isOfBackup = !isNamedByUser(check) && !Object.hasOwn(CHECK_RULES, check.kind ?? '');
  if (!testsOwnBackup(report) && !isOfBackup && acceptable.length === 0) return [];
  return differences.map((text) => ({
    ...problemOf(check, text),
    accept: acceptable.find((one) => one.text === text)?.accept,
  }));
}

/**
 * Returns the reason of a verdict without advice, for views that show the advice next to its finding. If a check is unproven, the cause
 * comes before its name.
 * @param formatMore gets the number of further problems, such as "2 more problems"
 */
export function briefReason(report: Report, formatMore = (more: string): string => ` (and ${more})`): string {
  const { reason, checks } = report;
  const unproven = findDecidingUnproven(report);
  if (unproven) {
    const [cause = ''] = problemOf(unproven, unproven.detail).text.split('\n');
    const others = checks.filter(isRequiredButUnproven).length - 1;
    const rest = others > 0 ? formatMore(count(others, 'more unproven check')) : '';
    return `${cause.replace(/[.:]$/, '')} (unproven check: "${unproven.name}")${rest}`;
  }
  const { first, more } = splitReason(reason);
  return `${statementOf(readStoredText(first))}${more === undefined ? '' : formatMore(more)}`;
}

/** Returns the problems that an unproven check saw, but could not attribute to the backup. */
export const listDoubts = (check: CheckResult): Problem[] => listProblems(check, 'doubt');

/** Several checks may make the same remark, which is listed once. */
export function listRemarks(checks: readonly CheckResult[]): Problem[] {
  const all = checks.flatMap((check) => listProblems(check, 'remark'));
  return [...new Map(all.map(({ text, advice }) => [text, { text, advice }])).values()];
}

const listProblems = (check: CheckResult, weight: FindingFact['is']): Problem[] =>
  (check.findings ?? []).flatMap(({ is, text, accept }) =>
    is === weight ? { ...problemOf(check, text), accept } : [],
  );

/** Whether the failures of this check are data that earlier backups or production had. A first backup has nothing to compare with. */
export function reportsDataLoss(check: CheckResult): boolean {
  const { comparison } = check;
  return (
    comparison !== undefined &&
    (comparison.backups > 0 || comparison.production) &&
    !reportsLostBackups(check)
  );
}

/** Whether its only failure is that the repository has lost older backups. */
export function reportsLostBackups({ comparison }: CheckResult): boolean {
  const losses = comparison?.changes.filter(({ isLoss }) => isLoss) ?? [];
  return losses.length > 0 && losses.every(({ isOfRepository }) => isOfRepository);
}

/** Whether a user chose its name. The name of a built-in check states what it wants to show, and would read as a result. */
export const isNamedByUser = ({ kind }: CheckResult): boolean =>
  kind === undefined || kind === 'expectation' || kind === 'own-tests';
