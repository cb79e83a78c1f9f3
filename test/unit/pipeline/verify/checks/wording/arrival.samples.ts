import type { found } from '../../../../../../src/pipeline/verify/checks/wording/arrival.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'backup-has-no-files': [{ subject: 'uploads' }],
  'restored-files-differ': [{ subject: 'uploads', differingFiles: 3, files: 1200 }],
  'dump-has-no-rows': [{ subject: 'db', tables: 14 }],
  'dump-has-no-end': [{ subject: 'db' }],
  'dump-not-counted': [
    {
      error: 'the drill cannot count the rows: permission denied. This error says nothing about the backup.',
    },
  ],
};
