// The check that keeps "Restored" from covering a volume that was left empty.
import type { Check } from '../../../model/check.ts';
import type { RestoredStacks } from './restored.ts';

/** Returns a required check that is unproven, or none if every gap is declared. */
export function allDataIsRestored({ gaps = [] }: Pick<RestoredStacks, 'gaps'>): Check[] {
  const open = gaps.filter(({ isDeclared }) => !isDeclared);
  if (open.length === 0) return [];
  const unproven = open.map(({ name, reason }) => `${name} was not restored: ${reason}`).join('; ');
  return [
    {
      kind: 'all-data-restored',
      name: 'all data is restored',
      required: true,
      doesNotProve: 'that the backup has no further data under other names',
      covers: [],
      observe: async () => ({ unproven }),
    },
  ];
}
