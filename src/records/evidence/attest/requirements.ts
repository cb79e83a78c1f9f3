// What has to be true before a person's statement is signed: who may say it, and that it says enough.
import { findLess, listFailed, listPassed } from '../format/as-strict.ts';
import { readShownNames } from '../../older-runs/secrets.ts';
import type { Report } from '../../../pipeline/report/schema.ts';
import { DrillError, usage } from '../../../support/errors.ts';
import { quoteNames } from '../../../support/quote-names.ts';
import type { AttestationPredicate } from '../../../model/approval.ts';
import type { SigningKey } from '../format/keys.ts';
import type { SealedRun } from '../sealed-run.ts';

export interface AttestRequest extends Omit<AttestationPredicate, 'person' | 'at' | 'retest'> {
  /** The run's directory. */
  readonly directory: string;
  /** The directory that has the ledger. Default: the parent of the run, where a ledger that can't be written is only a warning. */
  readonly ledger?: string | undefined;
  readonly name: string;
  readonly key: SigningKey;
  /** Directory of the run that closes the finding. */
  readonly retest?: string | undefined;
  /** Ids of keys that may have this role. */
  readonly allowed: readonly string[];
}

/** What each role needs: fields of the request, and the options that give them. */
const NEEDED = {
  reviewer: {},
  approver: {},
  exception: { finding: '--finding', cause: '--cause', owner: '--owner', dueDate: '--due' },
  'closed-by': { finding: '--finding', retest: '--retest' },
} as const;

/** @throws DrillError `usage` */
export function requireAllowed(request: AttestRequest, sealed: SealedRun): void {
  const { role, key, name, allowed, finding } = request;
  const list = role === 'reviewer' ? 'reviewers' : 'approvers';
  const missing = Object.entries(NEEDED[role])
    .filter(([field]) => !request[field as keyof AttestRequest])
    .map(([, option]) => option);
  if (missing.length > 0)
    throw usage(
      `attest --as ${role}: missing ${missing.join(', ')}`,
      role === 'exception'
        ? 'An exception is a signed acknowledgement that a drill failed. It needs --finding (the drill that failed), --cause (why it failed), --owner (who will fix it) and --due (the date for the fix, e.g. 2027-01-31). Nothing was signed.'
        : 'To close a finding, pass --finding (the drill that failed) and --retest (the directory of a later run in which the drill recovered). Nothing was signed.',
    );
  if (role === 'reviewer') requireIndependence(request, sealed);
  if (!allowed.includes(key.id))
    throw usage(
      `attest --as ${role}: the key of ${name} is not listed under \`people.${list}\` in evidence.yml, or is not valid today (key id ${key.id})`,
      `Add \`{ name: <name>, key: <public key file> }\` to \`people.${list}\` in evidence.yml, or sign with a key that is listed there. If the key is already listed, check its \`from\` and \`until\` dates.`,
    );
  if (finding !== undefined) requireFinding(finding, sealed);
}

/** Returns a warning if the date until when a finding may stay open is over: probably a typing error, and signed for good. */
export function warnOfPast({ role, dueDate, suppressedUntil }: AttestRequest, today: string): string[] {
  const open = suppressedUntil ?? dueDate;
  if (role !== 'exception' || open === undefined || open >= today) return [];
  return [
    `${suppressedUntil === undefined ? '--due' : '--until'} ${open} is in the past: \`swarm-drill verify\` fails, since the finding is overdue\n` +
      'what to do: If the date is wrong, sign the exception again with the right one: the newest counts.',
  ];
}

/** A review is worth something because another person made it. */
function requireIndependence({ key, name }: AttestRequest, { statement }: SealedRun): void {
  const { operator } = statement.predicate.people;
  const keyId = statement.bundle?.keyId;
  const isOperator = key.id === keyId || key.id === operator?.key;
  if (!isOperator && name !== operator?.name) return;
  throw usage(
    `attest --as reviewer: ${isOperator ? 'you passed the key of' : `${name} is`} the operator who ran the drills, and the reviewer must be another person`,
    'Have someone who did not run the drills sign the review, with their own key in --signing-key. To create a key, run `swarm-drill keys init`.',
  );
}

function requireFinding(finding: string, { statement }: SealedRun): void {
  const failed = [...new Set(statement.predicate.exceptions.map(({ drill }) => drill))];
  if (failed.includes(finding)) return;
  throw usage(
    `--finding "${finding}" does not name a drill that failed to recover in this run (${failed.length > 0 ? `these failed: ${quoteNames(failed)}` : 'none failed'})`,
    'Set --finding to the name of a drill that failed to recover in this run.',
  );
}

/**
 * Returns the digest of the run that closes a finding of `sealed`.
 * @throws DrillError a finding if the drill did not recover in it, it was less strict, or it is not later
 */
export function requireRetest(retest: SealedRun, drill: string, sealed: SealedRun): string {
  const resultIn = ({ report }: SealedRun, called: string) =>
    report.drills.find(({ name }) => name === called);
  const { drills: planned } = retest.statement.predicate.plan;
  const later = planned.find(({ formerly }) => formerly === drill)?.name ?? drill;
  const refusal = findRefusal(resultIn(retest, later), resultIn(sealed, drill), sealed.report.endedAt);
  if (!refusal) return retest.statement.digest;
  throw new DrillError(
    `the retest ${retest.path} can't close the finding about the drill "${drill}": ${readShownNames(sealed.path)(refusal.reason)}`,
    { code: 'no-retest', blame: 'finding', hint: refusal.hint },
  );
}

/** Returns why the result of a retest does not close a finding. @param foundAt when the failed run ended */
function findRefusal(
  result: Report | undefined,
  finding: Report | undefined,
  foundAt: string,
): { readonly reason: string; readonly hint: string } | undefined {
  const hint =
    'Fix what made the drill fail. Then run the drill again with the settings of the failed run, and pass the new run with --retest.';
  if (!result) return { reason: 'the drill was not part of that run', hint };
  if (result.verdict !== 'recovered')
    return { reason: `the drill has the verdict "${result.verdict}" in that run`, hint };
  if (result.startedAt <= foundAt)
    return { reason: `it started at ${result.startedAt}, before the finding`, hint };
  if (!finding) return undefined;
  const failed = listFailed(finding.checks);
  const less = findLess(
    { ...taskOf(result), expected: listPassed(result.checks) },
    { ...taskOf(finding), expected: failed },
  );
  if (!less) return undefined;
  if (result.stored?.earlier !== undefined && finding.stored?.earlier === undefined)
    return {
      reason: 'it restored an older backup instead of the newest one',
      hint: 'Run the drill again on the newest backup (without --at), and pass that run with --retest.',
    };
  if (failed.includes(less.finding))
    return {
      reason: `it did not pass the check "${less.finding}" of the failed run`,
      hint: 'Run the drill again with this check unchanged, and pass the new run with --retest. If the check no longer applies, see "Attestations" in docs/reference/evidence.md.',
    };
  return {
    reason: `it was less strict (${less.retest}) than the failed run (${less.finding})`,
    hint: 'Run the drill again with the settings of the failed run, and pass the new run with --retest.',
  };
}

const taskOf = ({ objectives, size, stored }: Report) => ({
  rto: objectives.rtoSeconds,
  rpo: objectives.rpoSeconds,
  size,
  ...(stored?.earlier !== undefined && { earlier: true as const }),
  inParts: stored?.inParts,
});
