// What a clock outside of this machine has seen. If it does not answer, the run goes on, and its evidence says so.
import { reasonOf } from '../../support/errors.ts';
import type { TimeStampAuthority } from './authority.ts';

export const NO_OUTSIDE_TIME = 'no outside time';

/** Returns what the pages say of the outside clock that saw the plan; null if none did. @param planTime as statements have it */
export const describeOutsideTime = (planTime = NO_OUTSIDE_TIME): string | null =>
  planTime.startsWith('plan ') ? planTime : null;

/** @param of what is stamped, e.g. `the plan` @returns the token, and what the outside clock has seen, in words */
export async function tryStamp(authority: TimeStampAuthority | undefined, data: Uint8Array, of: string) {
  if (!authority)
    return { token: null, seen: `${NO_OUTSIDE_TIME}: no time-stamp authority is configured`, warnings: [] };
  try {
    const token = await authority.stamp(data);
    return { token, seen: `${of.replace('the ', '')} time-stamped by ${authority.url}`, warnings: [] };
  } catch (error) {
    const failure = reasonOf(error);
    const warning =
      `${of} has no time-stamp: ${failure}\n` +
      'what to do: Before the next run, check that the authority is up, and that its URL under `time-stamp` in evidence.yml is correct. The evidence of this run is written without that time-stamp.';
    return { token: null, seen: `${NO_OUTSIDE_TIME}: ${authority.url}: ${failure}`, warnings: [warning] };
  }
}
