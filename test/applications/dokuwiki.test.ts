// A real DokuWiki, drilled as `init` writes it. `more/` has its other damages, and the other applications.
import { expect, test } from 'vitest';
import { DOKUWIKI } from './dokuwiki/dokuwiki.ts';
import { cutPictures } from './support/damages.ts';
import { firstNight } from './support/project.ts';

test('recovers from a good backup', async () => {
  expect(await firstNight(DOKUWIKI)).toMatch(/^recovered/);
});

test('is not green with a tenth of the pictures cut, and says why', async () => {
  expect(await firstNight(DOKUWIKI, cutPictures)).toMatch(
    /^not-recovered: \d+ of \d+ pictures in "storage" are truncated/,
  );
});
