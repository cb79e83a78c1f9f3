// Reports the volumes and bind mounts that no check compares. Unless they are disposable, the drill is inconclusive.
import { type Check, notChecked } from '../../../model/check.ts';
import { type DataMount, disposableLine } from './data-mounts.ts';

export interface Uncompared {
  /** Follows the name of the mount in a sentence. */
  readonly reason: string;
  /** Set if it does not change the verdict. */
  readonly isAccepted?: true;
}

const adviceFor = (mounts: readonly DataMount[]): string =>
  `If this data needs no backup, add ${disposableLine(...mounts)} to the options of \`${mounts[0]?.place.service.inProject ? 'composeProject' : 'stack'}\``;

export function otherData(uncompared: ReadonlyMap<DataMount, Uncompared>): Check {
  const open = [...uncompared].flatMap(([mount, { isAccepted }]) => (isAccepted ? [] : mount));
  const text = `not compared: ${[...uncompared].map(([{ name }, { reason }]) => `${name} ${reason}`).join('; ')}`;
  return {
    name: 'other data',
    required: open.length > 0,
    covers: [],
    doesNotProve: '',
    observe: async () => (open.length > 0 ? { unproven: `${text}. ${adviceFor(open)}` } : notChecked(text)),
  };
}

/** Adds the advice to a failure in which nothing was restored, as with a cache. */
export const withDisposableHint = (mounts: readonly DataMount[], check: Check): Check => ({
  ...check,
  async observe() {
    const seen = await check.observe();
    if ('unproven' in seen) return seen;
    const { compared, differences, mismatched = differences.length } = seen;
    if (mismatched === 0 || mismatched < compared) return seen;
    const detail = `${mismatched} of ${compared} compared differ; first: ${differences[0]}. ${adviceFor(mounts)}`;
    return { ...seen, detail };
  },
});
