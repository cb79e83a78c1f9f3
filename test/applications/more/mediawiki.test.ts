// A real MediaWiki on MariaDB, drilled as `init` writes it: its good backups, and each damage on a first night.
import { expect, test } from 'vitest';
import { otherSchema, zeros } from '../mediawiki/damages.ts';
import { MEDIAWIKI } from '../mediawiki/mediawiki.ts';
import { cutPictures, staleFiles } from '../support/damages.ts';
import { firstNight, Project } from '../support/project.ts';
import {
  above,
  allFilledWithNulls,
  expectFinding,
  expectVerdict,
  findingsInReason,
} from '../../support/expected-finding.ts';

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
    {
      code: 'newest-referenced-files-missing',
      params: expect.toSatisfy(
        ({ column, missingFiles, referencedFiles }: Record<string, unknown>) =>
          column === 'image.img_name' && missingFiles !== referencedFiles,
      ),
    },
  ],
  [
    'files of zeros',
    zeros,
    { code: 'files-damaged', subject: 'images', params: allFilledWithNulls('picture') },
  ],
  [
    'a tenth of the pictures cut',
    cutPictures,
    {
      code: 'files-damaged',
      subject: 'images',
      params: { kind: 'picture', damaged: above(1), filledWithNulls: 0, isSample: false },
    },
  ],
])('is not green with %s, and says why', async (_, damage, finding) => {
  expectVerdict(await firstNight(MEDIAWIKI, damage), 'not-recovered', finding);
});

test('is not green with the tables of another version, and says why', async () => {
  const report = await firstNight(MEDIAWIKI, otherSchema);
  expect(report.verdict, report.reason).not.toBe('recovered');
  expectFinding(
    findingsInReason(report),
    { code: 'front-page-failing', subject: 'mediawiki', params: { port: 80, status: 500 } },
    report.reason,
  );
});
