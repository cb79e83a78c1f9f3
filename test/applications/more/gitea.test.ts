// A real Gitea on Postgres, drilled as `init` writes it: its good backups, and each damage on a first night.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { wrongSecretKey } from '../gitea/damages.ts';
import { GITEA } from '../gitea/gitea.ts';
import { Project } from '../support/project.ts';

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
