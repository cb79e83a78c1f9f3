// A real DokuWiki, drilled as `init` writes it: its good backups, and each damage on a first night.
import { expect, test } from 'vitest';
import { DOKUWIKI } from '../dokuwiki/dokuwiki.ts';
import { Project } from '../support/project.ts';

test('recovers from a good backup, and from that of the next night', async () => {
  await using project = await Project.open(DOKUWIKI);
  expect(await project.drill()).toMatch(/^recovered/);
  await project.backUp('next');
  expect(await project.drill()).toMatch(/^recovered/);
});
