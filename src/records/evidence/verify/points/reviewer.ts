// Point 11: the reviewer of a run did not run it. People are told apart by their keys.
import { count } from '../../../../support/count.ts';
import type { Attestation } from '../../format/attestation.ts';
import { verifySignature } from '../../format/bundle.ts';
import { findOtherTime } from '../../format/facts.ts';
import { shortId } from '../../format/keys.ts';
import { factsOf, plansOf, type StoredRun } from '../../format/run.ts';
import type { Pinned } from '../pinned.ts';
import type { Findings, Scene } from '../result.ts';

export function checkReviewer(run: StoredRun, pinned: Pinned, findings: Findings): void {
  const reviews = run.attestations.filter(({ role }) => role === 'reviewer');
  const approvals = run.attestations.filter(({ role }) => role === 'approver');
  if (reviews.length === 0)
    findings.cannotShow('not reviewed: a reviewer signs a run with `swarm-drill attest --as reviewer`');
  else if (!run.statement?.bundle)
    findings.cannotShow('the run is unsigned, so nothing shows that its reviewer did not run it');
  if (approvals.length === 0) findings.see('no approval was signed; this point does not require one');
  const operators = operatorsOf(run, pinned);
  for (const review of reviews) {
    const { bundle, person } = review;
    if (operators.has(bundle.keyId) || operators.has(person.name))
      findings.fail({
        where: review.file,
        what: 'the reviewer ran the drills',
        expected: 'another person, with a key that runs no drills',
        got: `${person.name}, key ${shortId(bundle.keyId)}`,
      });
    else findings.see(describe('reviewed', review));
  }
  for (const approval of approvals) findings.see(describe('approved', approval));
  for (const attestation of run.attestations) checkRole(attestation, pinned, findings);
}

/** Of a run whose files are not here, only the ledger says whether it was reviewed. */
export function checkAbsentReviews({ whole, absent, ledger }: Scene, findings: Findings): void {
  const reviewed = new Set(
    ledger?.entries.flatMap((one) =>
      one.event === 'attest' && one.role === 'reviewer' ? one.directory : [],
    ),
  );
  const others = absent.filter(({ run, verdict }) => verdict !== 'did not end' && !reviewed.has(run));
  if (whole && others.length > 0)
    findings.cannotShow(
      `the ledger has no review of ${count(others.length, 'run')} whose files are not here`,
    );
}

const describe = (what: string, { person, at, bundle }: Attestation): string =>
  `${what} by ${person.name} at ${at}, key ${shortId(bundle.keyId)}`;

/** Returns names and key ids of the operators: whoever signed the run or a part of it, and everyone who may. */
function operatorsOf(run: StoredRun, { people }: Pinned): ReadonlySet<string | undefined> {
  const partsOf = (one: StoredRun): readonly StoredRun[] => [one, ...one.merged.flatMap(partsOf)];
  const signers = partsOf(run).flatMap(({ statement }) => {
    const operator = statement?.predicate.people.operator;
    return [statement?.bundle?.keyId, operator?.key, operator?.name];
  });
  const names = plansOf(run).map(({ operator }) => operator ?? undefined);
  const listed = [...(people?.operators ?? []), ...(factsOf(run)?.people?.operators ?? [])];
  return new Set([...signers, ...names, ...listed.map(({ key }) => key)]);
}

export const ACTS: Readonly<Record<Attestation['role'], string>> = {
  reviewer: 'review a run',
  approver: 'approve a run',
  exception: 'sign an exception for a failed drill',
  'closed-by': 'mark a failed drill as fixed',
};

/** A role counts only if the auditor's list of people has the key in it. Approvers decide about findings, too. */
function checkRole(
  { file, role, bundle, person, at }: Attestation,
  pinned: Pinned,
  findings: Findings,
): void {
  const { people } = pinned;
  const id = shortId(bundle.keyId);
  if (!people)
    return findings.cannotShow(
      `${file}: it is not known whether ${person.name} (key ${id}) is authorised to ${ACTS[role]}. The project's evidence.yml lists who is authorised. Get a trusted copy of it, and pass it with \`--people <file>\``,
    );
  const needed = role === 'reviewer' ? 'reviewer' : 'approver';
  const members = people[`${needed}s`] ?? [];
  const otherTime = findOtherTime(people, bundle.keyId, at);
  if (!members.some(({ key }) => key === bundle.keyId))
    findings.fail({
      where: file,
      what: `${person.name} is not listed as ${needed}`,
      expected: members.map(({ key }) => shortId(key)).join(' or ') || 'a person with this role in the list',
      got: id,
    });
  else if (otherTime !== null)
    findings.fail({
      where: file,
      what: `${person.name} signed at a time when the key was not in use`,
      expected: `${id} from ${otherTime}`,
      got: at,
    });
  else if (verifySignature(bundle, pinned.persons) === 'unknown key')
    findings.cannotShow(`${file}: the list of people has only the id of the key ${id}, not the key`);
  else if (verifySignature(bundle, pinned.persons) === 'invalid')
    findings.cannotShow(`${file}: the signature is not valid: see point 1`);
}
