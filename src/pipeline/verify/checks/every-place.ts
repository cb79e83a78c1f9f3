// The check that the drill says for each place with data what brings it back.
import type { Check } from '../../../model/check.ts';
import { notChecked, observed, unproven } from '../../../model/observation.ts';
import { found as foundInOrigins } from '../../locate/origins/wording.ts';
import { findKept } from '../../../project/mounts/kept.ts';
import type { RestoredStacks } from './restored.ts';
import { describePass, DOES_NOT_PROVE, found, NAME } from './wording/every-place.ts';

export const everyPlaceHasEntry = ({
  session,
  runbook,
}: Pick<RestoredStacks, 'session' | 'runbook'>): Check => ({
  kind: 'places-have-entries',
  name: NAME,
  required: true,
  doesNotProve: DOES_NOT_PROVE,
  covers: [],
  async observe() {
    if (runbook) return notChecked(found('restore-targets-left-to-runbook'));
    const { missingEntries, stacks, leftOut } = session;
    if (!missingEntries) return unproven(found('mounts-not-inspected'));
    if (missingEntries.length === 0) {
      const { length } = stacks.flatMap((stack) =>
        findKept({ ...stack, services: stack.services.filter(({ fullName }) => !leftOut.has(fullName)) }),
      );
      return length === 0
        ? notChecked(found('no-volumes-or-bind-mounts'))
        : observed({ compared: length, differences: [], detail: describePass(length) });
    }
    const targets = missingEntries.map(({ target }) => target);
    const subject = targets.length === 1 ? targets[0]?.name : undefined;
    return unproven(foundInOrigins('restore-target-missing', { subject, targets }));
  },
});
