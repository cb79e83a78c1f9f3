// Point 1: the statements of a run are signed with a key that the auditor pinned.
import { isDeepStrictEqual } from 'node:util';
import { type Bundle, verifySignature } from '../../format/bundle.ts';
import { everyone, findOtherTime } from '../../format/facts.ts';
import { BUNDLE_FILE, PLAN_FILE, STATEMENT_FILE, TEST_RESULT_FILE } from '../../format/files.ts';
import { shortId } from '../../format/keys.ts';
import { factsOf, type StoredRun } from '../../format/run.ts';
import type { Statement } from '../../format/statement.ts';
import { endOf, isBeforeSigning, type Ledger } from '../ledger.ts';
import type { Pinned } from '../pinned.ts';
import type { Findings, Scene } from '../result.ts';
import { ACTS } from './reviewer.ts';

export function checkSignatures(
  run: StoredRun,
  ledger: Ledger | null,
  pinned: Pinned,
  findings: Findings,
): void {
  const { files, statement, testResult, attestations, problems } = run;
  const unreadable = problems.filter(({ where }) => where !== PLAN_FILE);
  findings.fail(...unreadable);
  if (files.includes(BUNDLE_FILE) && files.includes(STATEMENT_FILE))
    findings.fail({
      where: STATEMENT_FILE,
      what: 'a second statement, without a signature, next to the signed one',
    });
  if (statement?.bundle) checkSignature(statement.bundle, BUNDLE_FILE, pinned, findings);
  else if (statement && isBeforeSigning(ledger, run.name))
    findings.skip(`${STATEMENT_FILE}: unsigned, from before the first signed run`);
  else if (statement) checkUnsigned(pinned, findings);
  else if (!unreadable.some(({ where }) => [BUNDLE_FILE, STATEMENT_FILE].includes(where)))
    findings.fail({
      where: BUNDLE_FILE,
      what: 'the run has no statement: it never ended, or its statement was removed',
    });
  if (testResult?.bundle) checkSignature(testResult.bundle, TEST_RESULT_FILE, pinned, findings);
  else if (statement?.bundle && !files.includes(TEST_RESULT_FILE))
    findings.fail({ where: TEST_RESULT_FILE, what: 'is missing: signed runs have one' });
  if (statement && testResult && !isDeepStrictEqual(subjectsOf(testResult), subjectsOf(statement)))
    findings.fail({
      where: TEST_RESULT_FILE,
      what: 'lists different files than the statement: it is the result of another run',
    });
  for (const { bundle, file, person, role } of attestations) {
    // The list may have only the id of a person's key, not the key.
    const hasOnlyId =
      everyone(pinned.people ?? {}).some(({ key }) => key === bundle.keyId) &&
      !pinned.persons.some(({ id }) => id === bundle.keyId);
    if (pinned.persons.length > 0 && !hasOnlyId) {
      checkSignature(bundle, file, { keys: pinned.persons, people: null }, findings);
      continue;
    }
    const claim = `this file says that ${person.name} signed it to ${ACTS[role]}`;
    const advice = `Get the public key of ${person.name}, and pass it with \`--person-key <file>\`.`;
    findings.cannotShow(`${file}: ${claim}, but ${describeUntrusted(shortId(bundle.keyId), advice)}`);
  }
  checkKeyTime(run, ledger, pinned, findings);
}

/** Runs from before the first signed run need no signature, but they alone prove nothing. */
export function checkAnySignature({ runs, ledger }: Scene, findings: Findings): void {
  if (runs.length > 0 && runs.every(({ name }) => isBeforeSigning(ledger, name)))
    findings.cannotShow('nothing that was verified is signed: it is older than the first signed run');
}

const subjectsOf = ({ subjects, artifacts }: Statement<unknown>) => ({ subjects, artifacts });

function checkUnsigned({ keys }: Pinned, findings: Findings): void {
  if (keys.length === 0)
    findings.cannotShow(
      'the run is unsigned: anyone who can write the directory could have made it\nwhat to do: Run the drills again with `--signing-key <private key>`.',
    );
  else
    findings.fail({
      where: STATEMENT_FILE,
      what: 'the run is unsigned',
      expected: `a signature of ${keys.map(({ id }) => shortId(id)).join(' or ')}`,
      got: 'none',
    });
}

function checkSignature(
  bundle: Bundle,
  where: string,
  trusted: Pick<Pinned, 'keys' | 'people'>,
  findings: Findings,
): void {
  const { keys } = trusted;
  const id = shortId(bundle.keyId);
  if (keys.length === 0) return findings.cannotShow(`${where}: ${describeUntrusted(id)}`);
  const state = verifySignature(bundle, keys);
  if (state === 'valid') return findings.see(`${where}: signed by ${id}`);
  findings.fail({
    where,
    what: state === 'invalid' ? 'the signature is not valid: it was changed' : 'signed with another key',
    expected: keys.map((key) => shortId(key.id)).join(' or '),
    got: describeOtherKey(bundle.keyId, trusted),
  });
}

/** A team that has replaced its key has two. */
export function describeOtherKey(id: string, { keys, people }: Pick<Pinned, 'keys' | 'people'>): string {
  const listed = keys.some((key) => key.id === id)
    ? undefined
    : people?.operators?.find(({ key }) => key === id);
  return listed
    ? `${shortId(id)}, which your evidence.yml lists for ${listed.name}\nwhat to do: Pass --key once for each public key that signed runs.`
    : shortId(id);
}

/** A key that was replaced may be in other hands. */
function checkKeyTime(run: StoredRun, ledger: Ledger | null, { people }: Pinned, findings: Findings): void {
  const { name, statement } = run;
  if (!statement?.bundle) return;
  const { keyId } = statement.bundle;
  const signedAt = endOf(ledger, name)?.at ?? statement.predicate.results.endedAt;
  // Without the auditor's list, the list in the run's own plan counts.
  const other =
    findOtherTime(people ?? {}, keyId, signedAt) ??
    findOtherTime(factsOf(run)?.people ?? {}, keyId, signedAt);
  if (other !== null)
    findings.fail({
      where: BUNDLE_FILE,
      what: 'signed at a time when its key was not in use',
      expected: `${shortId(keyId)} from ${other}`,
      got: signedAt,
    });
}

const GET_RUN_KEY = 'Get the public key from whoever runs the drills, and pass it with `--key <file>`.';

export const describeUntrusted = (id: string, advice = GET_RUN_KEY): string =>
  `the signature cannot be checked without the public key that has the ID ${id}\nwhat to do: ${advice}`;
