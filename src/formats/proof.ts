// The `*.proof.json` of 0.4.0 or earlier has digests that also cover the passwords. The first releases wrote no digests of services.
import { isDeepStrictEqual } from 'node:util';

interface Digests {
  readonly of: string;
  readonly services?: Readonly<Record<string, string>> | undefined;
}

/** Whether such a proof is still valid. The caller then writes it again, with today's digests. @param now digests that cover the passwords */
export const isOlderProofOf = (stored: Digests, now: Digests): boolean =>
  stored.of === now.of && (!stored.services || isDeepStrictEqual(stored.services, now.services ?? {}));
