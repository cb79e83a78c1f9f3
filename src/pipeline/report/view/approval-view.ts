// What the first screen says about the evidence: who signed, approved and reviewed it, or that no one did.
import type { Approval, AttestationPredicate } from '../../../model/approval.ts';
import { capitalize, formatLongDate } from './format.ts';

/** @param approval undefined for a run without evidence */
export const buildApproval = ({
  signed,
  time,
  approver,
  reviewer,
  exceptions = [],
  inLedger,
}: Partial<Approval> = {}) => ({
  rows: [
    {
      term: 'Signature',
      text: signed ? `Signed by ${signed.keyName ?? 'the key'}` : 'Unsigned',
      key: signed && shorten(signed.keyId),
      note: time,
    },
    { term: 'Approval', ...describeSigned(approver, 'approved') },
    { term: 'Review', ...describeSigned(reviewer, 'reviewed') },
  ],
  outsideLedger: !inLedger,
  exceptions: exceptions.map((one) => ({ ...one, status: describeStatus(one) })),
});

const describeSigned = (by: AttestationPredicate | undefined, done: string) => ({
  text: by ? `${capitalize(done)} by ${by.person.name}, ${formatLongDate(by.at)}` : `Not ${done}`,
  key: by && shorten(by.person.key),
  note: by && by.comment,
});

function describeStatus({ retest, closedIn }: NonNullable<Approval['exceptions']>[number]): string {
  if (retest === undefined) return 'open';
  return closedIn ? 'closed by' : `closed by the run with the statement ${shorten(retest)}`;
}

/** The first digits of a hash are enough to recognize it. */
const shorten = (hash: string): string => hash.slice(0, 12);
