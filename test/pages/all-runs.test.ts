// The page of all runs as a team keeps it open: on a phone, and for days after the last run.
import type { Browser } from 'puppeteer-core';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { renderHistory } from '../../src/records/nights/overview/page/index-view.ts';
import { readHistory } from '../../src/records/history/history.ts';
import { buildStatus } from '../../src/records/nights/overview/status/status.ts';
import { startBrowser } from '../support/browser.ts';
import { daysAfter, drillResult, night, reportsWith } from '../support/history/ledger.ts';
import { needs } from '../support/needs.ts';

const HOUR_MS = 3_600_000;

/** 200 nights, the last of which was some hours ago, as the page was written then. */
async function pageAfter(hours: number): Promise<string> {
  const last = new Date(Date.now() - hours * HOUR_MS).toISOString();
  const entries = Array.from({ length: 200 }, (_, i) => night(daysAfter(last, i - 199), [drillResult()]));
  await using reports = await reportsWith(entries.flat());
  const history = await readHistory(reports.path);
  const rules = { frequency: [{ tag: 'nightly' as const, every: '26h' }] };
  const { status } = buildStatus(history, { now: last, rules });
  return renderHistory({ runs: history.runs().toArray(), status, system: 'Shop', differences: new Map() });
}

describe(`the page of all runs in a browser`, needs('Chromium'), () => {
  let browser: Browser;
  beforeAll(async () => {
    browser = await startBrowser();
  }, 120_000);
  afterAll(() => browser?.close());

  /** Returns what a person sees of the first screen of a phone, and where the last night is. */
  async function open(html: string) {
    const page = await browser.newPage();
    await page.setViewport({ width: 400, height: 800 });
    await page.setContent(html);
    const seen = (await page.evaluate(`(() => {
      const last = [...document.querySelectorAll('.calendar g')].at(-1).getBoundingClientRect();
      return { head: document.querySelector('header').innerText, title: document.title, left: last.left, right: last.right };
    })()`)) as { head: string; title: string; left: number; right: number };
    await page.close();
    return seen;
  }

  test('shows how long ago the last run was, and the last night without scrolling sideways', async () => {
    const { head, left, right } = await open(await pageAfter(5));
    expect(head).toContain('All drills recovered in time');
    expect(head).toContain('5 h ago');
    expect(left).toBeGreaterThan(0);
    expect(right).toBeLessThanOrEqual(400);
  });

  test('is no longer green when no run came in time, although nothing has written it again', async () => {
    const { head, title } = await open(await pageAfter(30));
    expect(head).toContain('A run is overdue');
    expect(head).not.toContain('All drills recovered in time');
    expect(title).toContain('A run is overdue');
  });
});
