// Causes a failure, and proves it by looking at every affected object before and after.
import type { Aftermath, Reversible } from '../../model/disaster.ts';
import { seconds, type Seconds } from '../../support/clock.ts';
import { isWaitTimeout, waitUntil } from '../../support/poll.ts';
import { secretDigest } from '../../support/sha256.ts';
import { step } from '../../support/trace.ts';

/** What was seen of an object. Only `state` is compared; `detail` is for the reader. */
export interface Sighting {
  readonly state: string;
  readonly detail?: string;
}

/** An object that a disaster changes. */
export interface Witness {
  readonly what: string;
  readonly id: string;
  readonly look: () => Promise<Sighting>;
}

interface Failure<Survivors> {
  /** Title of the step, e.g. `freeze worker-1`. */
  readonly name: string;
  /** Each of them must be seen to change. */
  readonly witnesses: readonly Witness[];
  readonly survivors: Survivors;
  readonly cause: () => Promise<unknown>;
  /** May be called again after a failure. */
  readonly reverse?: () => Promise<unknown>;
  /** Time for the effect to show after `cause`, and to end after `reverse`. Default 10 s. */
  readonly limit?: Seconds;
}

const EFFECT_LIMIT = seconds(10);

/**
 * Causes the failure and waits until every witness has changed. `undo` reverses that, and waits until all are as before.
 * @returns proof with a row per witness. The runner refuses a row with the same text before and after, which means that nothing changed in
 * time
 */
export function causeFailure<S>(
  failure: Failure<S> & Required<Pick<Failure<S>, 'reverse'>>,
): Promise<Reversible<S>>;
export function causeFailure<S>(failure: Failure<S>): Promise<Aftermath<S>>;
export async function causeFailure<S>(failure: Failure<S>): Promise<Aftermath<S>> {
  const { name, witnesses, survivors, cause, reverse, limit = EFFECT_LIMIT } = failure;
  const before = await step(`look at the state before: ${name}`, () => lookAtAll(witnesses), {
    harness: true,
  });
  await step(name, cause);
  let after = before;
  const isChanged = (at: number): boolean => after[at]?.state !== before[at]?.state;
  await step(`prove: ${name}`, () =>
    waitUntil(
      `the effect: ${name}`,
      async () => {
        after = await lookAtAll(witnesses);
        const unchanged = witnesses.filter((_, at) => !isChanged(at)).map(({ what }) => what);
        return unchanged.length === 0 ? { done: true } : { notYet: `${unchanged.join(', ')} unchanged` };
      },
      { limit },
    ).catch((error: unknown) => {
      // The proof shows what has not changed.
      if (!isWaitTimeout(error)) throw error;
    }),
  );
  const proof = witnesses.map(({ what, id }, at) => ({
    what,
    id,
    before: describe(before[at]),
    after: describe(isChanged(at) ? after[at] : before[at]),
  }));
  if (!reverse) return { proof, survivors };
  const reverseAndProve = async (): Promise<void> => {
    await step(`undo: ${name}`, reverse);
    await step(`prove the undo: ${name}`, () => requireOriginal(failure, before));
  };
  let undone: Promise<void> | undefined;
  const undo = (): Promise<void> =>
    // A second call waits for the first, or tries again if that failed.
    (undone ??= reverseAndProve().catch((error: unknown) => {
      undone = undefined;
      throw error;
    }));
  return { proof, survivors, undo } as Reversible<S>;
}

const lookAtAll = (witnesses: readonly Witness[]): Promise<Sighting[]> =>
  Promise.all(witnesses.map(({ look }) => look()));

const describe = (seen: Sighting | undefined): string =>
  [seen?.state, seen?.detail].filter((part) => part !== undefined).join(', ');

async function requireOriginal(
  { name, witnesses, limit = EFFECT_LIMIT }: Failure<unknown>,
  original: readonly Sighting[],
): Promise<void> {
  await waitUntil(
    `the undo of the disaster "${name}"`,
    async () => {
      const now = await lookAtAll(witnesses);
      const first = now.findIndex(({ state }, at) => state !== original[at]?.state);
      if (first < 0) return { done: true };
      const { what } = witnesses[first] as Witness;
      return { notYet: `${what} has not returned to normal (state: ${describe(now[first])})` };
    },
    {
      limit,
      code: 'not-undone',
      hint: 'The drill could not undo the simulated failure. Look for the cause in the node logs in the report.',
    },
  );
}

/** A witness for a secret: its state is a keyed digest. */
export const witnessSecret = (what: string, read: () => Promise<string>): Witness => ({
  what,
  id: what,
  look: async () => ({ state: `digest ${secretDigest(await read()).slice(0, 12)}` }),
});
