import type { found } from '../../../../../../src/pipeline/verify/application/working/wording.ts';
import type { Samples } from '../../../../../support/findings.ts';

const web = { subject: 'web', port: 8080, error: undefined };

export const samples: Samples<typeof found> = {
  'service-not-back': [{ subject: 'worker' }],
  'recovery-failed-already': [],
  'port-not-back': [web],
  'page-not-back': [
    { ...web, before: 200, status: 500, error: 'connection refused' },
    { ...web, before: 200, status: null },
  ],
  'health-not-back': [
    { subject: 'web', output: 'no connection to the database' },
    { subject: 'web', output: undefined },
  ],
};
