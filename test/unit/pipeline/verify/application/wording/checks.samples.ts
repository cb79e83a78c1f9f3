import type { found } from '../../../../../../src/pipeline/verify/application/wording/checks.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'check-could-not-run': [{ error: 'db: permission denied for table attachment' }],
  'no-application-files': [{ skipped: [] }, { skipped: [{ volume: 'db-data', service: 'db' }] }],
};
