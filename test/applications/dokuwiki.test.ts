// A real DokuWiki, drilled as `init` writes it. `more/` has its other damages, and the other applications.
import { expect, test } from 'vitest';
import { DOKUWIKI } from './dokuwiki/dokuwiki.ts';
import { firstNight } from './support/project.ts';

test('recovers from a good backup', async () => {
  expect(await firstNight(DOKUWIKI)).toMatch(/^recovered/);
});
