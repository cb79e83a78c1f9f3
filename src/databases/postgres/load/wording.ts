// The sentences about what Postgres did not take of a dump, where the server's own words do not say enough.
import { defineFindings } from '../../../model/finding.ts';

export const found = defineFindings({
  'dump-has-log-messages': () =>
    'the dump contains log messages, as happens with `docker exec -t`: remove -t, or messages may end up between rows',
  'dump-locales-created': ({ locales }: { locales: readonly string[] }) => ({
    text: `the dump names locales that the image lacks, so the drill generated them: ${locales.join(', ')}`,
    advice: 'Install these locales on the server before a real restore',
  }),
  'materialized-view-not-refreshed': ({ view, error }: { view: string; error: string }) =>
    `the materialized view ${view} could not be refreshed: ${error}`,
});
