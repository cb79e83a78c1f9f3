// The pictures of the manual that need no drill. UPDATE_SAMPLE=1 writes them; test/support/manual/record-sample.ts and test/failures/example.test.ts take the others.
import { describe, expect, test } from 'vitest';
import { takePicture } from '../support/manual/pictures.ts';
import { needs } from '../support/needs.ts';
import { samplePages } from '../support/pages.ts';

const pages = [...(await samplePages()).values()];

describe('the pictures of the manual', needs('Chromium'), () => {
  test.for([
    ['runbook', 'id="rehearsal-1"', '[aria-labelledby="rehearsal-1"]'],
    ['all-runs', 'id="nights"', 'body'],
    ['period', 'Evidence of a period', 'body'],
  ] as const)('%s shows a part that its page still has', async ([name, text, part]) => {
    const page = pages.find((html) => html.includes(text)) ?? '';
    const picture = await takePicture(process.env['UPDATE_SAMPLE'] ? name : undefined, page, part);
    expect(picture.length).toBeGreaterThan(20_000);
  });
});
