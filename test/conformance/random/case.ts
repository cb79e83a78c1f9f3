// What the generators of the property test return.
import * as fc from 'fast-check';
import type { RoundTrip } from '../support/host.ts';

export interface RandomCase {
  /** A good backup. */
  readonly trip: RoundTrip;
  /** A script that makes one change to the restored data, which an application would notice. */
  readonly mutation: string;
}

/** Returns texts of the characters that quoting and escaping get wrong. */
export const awkwardText = (more: string, maxLength: number): fc.Arbitrary<string> =>
  fc.string({ unit: fc.constantFrom(...`abAB1 '"\`%_,;-é€${more}`), maxLength });
