// A Chromium for tests of pages: what is installed on the machine, since none is in the dependencies.
import puppeteer, { type Browser } from 'puppeteer-core';
import { findChromium } from './needs.ts';

/** For tests that need `Chromium`. It can not use its sandbox as root; the pages are this project's. */
export const startBrowser = (): Promise<Browser> =>
  puppeteer.launch({
    executablePath: findChromium() ?? '',
    args: [...(process.getuid?.() === 0 ? ['--no-sandbox'] : []), '--disable-gpu', '--disable-dev-shm-usage'],
  });

/** Returns the number of sheets that a page is printed on. */
export async function countSheets(html: string): Promise<number | undefined> {
  await using browser = await startBrowser();
  const page = await browser.newPage();
  await page.setContent(html);
  const pdf = Buffer.from(await page.pdf({ preferCSSPageSize: true })).toString('latin1');
  return pdf.match(/\/Type \/Page\b/g)?.length;
}
