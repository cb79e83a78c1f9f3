// The sentences about what Postgres did not take of a dump, where the server's own words do not say enough.
import { defineFindings } from '../../../model/finding.ts';

export const found = defineFindings({
  'dump-has-log-messages': () =>
    'the dump contains log messages, as happens with `docker exec -t`: remove -t, or messages may end up between rows',
  'dump-locales-created': ({ locales }: { locales: readonly string[] }) => ({
    text: `the dump names locales that the image lacks, so the drill generated them: ${locales.join(', ')}`,
    advice: 'Install these locales on the server before a real restore',
  }),
  'dump-sets-sequence-behind': ({ sequence, column }: { sequence: string; column: string }) => ({
    text: `the dump itself sets the sequence ${sequence} below the ids in ${column}, so production has the same problem: new rows may be refused`,
    advice: 'If the application adds rows to this table, raise the sequence in production with `setval`',
  }),
  'materialized-view-not-refreshed': ({ view, error }: { view: string; error: string }) =>
    `the materialized view ${view} could not be refreshed: ${error}`,
});
