import type { found } from '../../../../../../src/pipeline/verify/checks/wording/backup-age.ts';
import type { Samples } from '../../../../../support/findings.ts';

const DUMP = { subject: 'db', path: '/dumps/shop.sql.gz', ageSeconds: 259_200, isDatedByNewestFile: false };
const FILES = { subject: 'uploads', path: '/srv/uploads', ageSeconds: 259_200, isDatedByNewestFile: true };

export const samples: Samples<typeof found> = {
  'backup-too-old': [
    { ...DUMP, rpoSeconds: 93_600 },
    { ...FILES, rpoSeconds: 93_600 },
  ],
  'backup-overdue': [{ ...DUMP, limitSeconds: 172_800 }],
};
