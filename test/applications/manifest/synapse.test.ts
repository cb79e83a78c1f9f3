// A real Synapse on Postgres, backed up with restic and a manifest: good nights in a row, and the first night of a faulty job.
import { expect, test } from 'vitest';
import type { Report } from '../../../src/pipeline/report/schema.ts';
import { expectFinding, expectVerdict, faultsOf } from '../../support/expected-finding.ts';
import { needs } from '../../support/needs.ts';
import { openProject } from './support/project.ts';

/** Users have deleted and the cache is purged before the third. In the fifth, both happen between the manifest and the dump. */
const NIGHTS = ['night-1', 'night-3', 'night-5'];

/** Returns what the `accept` commands of the comparisons with production and earlier backups name. */
const listFallen = ({ checks }: Report): string[] =>
  checks
    .flatMap(({ kind, findings = [] }) =>
      kind === 'has-all' || kind === 'matches-production' ? findings : [],
    )
    .flatMap(({ accept = '' }) => / accept \S+ '?(.+?)'? --because/.exec(accept)?.[1] ?? []);

test(
  'is recovered while users write, and needs at most one `accept` over all its nights',
  needs('root', 'restic'),
  async () => {
    const project = await openProject();
    let hasAccepted = false;
    for (const night of NIGHTS) {
      let result = await project.drill(night);
      // A clean-up job may remove most of a table or directory. The owner decides that once.
      const things = listFallen(result.report);
      if (result.report.verdict === 'inconclusive' && things.length > 0 && !hasAccepted) {
        process.stderr.write(`${night}: accept ${things.join(' ')} --recurring\n`);
        hasAccepted = true;
        await project.accept(things);
        result = await project.drill(night);
      }
      expect.soft(result.outcome, night).toMatch(/^recovered: .*(?<!not )compared with production/);
    }
  },
);

test(
  'is red on a first night without its key file, and with the dump of another database',
  needs('root', 'restic'),
  async () => {
    const project = await openProject();
    const { report } = await project.drill('faulty');
    const ofKey = 'production-secret-file-missing';
    const ofRows = ['fewer-rows-than-production', 'production-table-missing'];
    // The expectations fail too, and say less.
    expectVerdict(report, 'not-recovered', { code: expect.toBeOneOf([ofKey, ...ofRows]) });
    expectFinding(faultsOf(report), { code: ofKey, params: { path: './data/matrix.test.signing.key' } });
    expectFinding(faultsOf(report), { code: expect.toBeOneOf(ofRows), subject: 'db' });
  },
);
