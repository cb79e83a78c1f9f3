// A real MediaWiki on MariaDB, drilled as `init` writes it: its good backups, and each damage on a first night.
import { expect, test } from 'vitest';
import { otherSchema, zeros } from '../mediawiki/damages.ts';
import { MEDIAWIKI } from '../mediawiki/mediawiki.ts';
import { cutPictures, staleFiles } from '../support/damages.ts';
import { firstNight, Project } from '../support/project.ts';

test('recovers from a good backup, and from that of the next night', async () => {
  await using project = await Project.open(MEDIAWIKI);
  expect(await project.drill()).toMatch(/^recovered/);
  await project.backUp('next');
  expect(await project.drill()).toMatch(/^recovered/);
});

test.each([
  [
    'files that are three weeks older than the rows',
    staleFiles,
    /^not-recovered: the newest \d+ of \d+ files referenced by column image\.img_name are missing/,
  ],
  ['files of zeros', zeros, /^not-recovered: .* pictures in "images" are filled with null bytes/],
  [
    'a tenth of the pictures cut',
    cutPictures,
    /^not-recovered: \d+ of \d+ pictures in "images" are truncated/,
  ],
  [
    'the tables of another version',
    otherSchema,
    /^(not-recovered|inconclusive): .*mediawiki:80 returns status 500 for the page \//,
  ],
])('is not green with %s, and says why', async (_, damage, reason) => {
  expect(await firstNight(MEDIAWIKI, damage)).toMatch(reason);
});
