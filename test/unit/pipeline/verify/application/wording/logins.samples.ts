import type { found } from '../../../../../../src/pipeline/verify/application/wording/logins.ts';
import type { Samples } from '../../../../../support/findings.ts';

const LOGIN = { subject: 'web', server: 'db', user: 'shop' };

export const samples: Samples<typeof found> = {
  'database-password-refused': [
    { ...LOGIN, passwordIn: 'DATABASE_URL' },
    { ...LOGIN, passwordIn: undefined },
  ],
  'no-database-password-to-test': [],
};
