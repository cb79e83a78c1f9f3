// A real DokuWiki, drilled as `init` writes it, whose backup has a plugin that no longer runs.
import { expect, test } from 'vitest';
import { oldPlugin } from '../dokuwiki/damages.ts';
import { DOKUWIKI } from '../dokuwiki/dokuwiki.ts';
import { firstNight } from '../support/project.ts';
import { expectVerdict } from '../../support/expected-finding.ts';

test('is not green with a plugin that its PHP refuses, and says why', async () => {
  expectVerdict(await firstNight(DOKUWIKI, oldPlugin), 'not-recovered', {
    code: 'expectation-not-met',
    params: { result: expect.stringMatching(/status 500 .*must be compatible with/) },
  });
});
