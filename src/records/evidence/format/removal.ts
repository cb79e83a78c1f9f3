// The removal of a run's files has its own signature. The signed head of the ledger is not enough: the next run signs whatever was added by then.
import { NOTHING_STARTED } from '../../../formats/released-words.ts';
import { type Bundle, signPayload, verifySignature } from './bundle.ts';
import { parseDuration } from './duration.ts';
import { canonicalJson } from './json.ts';
import type { PublicKey, SigningKey } from './keys.ts';
import { isEnd, type LedgerEntry, type RemovedEntry } from './ledger.ts';

const REMOVAL = 'application/vnd.swarm-drill.removal+json';

type Removal = Pick<RemovedEntry, 'at' | 'run' | 'directory' | 'statement' | 'reason'>;

const payloadOf = ({ at, run, directory, statement, reason }: Removal): string =>
  canonicalJson({ at, run, directory, statement, reason });

/** Returns the entry, signed if there is a key. */
export function toRemoval(removal: Removal, key: SigningKey | undefined) {
  const signed = key && signPayload(payloadOf(removal), REMOVAL, key);
  const signature = signed && { key: signed.keyId, value: signed.signature.toString('base64') };
  return { event: 'removed' as const, ...removal, ...(signature && { signature }) };
}

export function isSignedBy(keys: readonly PublicKey[], { signature, ...removal }: RemovedEntry): boolean {
  if (!signature) return false;
  const bundle: Bundle = {
    payload: Buffer.from(payloadOf(removal)),
    payloadType: REMOVAL,
    signature: Buffer.from(signature.value, 'base64'),
    keyId: signature.key,
    token: null,
  };
  return verifySignature(bundle, keys) === 'valid';
}

/** Whether it says that the request was wrong. Of a run that has ended, that can't be true. */
const isWithdrawal = ({ reason }: RemovedEntry): boolean => reason.startsWith(NOTHING_STARTED);

/** Returns each run whose files were removed, with what is known of that. */
export function listRemovals(entries: readonly LedgerEntry[]) {
  const removals = entries.filter((entry) => entry.event === 'removed');
  const starts = new Map(entries.flatMap((entry) => (entry.event === 'start' ? [[entry.run, entry]] : [])));
  const ends = new Map(entries.filter(isEnd).map((end) => [end.run, end]));
  return [...Map.groupBy(removals, ({ run }) => run)].flatMap(([run, own]) => {
    // Later entries only add a signature.
    const [first] = own;
    if (!first || (!ends.has(run) && isWithdrawal(first))) return [];
    const { keep: promised, at: startedAt = ends.get(run)?.startedAt } = starts.get(run) ?? {};
    const seconds = startedAt === undefined ? null : (Date.parse(first.at) - Date.parse(startedAt)) / 1000;
    return {
      ...first,
      own,
      startedAt,
      /** Undefined if the run did not end. */
      verdict: ends.get(run)?.verdict,
      /** Whether any key has signed it. */
      isSigned: own.some(({ signature }) => signature),
      /** How long the run had its files. */
      seconds,
      /** How long it was promised to have them, when it started, e.g. `400d`. */
      promised,
      isEarly: promised !== undefined && seconds !== null && seconds < parseDuration(promised),
    };
  });
}

export type Removed = ReturnType<typeof listRemovals>[number];

export const describeRemoval = ({ at, isSigned }: Removed): string =>
  `removed on ${at.slice(0, 10)}${isSigned ? '' : ', without a signature'}`;
