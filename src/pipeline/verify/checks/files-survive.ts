// The check that the files from which the services have started would still be there without this machine.
import { advised } from '../../../model/advised-text.ts';
import { type Check, notChecked } from '../../../model/check.ts';
import { adviseOnCopies, describeCopy, isLost } from '../../locate/copies/describe.ts';
import type { FileWithCopy } from '../../locate/copies/find-copies.ts';

export const filesSurvive = (findCopies: () => Promise<readonly FileWithCopy[]>): Check => ({
  kind: 'files-survive',
  name: 'secret files are backed up or kept elsewhere',
  required: true,
  doesNotProve: 'that git is pushed, or that the backup and its password are on another machine',
  covers: [],
  async observe() {
    const files = await findCopies();
    const lost = files.filter(isLost);
    if (lost.length > 0)
      return { unproven: advised(lost.map(describeCopy).join('; '), adviseOnCopies(lost)) };
    const detail = files.map(describeCopy).join('; ');
    const findings = files
      .filter(({ copy }) => copy.is === 'missing' || copy.is === 'other')
      .map((file) => ({ is: 'remark' as const, text: advised(describeCopy(file), adviseOnCopies([file])) }));
    const compared = files.filter(({ hasSecrets, copy }) => hasSecrets && copy.is !== 'stated').length;
    const withSecrets = files
      .filter(({ hasSecrets }) => hasSecrets)
      .map(describeCopy)
      .join('; ');
    return compared === 0
      ? {
          ...notChecked(withSecrets || 'no secrets were found in the local files that the services need'),
          findings,
        }
      : { compared, differences: [], detail, findings };
  },
});
