// How every output names and counts check results. "Not checked" is stored as `unproven` with `notChecked`, and shown separately.
import { type CheckResult, isOfKind } from '../../model/check.ts';

export type CheckStatus = CheckResult['result'] | 'not checked';

export const statusOf = ({ result, notChecked }: CheckResult): CheckStatus =>
  notChecked ? 'not checked' : result;

/**
 * Whether a check did not apply and needs no attention. A required check makes the drill inconclusive, and a check with findings saw
 * a problem that it could not attribute to the backup, such as a service that also fails on empty volumes.
 */
export const isNotApplicable = ({ notChecked, required, findings = [] }: CheckResult): boolean =>
  notChecked === true && !required && findings.length === 0;

/** Whether a check is unproven in a way that the reader should look into. */
export const isUnresolved = (check: CheckResult): boolean =>
  check.result === 'unproven' && !isNotApplicable(check);

/** These have no kind, and the ledger of runs knows them by these names. */
const OF_LAB =
  /^(?:vault contents encrypted at rest|sentinel from (?:before|after) the backup (?:present|absent))$/;

/** Whether it shows that the drill itself was sound. Such a check says nothing about the user's backup. */
export const isOfLab = (check: CheckResult): boolean =>
  isOfKind(check, 'vault-isolated') || OF_LAB.test(check.name);

const RANKS = { fail: 0, unproven: 1, pass: 2 };

/** Sort key: failures first, and checks that did not apply last. */
export const rankOf = (check: CheckResult): number => (isNotApplicable(check) ? 3 : RANKS[check.result]);

export const countStatus = (checks: readonly CheckResult[], status: CheckStatus): number =>
  checks.filter((check) => statusOf(check) === status).length;

/** Returns e.g. `12 of 13`. Checks that had nothing to compare are in neither number. */
export const formatPassed = (checks: readonly CheckResult[]): string =>
  `${countStatus(checks, 'pass')} of ${checks.length - countStatus(checks, 'not checked')}`;

const formatStatus = (status: CheckStatus): string => (status === 'fail' ? 'failed' : status);

/** Returns e.g. `, 2 not checked`, or an empty string if there are none. */
export function countSuffix(checks: readonly CheckResult[], status: CheckStatus): string {
  const number = countStatus(checks, status);
  return number === 0 ? '' : `, ${number} ${formatStatus(status)}`;
}

export interface NotChecked {
  readonly check: string;
  readonly reason: string;
}

export const listNotChecked = (checks: readonly CheckResult[]): NotChecked[] =>
  checks.filter(({ notChecked }) => notChecked).map(({ name, detail }) => ({ check: name, reason: detail }));

/** Returns one line per check and reason, with the drills that share it: `files referenced in the database exist: no uploads (shop, wiki)`. */
export function describeNotChecked(
  drills: readonly { readonly name: string; readonly notChecked?: readonly NotChecked[] | undefined }[],
): string[] {
  const all = drills.flatMap(({ name, notChecked = [] }) =>
    notChecked.map(({ check, reason }) => ({ name, text: `${check}: ${reason}` })),
  );
  return [...Map.groupBy(all, ({ text }) => text)].map(
    ([text, own]) => `${text} (${own.map(({ name }) => name).join(', ')})`,
  );
}

/** Such a check makes the verdict inconclusive, even if it did not apply. */
export const isRequiredButUnproven = ({ required, result }: CheckResult): boolean =>
  required && result === 'unproven';
