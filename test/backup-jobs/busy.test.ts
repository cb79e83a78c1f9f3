// The drill writes to each SQL database during the job. real/busy.test.ts has more ways to back them up.
import { expect, test } from 'vitest';
import { drillWays, expectWays, pickWays } from '../support/busy-jobs.ts';
import { createJobProject } from '../support/job-project.ts';

const project = await createJobProject();

test('tells a dump and a cold copy from a dump of each table and a live copy', async () => {
  const ways = pickWays('pg-dump', 'pg-each-table', 'pg-paused', 'pg-tar', 'rdb-copy', 'sqlite-raw');
  const report = await drillWays(project, 'busy', ways);
  expectWays(report, ways);
  expect(report.verdict).toBe('not-recovered');
});
