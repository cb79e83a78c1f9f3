// Takes the pictures of the manual.
import { join } from 'node:path';
import { startBrowser } from '../browser.ts';
import { ROOT } from '../program.ts';

const WIDTH = 1000;
const MOST_HEIGHT = 900;

/** @param name in `docs/pictures`; undefined writes no file @param part a CSS selector; the picture shows the first element that matches */
export async function takePicture(name: string | undefined, html: string, part: string): Promise<Uint8Array> {
  const browser = await startBrowser();
  try {
    const page = await browser.newPage();
    await page.setViewport({ width: WIDTH, height: MOST_HEIGHT });
    await page.emulateMediaFeatures([{ name: 'prefers-color-scheme', value: 'light' }]);
    await page.setContent(html);
    const box = await (await page.$(part))?.boundingBox();
    if (!box) throw new Error(`the page has no ${part}`);
    const clip = { x: 0, y: box.y, width: WIDTH, height: Math.min(MOST_HEIGHT, box.height) };
    const path = name && (`${join(ROOT, 'docs/pictures', name)}.png` as const);
    return await page.screenshot({ clip, ...(path && { path }) });
  } finally {
    await browser.close();
  }
}
