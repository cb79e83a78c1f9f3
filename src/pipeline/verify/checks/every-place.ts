// The check that the drill says for each place with data what brings it back.
import { advised } from '../../../model/advised-text.ts';
import { type Check, notChecked } from '../../../model/check.ts';
import { count } from '../../../support/count.ts';
import { adviseOnEntries, describeEntry } from '../../locate/origins/missing-entries.ts';
import { findKept } from '../../../project/mounts/kept.ts';
import type { RestoredStacks } from './restored.ts';

export const everyPlaceHasEntry = ({
  session,
  runbook,
}: Pick<RestoredStacks, 'session' | 'runbook'>): Check => ({
  kind: 'places-have-entries',
  name: 'every volume and bind mount has a restore target',
  required: true,
  doesNotProve: 'that there is no other volume: an image may declare volumes that no compose file names',
  covers: [],
  async observe() {
    if (runbook) return notChecked('the runbook decides what is restored');
    const { missingEntries, stacks, leftOut } = session;
    if (!missingEntries) return { unproven: 'volumes and bind mounts were not inspected' };
    if (missingEntries.length === 0) {
      const { length } = stacks.flatMap((stack) =>
        findKept({ ...stack, services: stack.services.filter(({ fullName }) => !leftOut.has(fullName)) }),
      );
      return length === 0
        ? notChecked('no service of the drill has a volume or bind mount')
        : {
            compared: length,
            differences: [],
            detail: count(length, 'volume or bind mount', 'volumes and bind mounts'),
          };
    }
    const [first, second] = missingEntries;
    const advice = first && !second ? describeEntry(first) : adviseOnEntries(missingEntries);
    const texts = missingEntries.map(({ text }) => text).join(', ');
    return {
      unproven: advised(`the drill has no restore target for ${texts}`, advice),
    };
  },
});
