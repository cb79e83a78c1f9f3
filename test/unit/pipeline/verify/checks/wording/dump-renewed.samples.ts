import type { found } from '../../../../../../src/pipeline/verify/checks/wording/dump-renewed.ts';
import type { Samples } from '../../../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'dump-unchanged': [{ subject: 'db', since: '2026-12-14', date: '2026-12-21' }],
  'no-earlier-dump': [],
};
