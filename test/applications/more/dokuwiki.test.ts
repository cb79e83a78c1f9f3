// A real DokuWiki, drilled as `init` writes it: its good backups, and each damage on a first night.
import { expect, test } from 'vitest';
import { oldPlugin, zeros } from '../dokuwiki/damages.ts';
import { DOKUWIKI } from '../dokuwiki/dokuwiki.ts';
import { staleFiles } from '../support/damages.ts';
import { firstNight, Project } from '../support/project.ts';
import { allFilledWithNulls, expectVerdict } from '../../support/expected-finding.ts';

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
    'inconclusive',
    {
      code: 'directory-gets-no-new-files',
      params: {
        directory: 'storage',
        quietDays: expect.toSatisfy((days: number) => days >= 20 && days < 30),
      },
    },
  ],
  [
    'files of zeros',
    zeros,
    'not-recovered',
    { code: 'files-damaged', subject: 'storage', params: allFilledWithNulls() },
  ],
  [
    'a plugin that its PHP refuses',
    oldPlugin,
    'not-recovered',
    {
      code: 'expectation-not-met',
      params: { result: expect.stringMatching(/status 500 .*must be compatible with/) },
    },
  ],
] as const)('is not green with %s, and says why', async (_, damage, verdict, finding) => {
  expectVerdict(await firstNight(DOKUWIKI, damage), verdict, finding);
});
