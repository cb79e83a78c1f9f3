// What a person states about a run that ended: that they reviewed or approved it, what happens about a finding, or which later run
// closes it. Each statement has the digest of the run's statement, and of the attestation before it.
import { AttestationPredicate } from '../../../model/approval.ts';
import { type Bundle, IN_TOTO, parseBundle } from './bundle.ts';
import { Unreadable } from './json.ts';
import { parseStatement, type PredicateType, type Statement } from './statement.ts';

export const ATTESTATION: PredicateType<AttestationPredicate> = {
  uri: 'https://swarm-drill.dev/attestation/v1',
  schema: AttestationPredicate,
};

export interface Attestation extends AttestationPredicate, Omit<Statement<unknown>, 'predicate'> {
  /** Relative to the run. */
  readonly file: string;
  readonly bundle: Bundle;
}

/** @param file relative to the run @throws Unreadable */
export function parseAttestation(text: Uint8Array, file: string): Attestation {
  const bundle = parseBundle(text, IN_TOTO);
  const { predicate, ...statement } = parseStatement(ATTESTATION, bundle.payload);
  // The pages show the key that is named.
  if (predicate.person.key !== bundle.keyId)
    throw new Unreadable('names another key than the one that signed it', bundle.keyId, predicate.person.key);
  return { ...statement, ...predicate, bundle, file };
}
