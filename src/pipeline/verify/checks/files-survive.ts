// The check that the files from which the services have started would still be there without this machine.
import type { Check } from '../../../model/check.ts';
import { withAdvice } from '../../../model/finding.ts';
import { notChecked, observed, unproven } from '../../../model/observation.ts';
import { type FileWithCopy, isLost } from '../../locate/copies/find-copies.ts';
import {
  adviseOnCopies,
  describeCopies,
  DOES_NOT_PROVE,
  findingOfCopy,
  found,
  NAME,
} from '../../locate/copies/wording.ts';

export const filesSurvive = (findCopies: () => Promise<readonly FileWithCopy[]>): Check => ({
  kind: 'files-survive',
  name: NAME,
  required: true,
  doesNotProve: DOES_NOT_PROVE,
  covers: [],
  async observe() {
    const files = await findCopies();
    const lost = files.filter(isLost);
    if (lost.length > 0) {
      const doubts = lost.flatMap((file) => findingOfCopy(file) ?? []);
      return unproven(doubts, { detail: withAdvice({ text: describeCopies(lost) }, adviseOnCopies(lost)) });
    }
    const findings = files
      .flatMap((file) => findingOfCopy(file) ?? [])
      .map((one) => ({ ...one, is: 'remark' as const }));
    const withSecrets = files.filter(({ hasSecrets }) => hasSecrets);
    const stated = withSecrets.flatMap(({ name, copy }) =>
      copy.is === 'stated' ? { name, ciSecret: copy.ciSecret } : [],
    );
    const compared = withSecrets.length - stated.length;
    if (compared > 0) return observed({ compared, differences: [], detail: describeCopies(files), findings });
    const reason =
      stated.length > 0 ? found('file-copies-unverifiable', { files: stated }) : found('no-secret-files');
    return notChecked(reason, { findings });
  },
});
