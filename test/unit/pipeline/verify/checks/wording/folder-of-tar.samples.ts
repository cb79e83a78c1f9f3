import type { found } from '../../../../../../src/pipeline/verify/checks/wording/folder-of-tar.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'archive-possibly-nested': [
    { subject: 'uploads', archive: 'uploads-*.tar.gz', directory: 'uploads', isBindMount: false },
    { subject: '/srv/photos', archive: 'photos-*.tar.gz', directory: 'photos', isBindMount: true },
  ],
};
