import type { found } from '../../../../../../src/pipeline/verify/application/wording/folders.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'directory-gets-no-new-files': [
    {
      subject: 'data',
      directory: 'data/media',
      quietDays: 60,
      lastDay: '2026-10-21',
      activeDays: 26,
      periodDays: 28,
    },
  ],
  'top-directories-empty': [
    { subject: 'data', directories: ['plugins'], more: 0 },
    {
      subject: 'data',
      directories: ['avatars', 'cache', 'exports', 'imports', 'lfs', 'logs', 'packages', 'plugins'],
      more: 2,
    },
  ],
  'file-times-not-kept': [],
  'no-directory-with-daily-files': [],
};
