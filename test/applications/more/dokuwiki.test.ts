// A real DokuWiki, drilled as `init` writes it: its good backups, and each damage on a first night.
import { expect, test } from 'vitest';
import { oldPlugin, zeros } from '../dokuwiki/damages.ts';
import { DOKUWIKI } from '../dokuwiki/dokuwiki.ts';
import { staleFiles } from '../support/damages.ts';
import { firstNight, Project } from '../support/project.ts';

test('recovers from a good backup, and from that of the next night', async () => {
  await using project = await Project.open(DOKUWIKI);
  expect(await project.drill()).toMatch(/^recovered/);
  await project.backUp('next');
  expect(await project.drill()).toMatch(/^recovered/);
});

test.each([
  [
    'files that are three weeks older than their tar',
    staleFiles,
    /^inconclusive: .*storage has had no new files for 2\d days/,
  ],
  ['files of zeros', zeros, /^not-recovered: .* in "storage" are filled with null bytes/],
  ['a plugin that its PHP refuses', oldPlugin, /^not-recovered: .*status 500 .*must be compatible with/],
])('is not green with %s, and says why', async (_, damage, reason) => {
  expect(await firstNight(DOKUWIKI, damage)).toMatch(reason);
});
