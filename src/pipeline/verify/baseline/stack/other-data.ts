// Reports the volumes and bind mounts that no check compares. Unless they are disposable, the drill is inconclusive.
import type { Check } from '../../../../model/check.ts';
import { notChecked, unproven } from '../../../../model/observation.ts';
import { type DataMount, disposableLine } from './data-mounts.ts';
import { found } from './wording/data.ts';

export interface Uncompared {
  /** Follows the name of the mount in a sentence. */
  readonly reason: string;
  /** What to do, other than declaring the mount empty. */
  readonly advice?: string;
  /** Set if it does not change the verdict. */
  readonly isAccepted?: true;
  /** Whether the restored mount shows that it was written to after the baseline, such as by a backup job. */
  readonly wasFilledLater?: () => Promise<boolean>;
}

const adviceFor = (mounts: readonly DataMount[]): string =>
  `If this data needs no backup, add ${disposableLine(...mounts)} to the options of \`${mounts[0]?.place.service.inProject ? 'composeProject' : 'stack'}()\` in the code of the drill`;

const FILLED_LATER: Uncompared = {
  reason: 'was filled after the baseline was read, and restored from its backup',
  isAccepted: true,
};

export const otherData = (uncompared: ReadonlyMap<DataMount, Uncompared>): Check => ({
  name: 'other data',
  required: [...uncompared.values()].some(({ isAccepted }) => !isAccepted),
  covers: [],
  doesNotProve: '',
  async observe() {
    const all = await Promise.all(
      [...uncompared].map(
        async ([mount, why]) => [mount, (await why.wasFilledLater?.()) ? FILLED_LATER : why] as const,
      ),
    );
    const open = all.filter(([, { isAccepted }]) => !isAccepted);
    const accepted = all.filter(([, { isAccepted }]) => isAccepted);
    const describe = (some: typeof all): string =>
      some.map(([{ name }, { reason }]) => `the mount "${name}" ${reason}`).join('; ');
    if (open.length === 0) return notChecked(found('mounts-not-compared', { mounts: describe(accepted) }));
    const own = new Set(open.flatMap(([, { advice }]) => advice ?? []));
    const advice = [...own, adviceFor(open.map(([mount]) => mount))].join('. ');
    return unproven(found('mounts-unproven', { mounts: describe(open), advice }), {
      excluded: accepted.map((one) => ({ what: describe([one]), count: 1 })),
    });
  },
});

/** For a mount of which nothing was restored, as with a cache. */
export const adviceIfEmpty = (mounts: readonly DataMount[]): string =>
  `Check that the \`backup\` function of the drill saves this mount, and that its \`restore\` function restores it. ${adviceFor(mounts)}`;
