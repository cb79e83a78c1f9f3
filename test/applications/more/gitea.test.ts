// A real Gitea on Postgres, drilled as `init` writes it: its good backups, and each damage on a first night.
import { expect, test } from 'vitest';
import { GITEA } from '../gitea/gitea.ts';
import { Project } from '../support/project.ts';

test('recovers from a good backup, and from that of the next night', async () => {
  await using project = await Project.open(GITEA);
  expect(await project.drill()).toMatch(/^recovered/);
  await project.backUp('next');
  expect(await project.drill()).toMatch(/^recovered/);
});
