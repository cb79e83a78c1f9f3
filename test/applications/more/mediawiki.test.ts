// A real MediaWiki on MariaDB, drilled as `init` writes it: its good backups, and stale files on a first night.
import { expect, test } from 'vitest';
import { MEDIAWIKI } from '../mediawiki/mediawiki.ts';
import { staleFiles } from '../support/damages.ts';
import { firstNight, Project } from '../support/project.ts';
import { expectVerdict } from '../../support/expected-finding.ts';

test('recovers from a good backup, and from that of the next night', async () => {
  await using project = await Project.open(MEDIAWIKI);
  expect(await project.drill()).toMatch(/^recovered/);
  await project.backUp('next');
  expect(await project.drill()).toMatch(/^recovered/);
});

test('is not green with files that are three weeks older than the rows, and says why', async () => {
  expectVerdict(await firstNight(MEDIAWIKI, staleFiles), 'not-recovered', {
    code: 'newest-referenced-files-missing',
    params: expect.toSatisfy(
      ({ column, missingFiles, referencedFiles }: Record<string, unknown>) =>
        column === 'image.img_name' && missingFiles !== referencedFiles,
    ),
  });
});
