// A real Gitea on Postgres, drilled as `init` writes it: its good backups, and each damage on a first night.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { cutPack, newerDatabase, wrongSecretKey, zeros } from '../gitea/damages.ts';
import { GITEA } from '../gitea/gitea.ts';
import { cutPictures, staleFiles } from '../support/damages.ts';
import { firstNight, Project } from '../support/project.ts';
import { above, allFilledWithNulls, expectVerdict } from '../../support/expected-finding.ts';

test('recovers from a good backup, and from that of the next night', async () => {
  await using project = await Project.open(GITEA);
  expect(await project.drill()).toMatch(/^recovered/);
  await project.backUp('next');
  expect(await project.drill()).toMatch(/^recovered/);
});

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

test.each([
  [
    'files that are three weeks older than the rows',
    staleFiles,
    {
      code: 'newest-referenced-files-missing',
      params: { column: 'attachment.uuid', missingFiles: 46, referencedFiles: 75 },
    },
  ],
  [
    'files of zeros',
    zeros,
    {
      code: expect.toBeOneOf(['files-damaged', 'git-repositories-damaged']),
      subject: './gitea',
      params: allFilledWithNulls(),
    },
  ],
  [
    'a cut pack of git',
    cutPack,
    { code: 'git-repositories-damaged', params: { damaged: 1, read: 5, filledWithNulls: 0 } },
  ],
  [
    'a tenth of the pictures cut',
    cutPictures,
    { code: 'files-damaged', params: { kind: 'picture', damaged: above(1), filledWithNulls: 0 } },
  ],
])('is not green with %s, and says why', async (_, damage, finding) => {
  expectVerdict(await firstNight(GITEA, damage), 'not-recovered', finding);
});

test('is not green with the database of a newer version, and quotes the log of Gitea', async () => {
  expect(await firstNight(GITEA, newerDatabase)).toMatchObject({
    verdict: 'not-recovered',
    reason: expect.stringMatching(/Your database .* is for a newer/),
  });
});
