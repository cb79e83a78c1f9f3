import type { found } from '../../../../../../src/pipeline/verify/checks/wording/expectations.ts';
import type { Samples } from '../../../../../support/findings.ts';

const claim = 'the result of `select count(*) from orders` in the service `db` should be at least 1';
const CRASHED = { subject: 'db', isServiceDown: true, result: 'FATAL: database files are incompatible' };
const NOT_FOUND = { isServiceDown: false, result: 'status 404' };

export const samples: Samples<typeof found> = {
  'expectation-not-met': [{ claim, result: '0' }],
  'expectation-not-answered': [{ claim, error: 'relation "orders" does not exist' }],
  'expectation-service-not-ready': [
    { subject: 'web', error: 'KeyError: SHOP_KEY' },
    { subject: undefined, error: 'the runbook has not started web' },
  ],
  'expectation-not-asked': [
    {
      isServiceDown: false,
      result: 'the drill cannot count the files: permission denied',
      hint: 'This error says nothing about the backup. Run the drill again.',
    },
  ],
  'expectation-may-need-compose': [
    { isServiceDown: false, result: 'status 500', swarmDifference: 'service web: Swarm ignores tmpfs' },
  ],
  'expectation-may-need-image': [{ ...CRASHED, image: 'postgres:15-alpine' }],
  'expectation-may-need-password': [
    {
      ...CRASHED,
      cause:
        'service web cannot sign in to db as shop, because DB_PASSWORD does not have the password of that account',
    },
  ],
  'expectation-may-need-restore-target': [
    { ...NOT_FOUND, missing: 'there is no restore target for uploads (used by service web)' },
  ],
  'expectation-may-need-other-part': [{ ...NOT_FOUND, targets: ['uploads'] }],
  'drill-has-no-expectation': [
    {
      proposal: { line: '- { sql: "select count(*) from TODO-table", in: db, at-least: 1 }', service: 'db' },
    },
    { proposal: { line: '- { count: "*", in: cache, at-least: 1 }', service: 'cache' } },
    { proposal: undefined },
  ],
};
