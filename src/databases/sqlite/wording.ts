// The sentences about an SQLite database that is usable, although its check has found something.
import { defineFindings } from '../../model/finding.ts';

export const found = defineFindings({
  'dump-full-text-index-stale': () =>
    'a full-text index differs from its table: rebuild the index if searches miss rows',
});
