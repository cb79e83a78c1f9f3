// The check that keeps "Restored" from covering a volume that was left empty.
import type { Check } from '../../../model/check.ts';
import { unproven } from '../../../model/observation.ts';
import type { RestoredStacks } from './restored.ts';
import { DOES_NOT_PROVE, NAME } from './wording/gaps.ts';

/** Returns a required check that is unproven, or none if every gap is declared. */
export function allDataIsRestored({ gaps = [] }: Pick<RestoredStacks, 'gaps'>): Check[] {
  const doubts = gaps.flatMap((gap) => (gap.isDeclared ? [] : gap.finding));
  if (doubts.length === 0) return [];
  return [
    {
      kind: 'all-data-restored',
      name: NAME,
      required: true,
      doesNotProve: DOES_NOT_PROVE,
      covers: [],
      observe: async () => unproven(doubts),
    },
  ];
}
