// A real DokuWiki, drilled as `init` writes it. `more/` has the other applications.
import { expect, test } from 'vitest';
import { DOKUWIKI } from './dokuwiki/dokuwiki.ts';
import { cutPictures } from './support/damages.ts';
import { firstNight } from './support/project.ts';
import { above, expectVerdict } from '../support/expected-finding.ts';

test('recovers from a good backup', async () => {
  const { verdict, reason } = await firstNight(DOKUWIKI);
  expect(verdict, reason).toBe('recovered');
});

test('is not green with a tenth of the pictures cut, and says why', async () => {
  expectVerdict(await firstNight(DOKUWIKI, cutPictures), 'not-recovered', {
    code: 'files-damaged',
    subject: 'storage',
    params: { kind: 'picture', damaged: above(1), filledWithNulls: 0, isSample: false },
  });
});
