import type { found } from '../../../../src/databases/sqlite/wording.ts';
import type { Samples } from '../../../support/findings.ts';

export const samples: Samples<typeof found> = {
  'dump-full-text-index-stale': [],
};
