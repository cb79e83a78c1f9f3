// A real Gitea on Postgres, drilled as `init` writes it: its good backups, and each damage on a first night.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { cutPack, newerDatabase, wrongSecretKey, zeros } from '../gitea/damages.ts';
import { GITEA } from '../gitea/gitea.ts';
import { cutPictures, staleFiles } from '../support/damages.ts';
import { firstNight, Project } from '../support/project.ts';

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
  expect(await project.drill()).toMatch(/^not-recovered: .*\/hooks.*status 500/);

  await project.backUp('next');
  expect(await project.drill()).toMatch(/^recovered/);
});

test.each([
  [
    'files that are three weeks older than the rows',
    staleFiles,
    /^not-recovered: the newest 46 of 75 files referenced by column attachment\.uuid are missing/,
  ],
  ['files of zeros', zeros, /^not-recovered: .* in "\.\/gitea" are filled with null bytes/],
  [
    'a cut pack of git',
    cutPack,
    /^not-recovered: 1 of 5 git repositories .* is damaged, according to git fsck/,
  ],
  ['a tenth of the pictures cut', cutPictures, /^not-recovered: \d+ of \d+ pictures .* are truncated/],
  ['the database of a newer version', newerDatabase, /^not-recovered: .*Your database .* is for a newer/],
])('is not green with %s, and says why', async (_, damage, reason) => {
  expect(await firstNight(GITEA, damage)).toMatch(reason);
});
