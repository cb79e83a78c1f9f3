// A real Gitea on Postgres, drilled as `init` writes it: a good backup, and damages that depend on the application.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { wrongSecretKey } from '../gitea/damages.ts';
import { GITEA } from '../gitea/gitea.ts';
import { staleFiles } from '../support/damages.ts';
import { firstNight, Project } from '../support/project.ts';
import { expectVerdict } from '../../support/expected-finding.ts';

test('shows a wrong SECRET_KEY to an expectation that signs in, which the right key passes', async () => {
  await using project = await Project.open(GITEA, wrongSecretKey);
  const Authorization = { prefix: 'token', file: join(project.nights, 'token') };
  await project.addExpectation({
    http: ':3000/api/v1/repos/owner/project-0/hooks',
    headers: { Authorization },
  });
  expectVerdict(await project.drillForReport(), 'not-recovered', {
    code: 'expectation-not-met',
    params: { claim: expect.stringContaining('/hooks'), result: expect.stringContaining('status 500') },
  });

  await project.backUp('next');
  expect(await project.drill()).toMatch(/^recovered/);
});

test('is not green with files that are three weeks older than the rows, and says why', async () => {
  expectVerdict(await firstNight(GITEA, staleFiles), 'not-recovered', {
    code: 'newest-referenced-files-missing',
    params: { column: 'attachment.uuid', missingFiles: 46, referencedFiles: 75 },
  });
});
